package synod.lab.torture;

import java.util.concurrent.TimeUnit;

/**
 * The earliest and latest times at which a lease may expire. Leases expire according to the
 * replicated log's clock, which never runs faster than the holder's clock. The log's clock pauses
 * only while no log entries are chosen, that is, when there is no leader or too many disks are
 * full. Reads still work while disks are full. All times come from {@link System#nanoTime()}. Not
 * thread-safe.
 */
final class LeaseTerm {
  /**
   * The longest gap between two responses, or since the last write, that is considered normal. A
   * longer gap counts as a possible outage.
   */
  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long ttlNanos;

  /** A response that arrives before this time must not report the lease as expired. */
  private long openUntil;

  private long lastAnswer;
  private long servedNanos;
  private boolean prolongable;

  /** Starts the term of a lease whose grant request was sent and answered at the given times. */
  LeaseTerm(long ttlNanos, long sent, long answered) {
    this.ttlNanos = ttlNanos;
    renewed(sent, answered);
  }

  void renewed(long sent, long answered) {
    openUntil = sent + ttlNanos;
    lastAnswer = answered;
    servedNanos = 0;
  }

  /** Records a renewal whose response was lost. The renewal may take effect at any later time. */
  void renewalLost() {
    prolongable = true;
  }

  /** Whether the lease may expire later than the last acknowledged renewal implies. */
  boolean isProlongable() {
    return prolongable;
  }

  /**
   * Returns the number of nanoseconds by which a reported expiry was premature, or a non-positive
   * value if it was not premature.
   *
   * @param answered the time when the response arrived
   */
  long earlyNanos(long answered) {
    return openUntil - answered;
  }

  /**
   * Returns how long a lease that is still active has outlived its TTL, excluding possible outages.
   * The result is negative if the TTL has not elapsed. Must be called for every response since the
   * last renewal.
   *
   * @param sent the time when the request was sent
   * @param written the time of the latest write, by any client, that had been acknowledged when the
   *     request was sent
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
