package synod.client;

import java.time.Duration;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.model.Query;
import synod.model.Query.Range;
import synod.model.request.Operation;

/**
 * Consistency and timeout of a read; {@link #LINEARIZABLE} sees every write that was acknowledged
 * to anybody before it began.
 *
 * @param stale read one replica without asking the others; may be outdated
 * @param minRevision only with {@code stale}: wait until the replica has reached this revision; 0
 *     not to wait
 * @param revision read the keys as they were at this revision; {@link Range#PRESENT} for the
 *     present
 * @param timeout the timeout; null for the client's setting
 */
public record ReadOptions(boolean stale, long minRevision, long revision, Duration timeout) {
  public static final ReadOptions LINEARIZABLE = new ReadOptions(false, 0, Range.PRESENT, null);

  /** Reads any replica's current state; the answer has its revision. */
  public static final ReadOptions STALE = staleFrom(0);

  public ReadOptions {
    if (minRevision < 0 || (minRevision > 0 && !stale)) {
      throw new IllegalArgumentException(
          "minRevision is "
              + minRevision
              + "; it is at least 0, and above it for stale reads only");
    }
  }

  /** Reads any replica once it has reached this revision, for monotonic reads. */
  public static ReadOptions staleFrom(long minRevision) {
    return new ReadOptions(true, minRevision, Range.PRESENT, null);
  }

  /**
   * Reads the past. A revision that was compacted is refused with a {@link CompactedException}, one
   * that doesn't exist yet with another {@link RefusedException}.
   */
  public ReadOptions at(long value) {
    return new ReadOptions(stale, minRevision, value, timeout);
  }

  public ReadOptions withTimeout(Duration value) {
    return new ReadOptions(stale, minRevision, revision, value);
  }

  boolean isOfPast() {
    return revision != Range.PRESENT;
  }

  Operation operation(Query query) {
    return stale
        ? new Operation.StaleRead(query, minRevision)
        : new Operation.LinearizableRead(query);
  }
}
