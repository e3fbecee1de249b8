package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.node.TestCluster;

class StuckLoopTest {
  @Tag("slow")
  @Test
  void aBlockedLoopIsDetectedUntilItTurnsAgain() {
    NodeLoop loop = new NodeLoop("stuck");
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    try {
      assertThat(loop.isTurning()).isTrue();
      loop.execute(resumed::join);
      TestCluster.await(() -> !loop.isTurning(), "the loop counts as stuck");
      resumed.complete(null);
      TestCluster.await(
          () -> {
            loop.execute(() -> {});
            return loop.isTurning();
          },
          "the loop turns again");
    } finally {
      resumed.complete(null);
      loop.stop();
    }
  }
}
