package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The clock, timers and callback threads for a client's leases, watches and recipes. These
 * components use no other source of time or threads, so a simulation can run them in virtual time.
 * Thread-safe.
 */
public interface Scheduler {
  /** The JVM's monotonic clock, and real threads. */
  Scheduler SYSTEM =
      new Scheduler() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public Future<?> later(Duration delay, Runnable task) {
          CompletableFuture<Void> timer = new CompletableFuture<>();
          timer.thenRun(task);
          return timer.completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public Executor callbacks() {
          return Pending.CALLBACKS;
        }
      };

  /** Returns monotonic time in nanoseconds. The clock keeps running while the process is paused. */
  long nanoTime();

  /** Runs a task after a delay, unless the result is cancelled. The task must not block. */
  Future<?> later(Duration delay, Runnable task);

  /** Returns the executor for application callbacks, which may block. */
  Executor callbacks();
}
