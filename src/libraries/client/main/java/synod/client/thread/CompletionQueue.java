package synod.client.thread;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on as few callback threads as possible. One thread normally runs all tasks, so a batch
 * of replies costs one thread switch. If tasks wait because earlier tasks block, more threads are
 * added. Tasks must not throw. Thread-safe.
 */
final class CompletionQueue implements Executor {
  /** How long a task may wait before a thread is added. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);

  private final Scheduler scheduler;

  @GuardedBy("this")
  private final Queue<Runnable> tasks = new ArrayDeque<>();

  @GuardedBy("this")
  private int threads;

  @GuardedBy("this")
  private long started;

  @GuardedBy("this")
  private boolean isCheckScheduled;

  CompletionQueue(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      tasks.add(task);
      if (threads > 0) {
        scheduleCheck();
        return;
      }
      threads = 1;
    }
    scheduler.callbacks().execute(this::drain);
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
      // An interrupt that one callback leaves set must not affect the next callback.
      Thread.interrupted();
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable task = tasks.poll();
    if (task == null) {
      threads--;
    } else {
      started++;
    }
    return task;
  }

  private synchronized void scheduleCheck() {
    if (!isCheckScheduled && !tasks.isEmpty()) {
      isCheckScheduled = true;
      long startedBefore = started;
      int queued = tasks.size();
      scheduler.later(CHECK_INTERVAL, () -> check(startedBefore, queued));
    }
  }

  /**
   * Adds one thread if a task has waited for the whole interval. Only the rate is limited, because
   * a limit on the number would deadlock tasks that wait for later tasks.
   */
  private void check(long startedBefore, int queued) {
    synchronized (this) {
      isCheckScheduled = false;
      scheduleCheck();
      if (started - startedBefore >= queued) {
        return;
      }
      threads++;
    }
    scheduler.callbacks().execute(this::drain);
  }
}
