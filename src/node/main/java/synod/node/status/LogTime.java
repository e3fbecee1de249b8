package synod.node.status;

import java.time.Duration;
import synod.store.KvStateMachine;
import synod.store.log.LogClock;

/**
 * The log's time at a node's replica. Only entries move it, so that leases would never end while
 * nobody writes: the leader's node adds an entry when one is due.
 *
 * @param millis as of the last applied entry
 * @param nextLeaseEnd see {@link KvStateMachine#nextLeaseEnd}
 * @param seenAt when that entry was applied, in nanoseconds of the node's clock
 */
public record LogTime(long millis, long nextLeaseEnd, long seenAt) {
  /**
   * The longest time between two entries while there are leases. Beyond {@link
   * LogClock#MAX_STEP_MILLIS} time is lost, and leases would end late.
   */
  static final Duration MAX_PAUSE = Duration.ofMillis(LogClock.MAX_STEP_MILLIS / 2);

  public static LogTime of(KvStateMachine machine, long now) {
    return new LogTime(machine.logTime(), machine.nextLeaseEnd(), now);
  }

  /**
   * The time in nanoseconds until an entry is due, negative if it is overdue; the greatest number
   * if there are no leases.
   */
  public long untilDue(long now) {
    if (nextLeaseEnd == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long pause = Math.min(nextLeaseEnd + 1 - millis, MAX_PAUSE.toMillis());
    return pause * 1_000_000 - (now - seenAt);
  }
}
