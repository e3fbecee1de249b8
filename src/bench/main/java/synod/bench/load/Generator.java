package synod.bench.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Generates load for a driver from {@link #start} to {@link #stop}. Not thread-safe. */
public interface Generator {
  /** Runs the retry of a failed operation after 10 ms, on the JDK's timer thread. */
  Executor AFTER_RETRY_DELAY =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  void start();

  /** Starts no more operations; those in flight continue. */
  void stop();

  /**
   * Waits after {@link #stop} until nothing is in flight.
   *
   * @return false if operations are still in flight after the timeout
   */
  boolean awaitIdle(Duration timeout) throws InterruptedException;

  /**
   * Adds an open loop's overdue operations at the end of a window: those due by now but not
   * finished, each with its delay so far.
   */
  default void addOverdue(Histogram times, long now) {}
}
