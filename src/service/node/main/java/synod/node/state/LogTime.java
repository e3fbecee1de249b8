package synod.node.state;

import java.time.Duration;
import synod.store.KvStateMachine;
import synod.store.log.LogClock;

/**
 * The log time at a node's replica. Only log entries advance it, so leases would never expire in an
 * idle cluster. The leader's node therefore appends an entry when one is due, and any other node
 * does so when the entry is overdue.
 *
 * @param millis the log time of the last applied entry
 * @param nextLeaseEnd see {@link KvStateMachine#nextLeaseEnd}
 * @param leases the number of open leases
 * @param seenAt when that entry was applied, in nanoseconds of the node's clock
 */
public record LogTime(long millis, long nextLeaseEnd, int leases, long seenAt) {
  /** The log time that is reported until the replica has been opened. */
  public static final LogTime INITIAL = new LogTime(0, Long.MAX_VALUE, 0, 0);

  /**
   * Maximum time between two entries while leases exist. Log time advances by at most {@link
   * LogClock#MAX_STEP_MILLIS} per entry, so longer gaps would make leases expire late.
   */
  static final Duration MAX_PAUSE = Duration.ofMillis(LogClock.MAX_STEP_MILLIS / 2);

  /**
   * How long the other nodes leave a due entry to the coordinator, whose gateway or learner may be
   * down. Together with {@link #MAX_PAUSE}, it stays below the largest step of the log time.
   */
  public static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(2);

  public static LogTime of(KvStateMachine machine, long now) {
    return new LogTime(machine.logTime(), machine.nextLeaseEnd(), machine.leaseCount(), now);
  }

  /**
   * Estimates the time by which an entry would advance the log time now, in milliseconds. The
   * estimate is too high while the log time {@linkplain LogClock runs slowly}, so a TTL that is
   * derived from it may be too short, but never too long.
   *
   * @param now the node's clock, in nanoseconds
   */
  public long pendingMillis(long now) {
    return Math.min((now - seenAt) / 1_000_000, LogClock.MAX_STEP_MILLIS);
  }

  /**
   * Returns the nanoseconds until this node should submit a tick, in the form of {@link #untilDue}.
   *
   * @param isCoordinator whether this node runs the cluster-wide maintenance
   */
  public long untilTick(long now, boolean isCoordinator) {
    return untilDue(isCoordinator ? now : now - COORDINATOR_TIMEOUT.toNanos());
  }

  /**
   * Returns the nanoseconds until an entry is due: negative if it is overdue, and {@link
   * Long#MAX_VALUE} if there are no leases.
   */
  long untilDue(long now) {
    if (nextLeaseEnd == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long pause = Math.min(nextLeaseEnd + 1 - millis, MAX_PAUSE.toMillis());
    return pause * 1_000_000 - (now - seenAt);
  }
}
