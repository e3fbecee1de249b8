package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Down;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.server.OneNode;
import synod.testsupport.Await;

/**
 * Tests a node that Akka Cluster has marked as down, as happens to an unreachable former member.
 */
class DownedNodeIT {
  @Test
  void itKeepsReportingItsStatus(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory, "synod.transport = akka");
    try {
      Cluster cluster = Cluster.get(node.system());
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(node.system());
      Await.until(() -> cluster.selfMember().status() == MemberStatus.up());

      cluster.manager().tell(new Down(cluster.selfMember().address()));
      Await.until(cluster::isTerminated);

      assertThat(node.send("GET", "/v1/status", "").statusCode()).isEqualTo(200);
      assertThat(shutdown.getShutdownReason()).isEmpty();
    } finally {
      node.close();
    }
  }
}
