package synod.client;

import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import synod.client.internal.ClientErrorMapper;
import synod.model.KeyValue;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/**
 * The result of a put or delete that the store has executed. The static methods create results for
 * a mock of the client. Immutable.
 */
public final class WriteResult {
  /** What the write did. */
  public enum Status {
    /** The write changed the key. A put without a condition always has this status. */
    APPLIED,
    /** The condition did not hold, and nothing changed. */
    CONDITION_FAILED,
    /** The key to delete did not exist, and nothing changed. */
    NOT_FOUND
  }

  private final Status status;
  private final long revision;
  private final long version;
  private final Optional<KeyValue> previous;

  /** The log slot, which the demo and the console show. */
  final long slot;

  private WriteResult(
      Status status, long revision, long version, Optional<KeyValue> previous, long slot) {
    this.status = status;
    this.revision = revision;
    this.version = version;
    this.previous = previous;
    this.slot = slot;
  }

  /** Converts a node's reply, or throws if the reply is an error. */
  static WriteResult of(Outcome.Written written) {
    long slot = written.slot();
    if (written.result() instanceof Result.ConditionFailed failed) {
      return new WriteResult(
          Status.CONDITION_FAILED, failed.modRevision(), 0, Optional.empty(), slot);
    }
    if (written.result() instanceof Result.NotFound) {
      return new WriteResult(Status.NOT_FOUND, 0, 0, Optional.empty(), slot);
    }
    Result.Applied done = ClientErrorMapper.expect(Result.Applied.class, written.result());
    return new WriteResult(
        Status.APPLIED,
        done.revision(),
        done.version(),
        Optional.ofNullable(done.previous()),
        slot);
  }

  /** Returns the result of a put that created its key. */
  public static WriteResult applied(long revision) {
    return applied(revision, 1, Optional.empty());
  }

  /** Returns the result of a write that was applied. */
  public static WriteResult applied(long revision, long version, Optional<KeyValue> previous) {
    return new WriteResult(Status.APPLIED, revision, version, previous, 0);
  }

  /** Returns the result of a write whose condition did not hold for a key at this mod revision. */
  public static WriteResult conditionFailed(long revision) {
    return new WriteResult(Status.CONDITION_FAILED, revision, 0, Optional.empty(), 0);
  }

  /** Returns the result of deleting a key that did not exist. */
  public static WriteResult notFound() {
    return new WriteResult(Status.NOT_FOUND, 0, 0, Optional.empty(), 0);
  }

  WriteResult withEntries(UnaryOperator<KeyValue> change) {
    return new WriteResult(status, revision, version, previous.map(change), slot);
  }

  /** Returns what the write did. */
  public Status status() {
    return status;
  }

  /** Returns whether the write changed the key. */
  public boolean isApplied() {
    return status == Status.APPLIED;
  }

  /**
   * Returns the revision that the write created. If the write was not applied, returns the key's
   * mod revision, which is 0 if the key does not exist.
   */
  public long revision() {
    return revision;
  }

  /** Returns the number of writes to the key since its creation; 0 unless a put was applied. */
  public long version() {
    return version;
  }

  /**
   * Returns the entry that the write replaced; empty if there was none, or if {@link
   * WriteOptions#withPrevious} did not request it.
   */
  public Optional<KeyValue> previous() {
    return previous;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WriteResult that
        && status == that.status
        && revision == that.revision
        && version == that.version
        && previous.equals(that.previous);
  }

  @Override
  public int hashCode() {
    return Objects.hash(status, revision, version, previous);
  }

  @Override
  public String toString() {
    return "WriteResult[" + status + ", revision=" + revision + ", version=" + version + "]";
  }
}
