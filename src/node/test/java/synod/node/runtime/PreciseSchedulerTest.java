package synod.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.ExecutionContext;

@Timeout(60)
class PreciseSchedulerTest {
  private static final Duration LONG = Duration.ofDays(365);

  private final BlockingQueue<String> fired = new LinkedBlockingQueue<>();
  private final ExecutionContext here = ExecutionContext.fromExecutor(Runnable::run);
  private Thread thread;
  private final PreciseScheduler scheduler =
      new PreciseScheduler(null, null, task -> thread = new Thread(task, "timers"));

  @AfterEach
  void end() {
    scheduler.close();
  }

  private Cancellable after(Duration delay, String name) {
    return scheduler.scheduleOnce(delay, () -> fired.add(name), here);
  }

  @Test
  void timersFireInTheOrderInWhichTheyAreDueAndNotBefore() throws Exception {
    after(LONG, "never");
    long began = System.nanoTime();
    after(Duration.ofMillis(60), "third");
    after(Duration.ofMillis(30), "second");
    after(Duration.ZERO, "first");

    assertThat(List.of(fired.take(), fired.take(), fired.take()))
        .containsExactly("first", "second", "third");
    assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(60_000_000);
    assertThat(fired).isEmpty();
  }

  @Test
  void aCancelledTimerDoesNotFire() throws Exception {
    Cancellable cancelled = after(Duration.ofMillis(50), "cancelled");
    assertThat(cancelled.cancel()).isTrue();
    assertThat(cancelled.isCancelled()).isTrue();
    Cancellable done = after(Duration.ofMillis(100), "done");

    assertThat(fired.take()).isEqualTo("done");
    assertThat(cancelled.cancel()).isFalse();
    assertThat(done.cancel()).isFalse();
    assertThat(done.isCancelled()).isFalse();
  }

  @Test
  void aTimerRepeatsUntilItIsCancelled() throws Exception {
    Cancellable repeated =
        scheduler.scheduleWithFixedDelay(
            Duration.ZERO, Duration.ofMillis(1), () -> fired.add("again"), here);
    for (int i = 0; i < 5; i++) {
      assertThat(fired.take()).isEqualTo("again");
    }
    assertThat(repeated.cancel()).isTrue();
  }

  @Test
  void aFailureOrAnInterruptOfOneTimerLeavesTheOthersAlone() throws Exception {
    scheduler.scheduleOnce(
        Duration.ZERO,
        () -> {
          Thread.currentThread().interrupt();
          throw new StackOverflowError("expected by the test");
        },
        here);
    after(Duration.ofMillis(1), "next");

    assertThat(fired.take()).isEqualTo("next");
  }

  @Test
  void closingRunsOnlyAkkasShutdownTasks() throws Exception {
    after(LONG, "never");
    TaskRunOnClose last = () -> fired.add("last");
    scheduler.scheduleOnce(LONG, last, here);

    scheduler.close();
    thread.join();

    assertThat(fired).containsExactly("last");
    assertThatThrownBy(() -> after(LONG, "late")).isInstanceOf(IllegalStateException.class);
  }
}
