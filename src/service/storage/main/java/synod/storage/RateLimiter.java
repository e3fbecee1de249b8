package synod.storage;

/** Limits throughput by computing how long to pause after each unit of work. */
final class RateLimiter {
  /**
   * The maximum delay that the limiter compensates for, so that a late wake-up does not lower the
   * rate.
   */
  private static final long SLACK_NANOS = 50_000_000;

  private final long bytesPerSecond;

  /** The time at which the next bytes may be processed. */
  private long dueAt = Long.MIN_VALUE / 2;

  RateLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * @param bytes the number of bytes just processed
   * @param now the current time in nanoseconds
   * @return the pause in nanoseconds; 0 or less for none
   */
  long pause(int bytes, long now) {
    dueAt = Math.max(dueAt, now - SLACK_NANOS) + bytes * 1_000_000_000L / bytesPerSecond;
    return dueAt - now;
  }
}
