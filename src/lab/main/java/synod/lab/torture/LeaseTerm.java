package synod.lab.torture;

import java.util.concurrent.TimeUnit;

/**
 * The time for which a lease must live, and by which it must have ended. The log's time, by which
 * leases end, is never faster than the holder's clock, and stands still only while nothing is
 * chosen: without a leader, or with too many full disks, when reads are still answered. All times
 * are by {@link System#nanoTime()}. Used by one thread.
 */
final class LeaseTerm {
  /** Time between two answers, or since the last write, in which the store may not have served. */
  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long ttlNanos;

  /** An answer that comes before this must not say that the lease has ended. */
  private long openUntil;

  private long lastAnswer;
  private long servedNanos;
  private boolean prolongable;

  /**
   * @param sent the time when the request that granted it was sent
   * @param answered the time when its answer had come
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

  /** A renewal whose answer was lost may take effect at any later time. */
  void renewalLost() {
    prolongable = true;
  }

  /** Whether it may end later than the latest answered renewal says. */
  boolean isProlongable() {
    return prolongable;
  }

  /**
   * How much too early an answer is that says that the lease has ended; 0 or less if it isn't.
   *
   * @param answered the time when it had come
   */
  long earlyNanos(long answered) {
    return openUntil - answered;
  }

  /**
   * How much too late the lease is if it hasn't ended yet, not counting time in which the store may
   * not have served; negative if it is on time. To be called for every answer since the latest
   * renewal.
   *
   * @param sent the time when the answered request was sent
   * @param written the time of the latest write of any client that was acknowledged by then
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
