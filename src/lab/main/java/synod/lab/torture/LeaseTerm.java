package synod.lab.torture;

import java.util.concurrent.TimeUnit;

/**
 * The earliest and latest time at which a lease may expire. Leases expire by log time, which never
 * runs faster than the holder's clock. It pauses only while nothing is chosen: when there is no
 * leader, or when too many disks are full (reads still work then). All times come from {@link
 * System#nanoTime()}. Not thread-safe.
 */
final class LeaseTerm {
  /** A longer gap between two responses, or since the last write, counts as a possible outage. */
  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long ttlNanos;

  /** A response that arrives before this time must not report the lease as expired. */
  private long openUntil;

  private long lastAnswer;
  private long servedNanos;
  private boolean prolongable;

  /**
   * @param sent the time when the grant request was sent
   * @param answered the time when its response arrived
   */
  LeaseTerm(long ttlNanos, long sent, long answered) {
    this.ttlNanos = ttlNanos;
    renewed(sent, answered);
  }

  void renewed(long sent, long answered) {
    openUntil = sent + ttlNanos;
    lastAnswer = answered;
    servedNanos = 0;
  }

  /** Records a renewal whose response was lost. It may take effect at any later time. */
  void renewalLost() {
    prolongable = true;
  }

  /** Whether the lease may expire later than the last acknowledged renewal implies. */
  boolean isProlongable() {
    return prolongable;
  }

  /**
   * Returns how much too early a reported expiry is; 0 or less if it is not early.
   *
   * @param answered the time when the response arrived
   */
  long earlyNanos(long answered) {
    return openUntil - answered;
  }

  /**
   * Returns how overdue the lease is if it hasn't expired yet, excluding possible outages; negative
   * if it is not overdue. Must be called for every response since the last renewal.
   *
   * @param sent the time when the request was sent
   * @param written the time of the latest write, by any client, that had been acknowledged by then
   */
  long lateNanos(long sent, long written) {
    long passed = sent - lastAnswer;
    if (passed > 0) {
      servedNanos += passed > GAP_NANOS || sent - written > GAP_NANOS ? 0 : passed;
      lastAnswer = sent;
    }
    return servedNanos - ttlNanos;
  }
}
