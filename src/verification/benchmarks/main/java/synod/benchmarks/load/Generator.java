package synod.benchmarks.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Generates load for a driver from {@link #start} to {@link #stop}. Not thread-safe. */
public interface Generator {
  /** An executor that retries a failed operation after 10 ms, on the JDK's timer thread. */
  Executor AFTER_RETRY_DELAY =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  void start();

  /** Stops starting new operations. Operations that are already in flight continue. */
  void stop();

  /**
   * Waits after {@link #stop} until nothing is in flight.
   *
   * @return false if operations are still in flight after the timeout
   */
  boolean awaitIdle(Duration timeout) throws InterruptedException;

  /**
   * Records the current delay of each operation that is past its scheduled start time but has not
   * finished. Called at the end of a measurement window. Only open-loop generators have such
   * operations.
   */
  default void addOverdue(Histogram times, long now) {}
}
