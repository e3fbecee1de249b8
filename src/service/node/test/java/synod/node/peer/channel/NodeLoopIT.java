package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeLoopIT {
  private final NodeLoop loop = new NodeLoop("test");
  private final CompletableFuture<Integer> tasksBeforeTimer = new CompletableFuture<>();
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private int tasks;

  @AfterEach
  void stop() {
    loop.stop();
  }

  @Test
  void aChainOfSlowTasksDoesNotHoldBackTimers() throws Exception {
    loop.execute(
        () -> {
          loop.schedule(() -> tasksBeforeTimer.complete(tasks), 0, TimeUnit.NANOSECONDS);
          runSlowly();
        });

    // A timer that is due joins the queue behind the task that is already waiting.
    assertThat(tasksBeforeTimer.get(30, TimeUnit.SECONDS)).isLessThanOrEqualTo(2);
    finished.get(30, TimeUnit.SECONDS);
  }

  private void runSlowly() {
    for (long since = System.nanoTime(); System.nanoTime() - since <= NodeLoop.MAX_TASKS_NANOS; ) {
      Thread.onSpinWait();
    }
    if (++tasks < 5) {
      loop.execute(this::runSlowly);
    } else {
      finished.complete(null);
    }
  }
}
