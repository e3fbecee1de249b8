package synod.client.thread;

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
  /** How long a task may wait before threads are added. */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(5);

  private final Scheduler scheduler;

  // The following fields are guarded by this object's monitor.

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private int threads;
  private long started;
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

  /** Adds a thread if the threads are slow, and doubles their number if all of them are blocked. */
  private void check(long startedBefore, int queued) {
    int added = 0;
    synchronized (this) {
      if (started == startedBefore) {
        added = Math.min(threads, tasks.size());
      } else if (started - startedBefore < queued) {
        added = 1;
      }
      threads += added;
      isCheckScheduled = false;
      scheduleCheck();
    }
    for (int i = 0; i < added; i++) {
      scheduler.callbacks().execute(this::drain);
    }
  }
}
