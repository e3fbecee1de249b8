package synod.lab.workload;

import java.util.Arrays;

/** Records the times of acknowledged writes. Thread-safe. */
public final class Availability {
  private long[] times = new long[1 << 16];
  private int count;
  private long latest = System.nanoTime();

  /**
   * Records an acknowledged write.
   *
   * @param nanos the time, from {@link System#nanoTime()}
   */
  public synchronized void acknowledged(long nanos) {
    if (count == times.length) {
      times = Arrays.copyOf(times, 2 * count);
    }
    times[count++] = nanos;
    latest = nanos - latest > 0 ? nanos : latest;
  }

  /**
   * The time of the latest acknowledged write, or the creation time of this object if there is
   * none.
   */
  public synchronized long latest() {
    return latest;
  }

  /**
   * Returns the longest period between {@code from} and {@code to} during which no write was
   * acknowledged.
   */
  public synchronized long longestGapNanos(long from, long to) {
    long[] within =
        Arrays.stream(times, 0, count)
            .filter(time -> time - from >= 0 && to - time >= 0)
            .sorted()
            .toArray();
    long longest = 0;
    long last = from;
    for (long time : within) {
      longest = Math.max(longest, time - last);
      last = time;
    }
    return Math.max(longest, to - last);
  }
}
