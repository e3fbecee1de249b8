package synod.client.thread;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * The clock, timers and callback threads for a client's leases, watches and recipes. These
 * components use no other source of time or threads, so a simulation can run them in virtual time.
 * Thread-safe.
 */
public interface Scheduler {
  /** Returns monotonic time in nanoseconds. The clock keeps running while the process is paused. */
  long nanoTime();

  /**
   * Runs a task after a delay, unless the result is cancelled. The task must not block or call
   * application code.
   */
  Future<?> later(Duration delay, Runnable task);

  /** Returns the executor for listeners. It starts each task at once, and tasks may block. */
  Executor callbacks();

  /**
   * Returns the executor that completes the results of operations. Tasks may block, but are
   * expected to be short and numerous.
   */
  default Executor completions() {
    return callbacks();
  }

  /**
   * Reports that the client has stopped. Its remaining timers may then run early, and tasks are
   * still accepted.
   */
  default void release() {}
}
