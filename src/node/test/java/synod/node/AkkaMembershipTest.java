package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that nodes join the Akka cluster, although no request depends on it. */
@Tag("slow")
class AkkaMembershipTest {
  @TempDir Path directory;

  @Test
  void theOnlySeedJoinsWithoutAQuorumAndFindsItsClusterAfterARestart() throws Exception {
    String settings =
        """
        synod.timing.drain-time = 2 s
        akka.cluster { gossip-interval = 250 ms, leader-actions-interval = 250 ms }
        """;
    try (TestCluster cluster = new TestCluster(directory, 2, settings)) {
      cluster.start("n1");
      awaitView(cluster, "n1", Set.of("n1"));
      assertThat(cluster.status("n1").ready()).isFalse();

      cluster.start("n2");
      awaitView(cluster, "n2", Set.of("n1", "n2"));

      cluster.stop("n1");
      awaitView(cluster, "n2", Set.of("n2"));

      cluster.start("n1");
      awaitView(cluster, "n1", Set.of("n1", "n2"));
    }
  }

  private static void awaitView(TestCluster cluster, String node, Set<String> members) {
    TestCluster.await(
        () -> cluster.node(node).services().status().akka().up().equals(members),
        node + " sees " + members);
  }
}
