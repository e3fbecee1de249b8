package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.NodeApi;
import synod.node.TestFacts;
import synod.node.message.ChaosMessage;
import synod.paxos.Role;
import synod.server.OneNode;
import synod.testsupport.Await;

@Timeout(60)
class SnapshotCallIT {
  @Test
  void aMemberWithoutALeaderSendsItsOwnData(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory, "synod.timing.request-timeout = 2 s");
    try {
      NodeApi nodeApi = node.api();
      TestFacts.actors(nodeApi)
          .chaos()
          .tell(
              new ChaosMessage.Kill(
                  Role.PROPOSER,
                  Duration.ofMinutes(1),
                  TestFacts.actors(nodeApi).system().ignoreRef()));
      Await.until(() -> !node.api().monitor().summary().leadership().isHeard());
      assertThat(node.send("POST", "/v3/maintenance/snapshot", "{}").body())
          .contains("\"blob\"")
          .doesNotContain("no leader");
    } finally {
      node.close();
    }
  }
}
