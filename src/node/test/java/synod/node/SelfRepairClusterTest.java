package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.request.Outcome;
import synod.node.health.NotReady;
import synod.node.message.MembersMessage;
import synod.node.state.NodeFacts;
import synod.paxos.Role;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.Identity;

/** Tests that members with lost disks and new nodes get their votes without an operator. */
class SelfRepairClusterTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  @TempDir Path directory;

  @Test
  void allMembersAreWipedInTurnWaitingOnlyForReadiness() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      for (String name : THREE) {
        put(cluster, name, name);
        cluster.stop(name);
        TestCluster.delete(cluster.dataDirectory(name));
        startUntilReady(cluster, name);
      }

      THREE.forEach(key -> assertThat(cluster.get("n3", key)).isEqualTo(key));
      assertThat(cluster.members("n3").epoch()).isEqualTo(3);
    }
  }

  @Tag("slow")
  @Test
  void aVolumeThatIsMountedLateLosesNothing() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      Path volume = directory.resolve("volume");
      cluster.stop("n3");
      Files.move(cluster.dataDirectory("n3"), volume);
      startUntilReady(cluster, "n3");
      cluster.stop("n2");
      put(cluster, "n3", "a");
      startUntilReady(cluster, "n2");

      cluster.stop("n3");
      TestCluster.delete(cluster.dataDirectory("n3"));
      Files.move(volume, cluster.dataDirectory("n3"));
      startUntilReady(cluster, "n3");

      assertThat(cluster.members("n3").epoch()).as("the old disk was admitted again").isEqualTo(2);
      cluster.stop("n1");
      assertThat(cluster.get("n3", "a")).isEqualTo("a");
    }
  }

  @Tag("slow")
  @Test
  void aLongerListGrowsTheClusterAndARemovedNodeStaysOut() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 5, "")) {
      THREE.forEach(name -> cluster.listOnly(name, 3));
      THREE.forEach(cluster::start);
      THREE.forEach(name -> awaitReady(cluster, name));
      put(cluster, "n1", "a");

      // The longer list alone changes no quorum.
      cluster.stop("n3");
      cluster.listOnly("n3", 5);
      startUntilReady(cluster, "n3");
      assertThat(cluster.members("n3").quorums().acceptors()).containsExactlyElementsOf(THREE);

      cluster.start("n4");
      startUntilReady(cluster, "n5");
      awaitReady(cluster, "n4");
      cluster.stop("n1");
      cluster.stop("n2");
      put(cluster, "n4", "b");
      assertThat(cluster.get("n5", "a")).isEqualTo("a");

      startUntilReady(cluster, "n1");
      cluster.stop("n5");
      var rest =
          cluster.members("n3").nodes().stream().filter(it -> !it.name().equals("n5")).toList();
      assertThat(cluster.change("n3", rest).result()).isEqualTo(MembersMessage.Result.DONE);
      long epoch = cluster.members("n3").epoch();
      TestCluster.delete(cluster.dataDirectory("n5"));
      var released =
          cluster.start("n5").services().state().stopReasons().whenReleased().toCompletableFuture();
      TestCluster.await(released::isDone, "n5 learns that it was removed");
      assertThat(cluster.members("n3").epoch()).isEqualTo(epoch);
    }
  }

  @Tag("slow")
  @Test
  void aNewMemberIsPromotedEvenIfItLeads() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      THREE.forEach(name -> awaitReady(cluster, name));
      // Only n3 may lead, and it has the roles of a member that waits for its promotion.
      var nodes =
          cluster.members("n3").nodes().stream()
              .map(
                  node -> {
                    Role lacking = node.name().equals("n3") ? Role.ACCEPTOR : Role.PROPOSER;
                    return node.withRoles(EnumSet.complementOf(EnumSet.of(lacking)));
                  })
              .toList();
      assertThat(cluster.change("n3", nodes).result()).isEqualTo(MembersMessage.Result.DONE);

      TestCluster.await(() -> cluster.members("n3").epoch() == 2, "n3 is promoted");
      assertThat(cluster.members("n3").quorums().acceptors()).containsExactlyElementsOf(THREE);
    }
  }

  @Tag("slow")
  @Test
  void aLostMajorityIsNotRepairedAndFormsNoNewCluster() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      String id = cluster.status("n3").clusterId();
      for (String name : List.of("n1", "n2")) {
        cluster.stop(name);
        TestCluster.delete(cluster.dataDirectory(name));
      }
      cluster.start("n1");
      cluster.start("n2");

      TestCluster.await(
          () -> cluster.status("n1").cluster().waitingFor().contains("synod backup --stale"),
          "n1 names the recovery");
      assertThat(cluster.status("n1").clusterId()).isEqualTo(id);
      assertThat(cluster.status("n1").membership()).isEqualTo(NodeFacts.Membership.DATA_LOST);
      THREE.forEach(name -> assertThat(NotReady.reason(cluster.status(name))).isNotNull());
    }
  }

  @Tag("slow")
  @Test
  void damagedDataIsMovedAsideButNotEndlessly() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      put(cluster, "n1", "a");
      Path data = cluster.dataDirectory("n3");
      Path mark = Path.of("acceptor", AcknowledgedMark.FILE);

      damage(cluster, data.resolve(mark));
      startUntilReady(cluster, "n3");
      assertThat(data.resolve("damaged-1").resolve(mark)).hasContent("damage");

      damage(cluster, data.resolve(Identity.FILE));
      startUntilReady(cluster, "n3");
      assertThat(cluster.get("n3", "a")).isEqualTo("a");

      damage(cluster, data.resolve(mark));
      assertThatThrownBy(() -> cluster.start("n3")).hasMessageContaining("keeps failing");
      assertThat(data.resolve(mark)).hasContent("damage");
    }
  }

  @Tag("slow")
  @Test
  void damagedDataStaysInPlaceWhileTheOthersHaveNoQuorum() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      Path data = cluster.dataDirectory("n3");
      damage(cluster, data.resolve("acceptor").resolve(AcknowledgedMark.FILE));
      cluster.stop("n2");

      assertThatThrownBy(() -> cluster.start("n3"))
          .hasMessageContaining("while the other members have a quorum");
      assertThat(data.resolve("damaged-1")).doesNotExist();
    }
  }

  @Tag("slow")
  @Test
  void aNodeWithTheDirectoryOfAnotherClusterIsRefusedOrNotReady() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      Path foreign = directory.resolve("foreign");
      cluster.listOnly("n1", 1);
      startUntilReady(cluster, "n1");
      cluster.stop("n1");
      Files.move(cluster.dataDirectory("n1"), foreign);
      cluster.listOnly("n1", 3);
      cluster.startAll().stop("n1");
      TestCluster.delete(cluster.dataDirectory("n1"));
      Files.move(foreign, cluster.dataDirectory("n1"));

      assertThatThrownBy(() -> cluster.start("n1"))
          .hasMessageContaining("is a member of the running cluster");

      // Without a quorum of the other members, the node learns of the conflict only after its
      // start.
      cluster.stop("n3");
      cluster.start("n1");
      startUntilReady(cluster, "n3");
      TestCluster.await(
          () -> String.valueOf(NotReady.reason(cluster.status("n1"))).contains("another cluster"),
          "n1 names the conflict");
      put(cluster, "n2", "a");
    }
  }

  private static void damage(TestCluster cluster, Path file) throws Exception {
    cluster.stop("n3");
    Files.writeString(file, "damage");
  }

  private static void put(TestCluster cluster, String node, String key) {
    assertThat(cluster.put(node, key, key)).isInstanceOf(Outcome.Written.class);
  }

  private static void startUntilReady(TestCluster cluster, String name) {
    cluster.start(name);
    awaitReady(cluster, name);
  }

  private static void awaitReady(TestCluster cluster, String name) {
    TestCluster.await(() -> cluster.status(name).ready(), name + " is ready");
  }
}
