package synod.bench.load;

/**
 * Due times of an open loop's operations: the first at the start, the others at equal intervals.
 * Latency counts from the due time, not from the actual start; otherwise a stalled store would hide
 * its own delay (coordinated omission).
 */
public final class Schedule {
  private static final double SECOND = 1e9;

  private final long startNanos;
  private final double intervalNanos;

  /**
   * @param startNanos on the clock of {@link System#nanoTime}
   * @param rate operations a second, above 0
   */
  public Schedule(long startNanos, double rate) {
    this.startNanos = startNanos;
    this.intervalNanos = SECOND / rate;
  }

  /** The time at which an operation is due, numbered from 0. */
  public long at(long number) {
    return startNanos + (long) (number * intervalNanos);
  }

  /** How many operations are due by a time, this moment included. */
  long dueBy(long nanos) {
    if (nanos - startNanos < 0) {
      return 0;
    }
    long guess = (long) ((nanos - startNanos) / intervalNanos);
    // Rounding may make the guess off by one.
    while (at(guess) - nanos > 0) {
      guess--;
    }
    while (at(guess + 1) - nanos <= 0) {
      guess++;
    }
    return guess + 1;
  }
}
