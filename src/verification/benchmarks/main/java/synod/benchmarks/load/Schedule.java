package synod.benchmarks.load;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The scheduled start times (due times) of the operations in an open-loop workload. The first
 * operation is due immediately, and the rest follow at equal intervals. Latency is measured from
 * the due time rather than from the actual start. Otherwise, a stalled store would hide its own
 * delay (coordinated omission).
 */
public final class Schedule {
  private static final double SECOND = 1e9;

  private final long startNanos;
  private final double intervalNanos;

  /**
   * @param startNanos the start time, from {@link System#nanoTime}
   * @param rate operations per second, above 0
   */
  public Schedule(long startNanos, double rate) {
    this.startNanos = startNanos;
    this.intervalNanos = SECOND / rate;
  }

  /** The due time of the operation with this zero-based index. */
  long at(long number) {
    return startNanos + (long) (number * intervalNanos);
  }

  /**
   * Waits until the given operation is due or {@code cancelled} returns true. Returns the
   * operation's due time.
   */
  public long await(long number, BooleanSupplier cancelled) {
    long due = at(number);
    while (due - System.nanoTime() > 0 && !cancelled.getAsBoolean()) {
      LockSupport.parkNanos(due - System.nanoTime());
    }
    return due;
  }

  /** The number of operations that are due at or before this time. */
  long dueBy(long nanos) {
    if (nanos - startNanos < 0) {
      return 0;
    }
    long guess = (long) ((nanos - startNanos) / intervalNanos);
    // Correct the estimate, which may be off by one because of rounding.
    while (at(guess) - nanos > 0) {
      guess--;
    }
    while (at(guess + 1) - nanos <= 0) {
      guess++;
    }
    return guess + 1;
  }
}
