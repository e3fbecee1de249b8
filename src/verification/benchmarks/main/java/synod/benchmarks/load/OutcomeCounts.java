package synod.benchmarks.load;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Counts the outcomes of a workload's operations, and records the latency of successful operations.
 * Thread-safe.
 */
public final class OutcomeCounts implements Driver.Reply {
  private static final long LONGEST_NANOS = 3_600_000_000_000L;
  private static final int SIGNIFICANT_DIGITS = 3;

  private final Recorder nanos = new Recorder(1, LONGEST_NANOS, SIGNIFICANT_DIGITS);
  private final LongAdder failures = new LongAdder();
  private final LongAdder succeeded = new LongAdder();
  private final AtomicReference<String> lastFailure = new AtomicReference<>();
  private final Runnable onSuccess;

  public OutcomeCounts() {
    this(() -> {});
  }

  /**
   * @param onSuccess called for each success, on the thread that reports it
   */
  public OutcomeCounts(Runnable onSuccess) {
    this.onSuccess = onSuccess;
  }

  public void succeeded(long tookNanos) {
    nanos.recordValue(Math.max(1, Math.min(LONGEST_NANOS, tookNanos)));
    succeeded.increment();
    onSuccess.run();
  }

  /** Counts a success whose latency is of no interest. */
  @Override
  public void succeeded() {
    succeeded(0);
  }

  @Override
  public void failed(String why) {
    lastFailure.set(why);
    failures.increment();
  }

  /** Returns the latencies recorded since the previous call. */
  public Histogram take() {
    return nanos.getIntervalHistogram();
  }

  /** The total number of successes. */
  public long successes() {
    return succeeded.sum();
  }

  /** The total number of failures. */
  public long failures() {
    return failures.sum();
  }

  /** Returns a description of the most recent failure; empty if there was none. */
  public Optional<String> lastFailure() {
    return Optional.ofNullable(lastFailure.get());
  }
}
