package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.AskPattern;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.admin.LeaderTransfer;
import synod.node.message.LeaderTransferMessage;

/** Tests leadership transfers in clusters of real nodes. */
class LeaderClusterIT {
  /** Long timeouts, so that a busy machine causes no elections. */
  private static final String LONG_TIMEOUTS =
      "synod.timing { election-timeout-min = 4 s, election-timeout-max = 5 s }";

  @TempDir Path directory;

  private static LeaderTransfer move(
      TestCluster cluster, String asked, String to, Duration timeout) {
    NodeApi nodeApi = cluster.node(asked).api();
    return AskPattern.<LeaderTransferMessage, LeaderTransfer>ask(
            TestFacts.actors(nodeApi).leadership(),
            replyTo -> new LeaderTransferMessage.Move(to, timeout, replyTo),
            TestCluster.TIMEOUT,
            TestFacts.actors(nodeApi).system().scheduler())
        .toCompletableFuture()
        .join();
  }

  @RepeatedTest(2)
  void aNewClusterHoldsOneElection() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, LONG_TIMEOUTS).startAll()) {
      assertThat(cluster.put("n3", "k", "v")).isInstanceOf(Outcome.Written.class);
      for (String name : new String[] {"n1", "n2", "n3"}) {
        assertThat(cluster.status(name).leader().proposer()).isEqualTo("n1");
        assertThat(cluster.status(name).leader().round()).isEqualTo(1);
      }
    }
  }

  /** Node n4 neither votes nor runs a proposer. */
  @Test
  void anyNodeMovesLeadershipToAnyProposer() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 4, 1, LONG_TIMEOUTS).startAll()) {
      String first = cluster.leader();
      for (String to : new String[] {"n1", "n2", "n3", first}) {
        for (String asked : new String[] {"n4", to}) {
          long before = cluster.status(asked).leader().round();
          boolean leads = cluster.status(asked).leader().proposer().equals(to);

          LeaderTransfer moved = move(cluster, asked, to, TestCluster.TIMEOUT);

          assertThat(moved.result())
              .isEqualTo(leads ? LeaderTransfer.Result.LED_ALREADY : LeaderTransfer.Result.MOVED);
          assertThat(moved.leader().proposer()).isEqualTo(to);
          assertThat(moved.leader().round()).isEqualTo(leads ? before : before + 1);
          assertThat(cluster.leader()).isEqualTo(to);
          assertThat(cluster.put("n4", to, asked))
              .isInstanceOfSatisfying(
                  Outcome.Written.class,
                  written -> assertThat(written.result()).isInstanceOf(Result.Applied.class));
          assertThat(cluster.get(first, to)).isEqualTo(asked);
        }
      }
    }
  }

  @Test
  void aLeaderKeepsLeadingIfItsSuccessorIsDown() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, LONG_TIMEOUTS).startAll()) {
      assertThat(move(cluster, "n1", "n1", TestCluster.TIMEOUT).leader().proposer())
          .isEqualTo("n1");
      cluster.stop("n3");
      long round = cluster.status("n1").leader().round();

      LeaderTransfer moved = move(cluster, "n2", "n3", Duration.ofMillis(500));

      assertThat(moved.result()).isEqualTo(LeaderTransfer.Result.NOT_IN_TIME);
      assertThat(cluster.leader()).isEqualTo("n1");
      assertThat(cluster.status("n1").leader().round()).isEqualTo(round);

      cluster.stop("n2");
      TestCluster.await(() -> !cluster.status("n1").leadership().isHeard(), "n1 hears no quorum");
      assertThat(move(cluster, "n1", "n1", TestCluster.TIMEOUT).result())
          .isEqualTo(LeaderTransfer.Result.NO_LEADER);
    }
  }
}
