package synod.bench.load;

import java.time.Duration;
import org.HdrHistogram.Histogram;

/** Generates load for a driver from {@link #start} to {@link #stop}. Not thread-safe. */
public interface Generator {
  /** Delay before a failed operation is retried. */
  long RETRY_NANOS = 10_000_000;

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
