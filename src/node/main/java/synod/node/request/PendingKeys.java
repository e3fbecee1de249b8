package synod.node.request;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Counts the keys of writes that have been admitted but are not in the key index yet. Without this
 * count, concurrent writes of long keys could all pass the check for a full index. Thread-safe.
 */
final class PendingKeys {
  /**
   * How long a write counts at least after it has ended with an unknown outcome. It counts for less
   * than twice as long, whatever happens to later writes.
   */
  static final Duration UNKNOWN_FOR = Duration.ofSeconds(10);

  private final LongSupplier nanoClock;
  private long pending;

  /** The number of the current period of {@link #UNKNOWN_FOR}. */
  private long period;

  private long unknownInPeriod;
  private long unknownInPreviousPeriod;

  PendingKeys(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Counts a write's keys if they fit into the room, or if nothing else is counted. */
  synchronized boolean tryAdd(long bytes, long room) {
    advancePeriod();
    long counted = pending + unknownInPeriod + unknownInPreviousPeriod;
    boolean fits = counted == 0 || counted + bytes <= room;
    pending += fits ? bytes : 0;
    return fits;
  }

  private void advancePeriod() {
    long now = Math.floorDiv(nanoClock.getAsLong(), UNKNOWN_FOR.toNanos());
    if (now != period) {
      unknownInPreviousPeriod = now == period + 1 ? unknownInPeriod : 0;
      unknownInPeriod = 0;
      period = now;
    }
  }

  /**
   * Ends a write that {@link #tryAdd} has counted.
   *
   * @param mayStillApply whether the write timed out, which its client can cause at will
   */
  synchronized void remove(long bytes, boolean mayStillApply) {
    pending -= bytes;
    if (mayStillApply) {
      advancePeriod();
      unknownInPeriod += bytes;
    }
  }
}
