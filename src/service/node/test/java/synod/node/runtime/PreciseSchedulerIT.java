package synod.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.Cancellable;
import akka.actor.Scheduler.TaskRunOnClose;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.ExecutionContext;
import synod.node.loop.NodeLoop;

@Timeout(60)
class PreciseSchedulerIT {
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
    // The test may be delayed at any point, so it knows each due time only within two bounds.
    Map<String, Long> earliest = new HashMap<>();
    Map<String, Long> latest = new HashMap<>();
    for (int millis : List.of(60, 30, 0)) {
      Duration delay = Duration.ofMillis(millis);
      String name = millis + " ms";
      earliest.put(name, System.nanoTime() + delay.toNanos());
      after(delay, name);
      latest.put(name, System.nanoTime() + delay.toNanos());
    }

    while (!earliest.isEmpty()) {
      String name = fired.take();
      long due = earliest.remove(name);
      latest.remove(name);
      assertThat(System.nanoTime()).as(name).isGreaterThanOrEqualTo(due);
      assertThat(latest.values()).as("the timers after " + name).allMatch(other -> other >= due);
    }
    assertThat(fired).isEmpty();
  }

  @Test
  void aLoopsTimerFiresOnThatLoopUnlessItIsShort() throws Exception {
    NodeLoop loop = new NodeLoop("loop");
    try {
      Runnable naming = () -> fired.add(Thread.currentThread().getName());
      loop.execute(() -> scheduler.scheduleOnce(Duration.ofMillis(30), naming, here));
      assertThat(fired.take()).isEqualTo("loop");
      loop.execute(() -> scheduler.scheduleOnce(Duration.ofMillis(1), naming, here));
      assertThat(fired.take()).isEqualTo("timers");
    } finally {
      loop.stop();
    }
  }

  @Test
  void aCancelledTimerDoesNotFire() throws Exception {
    // Occupies the scheduler's thread, so that the timer cannot fire before it is cancelled.
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    scheduler.scheduleOnce(Duration.ZERO, proceed::join, here);
    Cancellable cancelled = after(Duration.ofMillis(50), "cancelled");
    boolean wasPending = cancelled.cancel();
    proceed.complete(null);
    assertThat(wasPending).isTrue();
    assertThat(cancelled.isCancelled()).isTrue();
    Cancellable done = after(Duration.ofMillis(100), "done");

    assertThat(fired.take()).isEqualTo("done");
    assertThat(cancelled.cancel()).isFalse();
    assertThat(done.cancel()).isFalse();
    assertThat(done.isCancelled()).isFalse();
  }

  @Test
  void aTimerThatIsFiringCannotBeCancelled() throws Exception {
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    Runnable slow =
        () -> {
          fired.add("slow");
          proceed.join();
        };
    Cancellable firing = scheduler.scheduleOnce(Duration.ZERO, slow, here);
    fired.take();

    boolean wasPending = firing.cancel();
    proceed.complete(null);

    assertThat(wasPending).isFalse();
    assertThat(firing.isCancelled()).isFalse();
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
