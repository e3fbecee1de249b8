package synod.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.NodeApi;
import synod.node.TestCluster;
import synod.node.config.FreePorts;
import synod.node.request.RequestService;
import synod.paxos.Role;

/**
 * Tests when a node trusts its replica for user data and for stale reads. Node n3 has no gateway,
 * so it relies on reports.
 */
class AuthStateIT {
  @TempDir Path directory;

  private TestCluster cluster() throws Exception {
    String node = "{ name = %s, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }";
    List<Integer> ports = FreePorts.find(6);
    String voter = "acceptor, proposer, learner, gateway";
    return new TestCluster(
        directory,
        2,
        "synod.cluster.nodes = [%s, %s, %s]"
            .formatted(
                node.formatted("n1", ports.get(0), ports.get(1), voter),
                node.formatted("n2", ports.get(2), ports.get(3), voter),
                node.formatted("n3", ports.get(4), ports.get(5), "learner")));
  }

  private static boolean knows(TestCluster cluster, String name) {
    return cluster.node(name).api().monitor().access().isKnown();
  }

  private static Outcome readStale(TestCluster cluster, Duration timeout) {
    RequestService requests = cluster.node("n1").api().requests();
    Operation read = new Operation.StaleRead(new Query.Revisions(), 0);
    return requests.submitAsNode(read, null, timeout).toCompletableFuture().join();
  }

  @Test
  void aRestartedNodeServesStaleReadsOnlyOnceItHasCaughtUp() throws Exception {
    try (TestCluster cluster = cluster()) {
      cluster.start("n1");
      cluster.start("n2");
      TestCluster.await(() -> knows(cluster, "n1") && knows(cluster, "n2"), "both know");
      assertThat(readStale(cluster, Duration.ofSeconds(20))).isInstanceOf(Outcome.Answered.class);
      cluster.stop("n2");
      assertThat(readStale(cluster, Duration.ofSeconds(20))).isInstanceOf(Outcome.Answered.class);
      cluster.stop("n1");

      cluster.start("n1");
      TestCluster.await(
          () -> cluster.status("n1").isUp(Role.LEARNER) && cluster.status("n1").isUp(Role.GATEWAY),
          "n1 has its replica");

      assertThat(readStale(cluster, Duration.ofMillis(300)).toString()).contains("not caught up");
    }
  }

  @Test
  void aNodeAssumesNoUsersOnlyAfterAQuorumOrAnotherNodeHasConfirmedIt() throws Exception {
    try (TestCluster cluster = cluster()) {
      cluster.start("n1");
      cluster.start("n2");
      TestCluster.await(() -> knows(cluster, "n1") && knows(cluster, "n2"), "both know");
      cluster.stop("n2");
      cluster.stop("n1");

      cluster.start("n1");
      TestCluster.await(() -> cluster.status("n1").isUp(Role.LEARNER), "n1 has its replica");
      assertThat(knows(cluster, "n1")).isFalse();
      cluster.start("n2");
      cluster.start("n3");
      TestCluster.await(() -> knows(cluster, "n1") && knows(cluster, "n3"), "n1 and n3 know");
      cluster.kill("n3", Role.LEARNER, Duration.ofHours(1));
      TestCluster.await(() -> !cluster.status("n3").isUp(Role.LEARNER), "n3's learner is down");
      enableUsers(cluster);
      TestCluster.await(() -> !knows(cluster, "n3"), "n3 admits no strangers any more");
    }
  }

  @Test
  void aNodeWhoseLearnerHasStoppedDistrustsItsUsersUntilItHasCaughtUp() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      cluster.startAll();
      TestCluster.await(() -> knows(cluster, "n3"), "n3 knows of no users");
      cluster.kill("n3", Role.LEARNER, Duration.ofHours(1));
      TestCluster.await(() -> !cluster.status("n3").isUp(Role.LEARNER), "n3's learner is down");

      enableUsers(cluster);
      TestCluster.await(() -> !knows(cluster, "n3"), "n3 has noticed the change");
      assertThat(knows(cluster, "n2")).isTrue();

      NodeApi stopped = cluster.node("n3").api();
      stopped.admin().restart(Role.LEARNER);
      TestCluster.await(() -> knows(cluster, "n3"), "n3 has the users");
    }
  }

  @Test
  void aNodeThatIsLeftAloneDistrustsItsUsersAlsoAfterARestart() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, "")) {
      cluster.startAll();
      enableUsers(cluster);
      String leader = cluster.status("n1").leadership().isOwn() ? "n1" : "n2";
      String other = leader.equals("n1") ? "n2" : "n1";
      TestCluster.await(() -> hasUsers(cluster, leader) && knows(cluster, leader), "it has users");

      cluster.stop(other);
      TestCluster.await(() -> !knows(cluster, leader), "the last report has expired");
      cluster.stop(leader);
      cluster.start(leader);
      TestCluster.await(() -> hasUsers(cluster, leader), "it has its replica");
      assertThat(knows(cluster, leader)).isFalse();

      cluster.start(other);
      TestCluster.await(() -> knows(cluster, "n1") && knows(cluster, "n2"), "both know again");
    }
  }

  private static boolean hasUsers(TestCluster cluster, String name) {
    return cluster.node(name).api().monitor().access().control().isEnabled();
  }

  private static void enableUsers(TestCluster cluster) {
    AccessControl.User root = new AccessControl.User("", 1, new TreeSet<>(List.of("root")));
    cluster
        .send(
            "n1",
            new Command.SetAccess(
                new AccessControl(
                    1, true, new byte[1], new TreeMap<>(Map.of("root", root)), new TreeMap<>())))
        .join();
  }
}
