package synod.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.RefusedException;
import synod.model.internal.Query;
import synod.model.internal.Query.Range;
import synod.model.request.Operation;

/**
 * The consistency, revision and timeout of a read. Start from a constant or from {@link
 * #staleFrom}; each method returns a modified copy. Immutable.
 */
public final class ReadOptions {
  /** Sees every write that was acknowledged to any client before the read began. */
  public static final ReadOptions LINEARIZABLE = new ReadOptions(false, 0, Range.LATEST, null);

  /**
   * Reads the state of one replica without contacting other nodes, so the result may be outdated.
   * The result includes the replica's revision.
   */
  public static final ReadOptions STALE = staleFrom(0);

  private final boolean stale;
  private final long minRevision;
  final long revision;
  final @Nullable Duration timeout;

  private ReadOptions(boolean stale, long minRevision, long revision, @Nullable Duration timeout) {
    this.stale = stale;
    this.minRevision = minRevision;
    this.revision = revision;
    this.timeout = timeout;
  }

  /**
   * Reads from any replica that has reached {@code minRevision}. Use this for monotonic reads.
   *
   * @throws IllegalArgumentException if {@code minRevision} is negative
   */
  public static ReadOptions staleFrom(long minRevision) {
    if (minRevision < 0) {
      throw new IllegalArgumentException(
          "minRevision is " + minRevision + "; it must be at least 0");
    }
    return new ReadOptions(true, minRevision, Range.LATEST, null);
  }

  /**
   * Reads at a past revision. The read fails with a {@link CompactedException} if the revision was
   * compacted, and with a plain {@link RefusedException} if it does not exist yet.
   */
  public ReadOptions at(long value) {
    return new ReadOptions(stale, minRevision, value, timeout);
  }

  /** Overrides the client's default timeout, which covers all attempts. */
  public ReadOptions withTimeout(Duration value) {
    return new ReadOptions(stale, minRevision, revision, Objects.requireNonNull(value, "timeout"));
  }

  boolean isOfPast() {
    return revision != Range.LATEST;
  }

  Operation operation(Query query) {
    return stale
        ? new Operation.StaleRead(query, minRevision)
        : new Operation.LinearizableRead(query);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ReadOptions that
        && stale == that.stale
        && minRevision == that.minRevision
        && revision == that.revision
        && Objects.equals(timeout, that.timeout);
  }

  @Override
  public int hashCode() {
    return Objects.hash(stale, minRevision, revision, timeout);
  }
}
