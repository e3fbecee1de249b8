package synod.concurrent;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts durations in fixed buckets, for metrics. Recording neither allocates nor blocks, so that
 * it can be done for every request. Thread-safe.
 */
public final class LatencyHistogram {
  /**
   * Inclusive upper bounds of the buckets. They range from the duration of a fast fsync to beyond
   * typical client timeouts.
   */
  private static final long[] BOUNDS_MICROS = {
    250, 500, 1_000, 2_000, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000,
    2_000_000, 5_000_000
  };

  private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_MICROS.length + 1);
  private final AtomicLong sumMicros = new AtomicLong();

  /** The inclusive upper bound of each bucket, in seconds. The last bound is infinite. */
  public static double[] boundsSeconds() {
    double[] bounds = new double[BOUNDS_MICROS.length + 1];
    Arrays.setAll(
        bounds, i -> i < BOUNDS_MICROS.length ? BOUNDS_MICROS[i] / 1e6 : Double.POSITIVE_INFINITY);
    return bounds;
  }

  /** Records one duration. */
  public void record(long nanos) {
    record(nanos, 1);
  }

  /** Records the same duration several times. */
  public void record(long nanos, int times) {
    long micros = (nanos + 500) / 1000;
    int bucket = 0;
    while (bucket < BOUNDS_MICROS.length && micros > BOUNDS_MICROS[bucket]) {
      bucket++;
    }
    counts.addAndGet(bucket, times);
    sumMicros.addAndGet(micros * times);
  }

  /** The number of durations in each bucket; the numbers are not cumulative. */
  public long[] counts() {
    long[] copy = new long[counts.length()];
    Arrays.setAll(copy, counts::get);
    return copy;
  }

  public double sumSeconds() {
    return sumMicros.get() / 1e6;
  }
}
