package synod.actorkit;

import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import synod.actorkit.internal.VirtualScheduler;

/**
 * The clock of a test. It queues Akka's timers and the turns of the role actors, and runs them on
 * the test's thread, ordered by time and then by arrival. Akka's own {@code ManualTime} cannot tell
 * when the actors are idle, so it sleeps at every step. Any thread may add tasks.
 */
final class ManualScheduler extends VirtualScheduler implements Executor {
  private record Task(long at, long number, Runnable action) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::number));
  private long now;
  private long added;
  private boolean isReleased;

  /** Akka calls this constructor by reflection. */
  ManualScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {}

  /** Returns the nanoseconds that have passed since the start. */
  synchronized long now() {
    return now;
  }

  /** Advances the clock, and runs every task that becomes due, including newly added tasks. */
  void advance(long nanos) {
    long until = Math.addExact(now(), nanos);
    for (Task task = next(until); task != null; task = next(until)) {
      task.action().run();
    }
  }

  private synchronized @Nullable Task next(long until) {
    Task first = tasks.peek();
    if (first == null || first.at() > until) {
      now = until;
      return null;
    }
    now = first.at();
    return tasks.remove();
  }

  /** Lets the actors run without the test's thread, which blocks while the system terminates. */
  void release() {
    synchronized (this) {
      isReleased = true;
    }
    advance(0);
  }

  @Override
  public synchronized void execute(Runnable action) {
    if (isReleased) {
      ForkJoinPool.commonPool().execute(action);
    } else {
      tasks.add(new Task(now, added++, action));
    }
  }

  @Override
  protected synchronized void after(long nanos, Runnable task) {
    // A timer always lets time pass, so that an actor that keeps setting one cannot stop the clock.
    tasks.add(new Task(now + Math.max(1_000, nanos), added++, task));
  }

  @Override
  protected Executor executorFor(Config dispatcher) {
    return this;
  }
}
