package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.ChangeResult;
import synod.membership.MemberState;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.advice.MemberAdvice;
import synod.node.health.NodeMonitor;
import synod.paxos.Role;
import synod.platform.concurrent.Poll;
import synod.storage.Directories;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.Identity;

/** Tests that members with lost disks and new nodes get their votes without an operator. */
class SelfRepairClusterIT {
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

      assertThat(cluster.members("n3").voterDisks().get("n3"))
          .as("the old disk was admitted again")
          .isEqualTo(Identity.read(cluster.dataDirectory("n3")).membership().disk());
      cluster.stop("n1");
      assertThat(cluster.get("n3", "a")).isEqualTo("a");
    }
  }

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

      assertThat(cluster.health("n3").notices())
          .asString()
          .contains("n4 is not a member, n5 is not a member", "start over");
      cluster.listOnly("n2", 5);
      cluster.listOnly("n1", 5);
      cluster.start("n4");
      startUntilReady(cluster, "n5");
      awaitReady(cluster, "n4");
      TestCluster.await(
          () -> !cluster.health("n3").notices().toString().contains("cluster_file"),
          "the file agrees again");
      cluster.stop("n1");
      cluster.stop("n2");
      put(cluster, "n4", "b");
      assertThat(cluster.get("n5", "a")).isEqualTo("a");

      startUntilReady(cluster, "n1");
      cluster.stop("n5");
      var rest =
          cluster.members("n3").nodes().stream().filter(it -> !it.name().equals("n5")).toList();
      assertThat(cluster.change("n3", rest).status()).isEqualTo(ChangeResult.Status.DONE);
      TestCluster.await(
          () -> cluster.health("n3").notices().toString().contains("n5 is not a member"),
          "the file is out of date");
      assertThat(cluster.health("n3").notices()).asString().doesNotContain("start over");
      long epoch = cluster.members("n3").listedSince();
      TestCluster.delete(cluster.dataDirectory("n5"));
      cluster.start("n5");
      TestCluster.await(
          () ->
              MemberAdvice.problem(cluster.status("n5").membership())
                  .orElse("")
                  .contains("an operator has removed"),
          "n5 learns that it was removed");
      put(cluster, "n3", "c");
      assertThat(cluster.members("n3").listedSince()).isEqualTo(epoch);
    }
  }

  @Test
  void aReplicaCanBePromotedEvenIfItLeads() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      THREE.forEach(name -> awaitReady(cluster, name));
      // Only n3 may lead, and it has no acceptor.
      var nodes =
          cluster.members("n3").nodes().stream()
              .map(
                  node -> {
                    Role lacking = node.name().equals("n3") ? Role.ACCEPTOR : Role.PROPOSER;
                    return node.withRoles(EnumSet.complementOf(EnumSet.of(lacking)));
                  })
              .toList();
      assertThat(cluster.change("n3", nodes).status()).isEqualTo(ChangeResult.Status.DONE);

      var promoted = new ArrayList<>(nodes);
      promoted.set(2, cluster.config("n3").self());
      assertThat(cluster.change("n3", promoted).status()).isEqualTo(ChangeResult.Status.DONE);
      assertThat(cluster.members("n3").quorums().acceptors()).containsExactlyElementsOf(THREE);
    }
  }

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
          () ->
              MemberAdvice.problem(cluster.status("n1").membership())
                  .orElse("")
                  .contains("Recover from the loss of a majority"),
          "n1 names the recovery");
      assertThat(cluster.state("n1")).isEqualTo(MemberState.Kind.APPLYING);
      assertThat(
              Identity.read(cluster.dataDirectory("n1")).membership().claim().members().cluster())
          .isEqualTo(id);
      TestCluster.await(
          () -> THREE.stream().noneMatch(name -> cluster.status(name).ready()), "no node is ready");
    }
  }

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

  @Test
  void aNodeWithTheDirectoryOfAnotherClusterKeepsItsDataAndDoesNotServe() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      Path foreign = directory.resolve("foreign");
      cluster.listOnly("n1", 1);
      startUntilReady(cluster, "n1");
      put(cluster, "n1", "foreign");
      cluster.stop("n1");
      Files.move(cluster.dataDirectory("n1"), foreign);
      cluster.listOnly("n1", 3);
      cluster.startAll().stop("n1");
      TestCluster.delete(cluster.dataDirectory("n1"));
      Files.move(foreign, cluster.dataDirectory("n1"));

      cluster.start("n1");
      TestCluster.await(() -> cluster.state("n1") == MemberState.Kind.FENCED, "n1 is fenced");
      assertThat(cluster.put("n1", "a", "a")).isInstanceOf(Outcome.Refused.class);
      put(cluster, "n2", "a");
      assertThat(cluster.get("n2", "foreign")).isNull();
      assertThat(cluster.node("n1").wantsRestart()).isFalse();

      // The fence outlasts a restart during which no other node can be reached.
      for (String name : THREE) {
        cluster.stop(name);
      }
      cluster.start("n1");
      assertThat(cluster.state("n1")).isEqualTo(MemberState.Kind.FENCED);
    }
  }

  @Test
  void aListedNodeJoinsOnlyOnceAMajorityOfTheMembersListsIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 4, "")) {
      THREE.forEach(name -> cluster.listOnly(name, 3));
      THREE.forEach(cluster::start);
      THREE.forEach(name -> awaitReady(cluster, name));
      String leader = cluster.leader();
      cluster.start("n4");

      cluster.listOnly(leader, 4);
      NodeMonitor monitor = cluster.node(leader).api().monitor();
      TestCluster.await(
          () -> !monitor.membership().reports().get(leader).endorsed().isEmpty(),
          "the leader endorses n4");
      // A change that the leader had submitted would be applied before this write.
      put(cluster, leader, "a");
      assertThat(cluster.members(leader).node("n4")).isEmpty();
      TestCluster.await(
          () ->
              MemberAdvice.problem(cluster.status("n4").membership())
                  .orElse("")
                  .contains("majority of the members"),
          "n4 says what it needs");

      cluster.listOnly(leader.equals("n1") ? "n2" : "n1", 4);
      awaitReady(cluster, "n4");
      assertThat(cluster.state("n4")).isEqualTo(MemberState.Kind.VOTING);
      assertThat(cluster.get("n4", "a")).isEqualTo("a");
    }
  }

  @Test
  void damageThatARunningNodeFindsIsRepairedWithoutANewProcess() throws Exception {
    // The value is stored in a compressed block, in which only its beginning can be found.
    String mark = "a marked text";
    String value = mark + "v".repeat(40_000);
    Operation read = new Operation.LinearizableRead(new Query.Get(TestCluster.bytes("a")));
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertThat(cluster.put("n3", "a", value)).isInstanceOf(Outcome.Written.class);
      cluster.stop("n3");
      Path data = cluster.dataDirectory("n3");
      List<Path> flushed =
          Directories.files(data.resolve("state"), ".*sst").stream()
              .filter(
                  table ->
                      new String(Directories.read(table), StandardCharsets.ISO_8859_1)
                          .contains(mark))
              .toList();
      try (Synod n3 = cluster.startSynod("n3")) {
        assertThat(n3.awaitReady(TestCluster.TIMEOUT)).isTrue();
        // RocksDB may rewrite a flushed table after the start, and the copy could miss the damage.
        Poll.until(Duration.ofSeconds(5), () -> flushed.stream().noneMatch(Files::exists));
        NodeApi damaged = n3.api();
        cluster.expectDamage("n3");
        assertThat(Directories.flip(data.resolve("state"), ".*(sst|blob)", mark)).isPositive();

        assertThat(damaged.requests().submitAsNode(read, null, TestCluster.TIMEOUT))
            .succeedsWithin(TestCluster.TIMEOUT)
            .isInstanceOf(Outcome.Refused.class);

        TestCluster.await(() -> n3.api() != damaged && n3.isReady(), "n3 has repaired itself");
        assertThat(data.resolve("damaged-1/state")).isNotEmptyDirectory();
        cluster.stop("n1");
        Outcome outcome =
            n3.api()
                .requests()
                .submitAsNode(read, null, TestCluster.TIMEOUT)
                .toCompletableFuture()
                .join();
        assertThat(((Query.KeyAnswer) ((Outcome.Answered) outcome).answer()).found().value())
            .isEqualTo(TestCluster.bytes(value));
      }
    }
  }

  /** The table with the epoch is not read until the directory has been opened. */
  @Test
  void aVoterStartsWithAFlippedBitInAnyTableOrSegment() throws Exception {
    String victim = "n2";
    Path live = Files.createDirectory(directory.resolve("live"));
    Path intact = directory.resolve("intact");
    TestCluster cluster = new TestCluster(live, 3, "");
    try (cluster) {
      cluster.startAll().stop(victim);
      TestCluster.delete(cluster.dataDirectory(victim));
      startUntilReady(cluster, victim);
      TestCluster.await(() -> cluster.members(victim).epoch() > 0, "the new disk begins an epoch");
      put(cluster, "n2", "a");
    }
    cluster.expectDamage(victim);
    TestCluster.copy(live, intact);
    Path data = cluster.dataDirectory(victim);
    List<Path> files = new ArrayList<>(Directories.files(data.resolve("state"), ".*sst"));
    files.addAll(Directories.files(data.resolve("acceptor"), ".*log"));
    assertThat(files).hasSizeGreaterThan(1);

    for (Path file : files) {
      TestCluster.delete(live);
      TestCluster.copy(intact, live);
      byte[] bytes = Files.readAllBytes(file);
      bytes[0] ^= 1;
      Files.write(file, bytes);
      THREE.stream().filter(name -> !name.equals(victim)).forEach(cluster::start);
      try (cluster;
          Synod damaged = cluster.startSynod(victim)) {
        assertThat(damaged.awaitReady(TestCluster.TIMEOUT)).as("ready despite %s", file).isTrue();
        assertThat(cluster.get("n1", "a")).isEqualTo("a");
      }
    }
  }

  private static void damage(TestCluster cluster, Path file) throws Exception {
    cluster.stop("n3");
    cluster.expectDamage("n3");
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
