package synod.client.thread;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import synod.platform.concurrent.Timers;

/**
 * Runs the timeouts that an application sets on results. They belong to no client, so they keep
 * their time after the last client has stopped. Thread-safe.
 */
public final class CallerTimeouts implements Scheduler {
  private static final Executor EXPIRIES = new CompletionQueue(new CallerTimeouts());

  private CallerTimeouts() {}

  /**
   * Runs a task on a callback thread after a timeout, unless the result is cancelled. The task may
   * block, but must not throw.
   */
  public static Future<?> schedule(Duration timeout, Runnable expiry) {
    return Timers.schedule(timeout, () -> EXPIRIES.execute(expiry));
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public Future<?> later(Duration delay, Runnable task) {
    return Timers.schedule(delay, task);
  }

  @Override
  public Executor callbacks() {
    return SystemScheduler.CALLBACKS;
  }
}
