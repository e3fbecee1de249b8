package synod.storage;

/** Limits the rate of some work: tells how long to pause after each piece. */
final class RateLimiter {
  /** The time that may be caught up, so that a late wake-up doesn't lower the rate. */
  private static final long SLACK_NANOS = 50_000_000;

  private final long bytesPerSecond;

  /** When the next bytes are due. */
  private long dueAt = Long.MIN_VALUE / 2;

  RateLimiter(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * @param bytes that were processed
   * @param now in nanoseconds
   * @return the pause in nanoseconds; none if 0 or less
   */
  long pause(int bytes, long now) {
    dueAt = Math.max(dueAt, now - SLACK_NANOS) + bytes * 1_000_000_000L / bytesPerSecond;
    return dueAt - now;
  }
}
