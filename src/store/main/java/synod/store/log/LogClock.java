package synod.store.log;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * Computes the log time during one leader's term: the log time when the term began, plus the time
 * elapsed since then on a monotonic clock. No wall clock is used, so an incorrect wall clock on any
 * leader can neither expire a session early nor keep it open. Time without a leader is not counted,
 * and the leader's {@link synod.paxos.proposer.PausingLeaderClock} excludes stalls. Time between
 * two entries is counted only up to {@link #MAX_STEP_MILLIS}, because later entries would otherwise
 * catch up immediately and expire sessions that had just been used.
 *
 * <p>An entry that was never chosen may therefore have a later timestamp than the next leader's
 * entries. Proposers must prevent such an entry from being chosen after the next leader's entries;
 * otherwise the log time would jump and leases would expire early.
 *
 * <p>Not thread-safe.
 */
public final class LogClock {
  /**
   * Maximum amount by which one entry advances the log time. A single wrong timestamp therefore
   * cannot expire sessions and leases whose TTL exceeds this limit.
   */
  public static final long MAX_STEP_MILLIS = 10_000;

  private final LongSupplier logTime;
  private final LongSupplier nanoTime;
  private final long author;

  /** The log time at the latest known entry. Never decreases. */
  private long time;

  /** The monotonic clock's reading when {@code time} was last updated. */
  private long measuredAt;

  /**
   * @param logTime supplies the local replica's {@link synod.store.KvStateMachine#logTime()}; may
   *     be called on a thread other than the replica's
   * @param nanoTime a monotonic clock, in nanoseconds
   * @param random a random number that identifies this term as the author of its entries: see
   *     {@link synod.store.LeaderHistory}
   */
  public LogClock(LongSupplier logTime, LongSupplier nanoTime, long random) {
    this.author = Math.max(1, random & Long.MAX_VALUE);
    this.logTime = logTime;
    this.nanoTime = nanoTime;
    this.measuredAt = nanoTime.getAsLong();
    this.time = Math.max(0, logTime.getAsLong());
  }

  /** The log time in milliseconds for an entry created now. */
  long millis() {
    long passed = (nanoTime.getAsLong() - measuredAt) / 1_000_000;
    measuredAt += passed * 1_000_000;
    time += Math.min(passed, MAX_STEP_MILLIS);
    // The replica may have just applied entries from earlier leaders, so catch up with its time.
    // This leader's own entries never have timestamps ahead of this clock.
    time = Math.max(time, logTime.getAsLong());
    return time;
  }

  /**
   * Encodes a log entry with the current time and this term's author.
   *
   * @param batches encoded by {@link CommandCodec#encode}
   */
  public byte[] entry(List<byte[]> batches) {
    return EntryCodec.encode(millis(), author, batches);
  }
}
