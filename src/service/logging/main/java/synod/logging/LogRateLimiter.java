package synod.logging;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the number of lines that each format of a logger produces per interval. An interval begins
 * with its first line. Thread-safe.
 */
final class LogRateLimiter {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private final int maxLines;
  private final LongSupplier nanoTime;
  private final BiConsumer<Duration, Runnable> timer;
  private final Map<String, Interval> byFormat = new HashMap<>();

  private static final class Interval {
    private final long endsAt;
    private long lines;

    Interval(long endsAt) {
      this.endsAt = endsAt;
    }
  }

  /**
   * @param timer runs a task after a delay
   */
  LogRateLimiter(int maxLines, LongSupplier nanoTime, BiConsumer<Duration, Runnable> timer) {
    this.maxLines = maxLines;
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /**
   * Counts a line, and returns whether it may be written.
   *
   * @param report receives the number of suppressed lines when the interval ends, if this line is
   *     the first one to be suppressed
   */
  synchronized boolean admits(String format, LongConsumer report) {
    long now = nanoTime.getAsLong();
    Interval known = byFormat.get(format);
    if (known == null || now - known.endsAt >= 0) {
      byFormat.values().removeIf(old -> now - old.endsAt >= 0);
      known = new Interval(now + INTERVAL.toNanos());
      byFormat.put(format, known);
    }
    Interval interval = known;
    if (++interval.lines == maxLines + 1L) {
      timer.accept(
          Duration.ofNanos(interval.endsAt - now), () -> report.accept(suppressed(interval)));
    }
    return interval.lines <= maxLines;
  }

  private synchronized long suppressed(Interval interval) {
    return interval.lines - maxLines;
  }
}
