package synod.concurrent;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts values in fixed buckets, for metrics. Recording neither allocates nor blocks, so that it
 * can be done for every request. Thread-safe.
 */
public class Histogram {
  private final double unit;
  private final long[] bounds;
  private final AtomicLongArray counts;
  private final AtomicLong sum = new AtomicLong();

  /**
   * @param unit the value that is reported as 1
   */
  Histogram(double unit, long[] bounds) {
    this.unit = unit;
    this.bounds = bounds;
    counts = new AtomicLongArray(bounds.length + 1);
  }

  /** Creates a histogram with the given inclusive upper bounds, which must ascend. */
  public static Histogram of(long... bounds) {
    return new Histogram(1, bounds.clone());
  }

  /** The inclusive upper bound of each bucket. The last bound is infinite. */
  public double[] bounds() {
    double[] all = new double[counts.length()];
    Arrays.setAll(all, i -> i < bounds.length ? bounds[i] / unit : Double.POSITIVE_INFINITY);
    return all;
  }

  /** Records one value. */
  public void record(long value) {
    record(value, 1);
  }

  /** Records the same value several times. */
  public void record(long value, int times) {
    int bucket = 0;
    while (bucket < bounds.length && value > bounds[bucket]) {
      bucket++;
    }
    counts.addAndGet(bucket, times);
    sum.addAndGet(value * times);
  }

  /** The number of values in each bucket; the numbers are not cumulative. */
  public long[] counts() {
    long[] copy = new long[counts.length()];
    Arrays.setAll(copy, counts::get);
    return copy;
  }

  /** The sum of all values, in the unit of {@link #bounds}. */
  public double sum() {
    return sum.get() / unit;
  }
}
