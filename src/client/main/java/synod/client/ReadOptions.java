package synod.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.model.internal.Query;
import synod.model.internal.Query.Range;
import synod.model.request.Operation;

/**
 * Consistency and timeout of a read. A {@link #LINEARIZABLE} read sees every write that was
 * acknowledged to any client before the read began.
 *
 * @param stale whether to read from one replica without contacting other nodes; the result may be
 *     outdated
 * @param minRevision the revision that the replica must reach before a stale read, or 0 not to
 *     wait; must be 0 unless {@code stale} is set
 * @param revision the revision to read at, or {@link Range#PRESENT} for the current revision
 * @param timeout the timeout, or null for the client's default
 */
public record ReadOptions(
    boolean stale, long minRevision, long revision, @Nullable Duration timeout) {
  public static final ReadOptions LINEARIZABLE = new ReadOptions(false, 0, Range.PRESENT, null);

  /**
   * Reads the current state of any replica. The response includes the revision of the replica that
   * served the read.
   */
  public static final ReadOptions STALE = staleFrom(0);

  public ReadOptions {
    if (minRevision < 0 || (minRevision > 0 && !stale)) {
      throw new IllegalArgumentException(
          "minRevision is " + minRevision + "; it must be 0, or positive for a stale read");
    }
  }

  /** Reads from any replica that has reached {@code minRevision}. Use this for monotonic reads. */
  public static ReadOptions staleFrom(long minRevision) {
    return new ReadOptions(true, minRevision, Range.PRESENT, null);
  }

  /**
   * Reads at a past revision. The read fails with a {@link CompactedException} if the revision was
   * compacted, and with a plain {@link RefusedException} if it does not exist yet.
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
