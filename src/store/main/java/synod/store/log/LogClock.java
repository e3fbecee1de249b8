package synod.store.log;

import java.util.List;
import java.util.function.LongSupplier;

/**
 * The clock of one leadership: the log's own time when it began, plus the time that a monotonic
 * clock has measured since. It uses no wall clock, so a wrong one can neither expire a session
 * early nor keep one open, whoever leads next. Time without a leader doesn't count, nor does time
 * between two entries beyond the {@linkplain #MAX_STEP_MILLIS limit} on one entry's step: later
 * entries would catch up on it at once, and so expire sessions that had just been used.
 *
 * <p>So an entry that was never chosen may have a later time than the next leader's. Proposers must
 * keep it from being chosen behind those: the log's time would jump, and leases would end early.
 *
 * <p>For one thread at a time.
 */
public final class LogClock {
  /**
   * Limit on how far one entry advances the log's time, so that a single wrong timestamp cannot
   * expire sessions and leases with a longer TTL.
   */
  public static final long MAX_STEP_MILLIS = 10_000;

  private final LongSupplier logTime;
  private final LongSupplier nanoTime;

  /** Invariant: never goes back. The log's time at the latest entry, as far as is known. */
  private long time;

  /** The monotonic clock's time at that moment. */
  private long measuredAt;

  /**
   * @param logTime of this node's replica, as {@link synod.store.KvStateMachine#logTime()} has it;
   *     may be read on another thread than the replica's
   * @param nanoTime a monotonic clock, in nanoseconds
   */
  public LogClock(LongSupplier logTime, LongSupplier nanoTime) {
    this.logTime = logTime;
    this.nanoTime = nanoTime;
    this.measuredAt = nanoTime.getAsLong();
    this.time = Math.max(0, logTime.getAsLong());
  }

  /** The log's time in milliseconds, if an entry is made now. */
  long millis() {
    long passed = (nanoTime.getAsLong() - measuredAt) / 1_000_000;
    measuredAt += passed * 1_000_000;
    time += Math.min(passed, MAX_STEP_MILLIS);
    // The replica may apply entries of earlier leaders only now. Those of this leader change
    // nothing: their timestamps are lower.
    time = Math.max(time, logTime.getAsLong());
    return time;
  }

  /**
   * A log entry with the current time.
   *
   * @param batches each from {@link CommandCodec#encode}
   */
  public byte[] entry(List<byte[]> batches) {
    return EntryCodec.encode(millis(), batches);
  }
}
