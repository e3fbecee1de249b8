package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The clock, timers and callback threads of a client's leases, watches and recipes. They use no
 * others, so that a simulation can run them in virtual time. Any thread may call.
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

  /** A monotonic clock that goes on while the process is paused, in nanoseconds. */
  long nanoTime();

  /** Runs a task after a delay, unless the result is cancelled. The task must not block. */
  Future<?> later(Duration delay, Runnable task);

  /** Threads for the application's code, which may block them. */
  Executor callbacks();
}
