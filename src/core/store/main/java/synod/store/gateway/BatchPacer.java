package synod.store.gateway;

/**
 * Spaces a gateway's batches. Two batches may always be in flight. Each further batch follows the
 * previous one after a pause that grows with the number in flight. A fast network therefore carries
 * few, large batches, and on a slow network a request waits for only a small part of a round trip.
 */
final class BatchPacer {
  static final int UNPACED = 2;

  static final int MAX_IN_FLIGHT = 32;

  private final long pauseNanos;
  private long sentAt;

  /**
   * @param pauseNanos the pause for each batch in flight
   */
  BatchPacer(long pauseNanos) {
    this.pauseNanos = pauseNanos;
  }

  void sent(long now) {
    sentAt = now;
  }

  boolean allows(int inFlight, long now) {
    return inFlight < UNPACED || now >= pauseEndsAt(inFlight);
  }

  /** Returns {@link Long#MAX_VALUE} if the next batch needs no pause, or must wait for a reply. */
  long pauseEndsAt(int inFlight) {
    return inFlight < UNPACED || inFlight >= MAX_IN_FLIGHT
        ? Long.MAX_VALUE
        : sentAt + inFlight * pauseNanos;
  }
}
