package synod.teaching.workload;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;

/**
 * Measures the gaps between acknowledged operations. All times come from {@link System#nanoTime()}.
 * Thread-safe.
 */
public final class Availability {
  private long[] times = new long[1 << 16];
  private int count;

  /** Maps the end of each period without a quorum to its start. */
  private final NavigableMap<Long, Long> withoutQuorum = new TreeMap<>();

  public synchronized void acknowledged(long nanos) {
    if (count == times.length) {
      times = Arrays.copyOf(times, 2 * count);
    }
    times[count++] = nanos;
  }

  /** Records a period during which there was no quorum of acceptors. Periods must not overlap. */
  public synchronized void withoutQuorum(long from, long to) {
    withoutQuorum.put(to, from);
  }

  /** Returns the longest period between {@code from} and {@code to} without an acknowledgment. */
  public long longestGapNanos(long from, long to) {
    return longestGap(from, to, (start, end) -> end - start);
  }

  /** Like {@link #longestGapNanos}, but excludes the time without a quorum from each gap. */
  public long longestGapWithQuorumNanos(long from, long to) {
    return longestGap(
        from,
        to,
        (start, end) -> {
          long gap = end - start;
          for (var period : withoutQuorum.subMap(start, false, end, true).entrySet()) {
            gap -= period.getKey() - Math.max(start, period.getValue());
          }
          return gap;
        });
  }

  private synchronized long longestGap(long from, long to, LongBinaryOperator length) {
    long[] within =
        Arrays.stream(times, 0, count)
            .filter(time -> time - from >= 0 && to - time >= 0)
            .sorted()
            .toArray();
    long longest = 0;
    long last = from;
    for (long time : within) {
      longest = Math.max(longest, length.applyAsLong(last, time));
      last = time;
    }
    return Math.max(longest, length.applyAsLong(last, to));
  }
}
