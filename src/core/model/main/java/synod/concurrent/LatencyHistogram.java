package synod.concurrent;

/** A histogram of durations, which are recorded in nanoseconds and reported in seconds. */
public final class LatencyHistogram extends Histogram {
  /**
   * Inclusive upper bounds of the buckets. They range from the duration of a fast fsync to beyond
   * typical client timeouts.
   */
  private static final long[] BOUNDS_MICROS = {
    250, 500, 1_000, 2_000, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
    2_000_000, 5_000_000
  };

  public LatencyHistogram() {
    super(1e6, BOUNDS_MICROS);
  }

  /** Rounds to microseconds, because a sum of nanoseconds could overflow. */
  @Override
  public void record(long nanos, int times) {
    super.record((nanos + 500) / 1000, times);
  }
}
