package synod.paxos.proposer;

import java.time.Duration;
import synod.paxos.PaxosSettings;

/**
 * Measures the time during which a leader is able to get values chosen. The clock stops {@link
 * #GRACE} after the leader last made progress, and resumes when the leader makes progress again.
 * The clock therefore excludes most of any stall, whether caused by disks, lost messages or a
 * process pause.
 *
 * <p>Invariant: the clock is monotonic and never runs faster than the caller's clock. In
 * particular, it does not catch up after a stall.
 *
 * <p>Times are in nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class PausingLeaderClock {
  /** How long a leader may wait for a quorum's votes before the wait counts as a stall. */
  public static final Duration GRACE = Duration.ofMillis(500);

  private final long grace;
  private long progressAt;

  /** This clock's reading at time {@code progressAt}. */
  private long counted;

  PausingLeaderClock(PaxosSettings settings, long now) {
    // An idle leader reports progress only once per heartbeat interval.
    this.grace = Math.max(GRACE.toNanos(), 2 * settings.heartbeatInterval().toNanos());
    this.progressAt = now;
  }

  /** Records that the chosen log has grown, or that the leader has no work to do. */
  void progressed(long now) {
    counted = read(now);
    progressAt = now;
  }

  /** Returns the time counted so far. Only differences between readings are meaningful. */
  public long read(long now) {
    return counted + Math.min(now - progressAt, grace);
  }
}
