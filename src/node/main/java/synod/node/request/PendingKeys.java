package synod.node.request;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Counts the keys of writes that have been admitted but are not in the key index yet. Without this
 * count, concurrent writes of long keys could all pass the check for a full index. Thread-safe.
 */
final class PendingKeys {
  /** How long a write still counts after it has ended with an unknown outcome. */
  static final Duration UNKNOWN_FOR = Duration.ofSeconds(10);

  private final LongSupplier nanoClock;
  private long pending;
  private long unknown;
  private long lastUnknownAt;

  PendingKeys(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Counts a write's keys if they fit into the room, or if nothing else is counted. */
  synchronized boolean tryAdd(long bytes, long room) {
    if (nanoClock.getAsLong() - lastUnknownAt > UNKNOWN_FOR.toNanos()) {
      unknown = 0;
    }
    boolean fits = pending + unknown == 0 || pending + unknown + bytes <= room;
    pending += fits ? bytes : 0;
    return fits;
  }

  /**
   * Ends a write that {@link #tryAdd} has counted.
   *
   * @param mayStillApply whether the write timed out, which its client can cause at will
   */
  synchronized void remove(long bytes, boolean mayStillApply) {
    pending -= bytes;
    if (mayStillApply) {
      unknown += bytes;
      lastUnknownAt = nanoClock.getAsLong();
    }
  }
}
