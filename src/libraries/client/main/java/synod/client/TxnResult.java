package synod.client;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import synod.model.KeyValue;

/** The result of a {@link Txn}. Immutable. */
public final class TxnResult {
  private final boolean succeeded;
  private final long revision;
  private final List<StepResult> steps;

  /** The log slot, which the demo and the console show. */
  final long slot;

  /** Creates a result for a mock of the client. */
  public TxnResult(boolean succeeded, long revision, List<StepResult> steps) {
    this(succeeded, revision, steps, 0);
  }

  TxnResult(boolean succeeded, long revision, List<StepResult> steps, long slot) {
    this.succeeded = succeeded;
    this.revision = revision;
    this.steps = List.copyOf(steps);
    this.slot = slot;
  }

  /** Returns whether all conditions held. */
  public boolean succeeded() {
    return succeeded;
  }

  /**
   * Returns the revision that the transaction created, or the store's revision if it changed
   * nothing.
   */
  public long revision() {
    return revision;
  }

  /** Returns the results of the executed steps, in order. */
  public List<StepResult> steps() {
    return steps;
  }

  @Override
  public String toString() {
    return "TxnResult[succeeded=" + succeeded + ", revision=" + revision + ", steps=" + steps + "]";
  }

  /** The result of one step. Immutable. */
  public static final class StepResult {
    private final List<KeyValue> entries;
    private final int deleted;
    private final boolean isComplete;

    /** Creates a result for a mock of the client. */
    public StepResult(List<KeyValue> entries, int deleted, boolean isComplete) {
      this.entries = List.copyOf(entries);
      this.deleted = deleted;
      this.isComplete = isComplete;
    }

    /** Returns the entries that the step read; empty for a put or a delete. */
    public List<KeyValue> entries() {
      return entries;
    }

    /** Returns the number of keys that the step deleted. */
    public int deleted() {
      return deleted;
    }

    /**
     * Returns false only if the node that applied the transaction failed to send the entries within
     * the {@linkplain synod.client.config.ClientSettings#attemptTimeout timeout of an attempt}, and
     * they were compacted before the client could read them elsewhere. The transaction was still
     * applied.
     */
    public boolean isComplete() {
      return isComplete;
    }

    /** Returns the first entry; convenient for a step that reads a single key. */
    public Optional<KeyValue> entry() {
      return entries.stream().findFirst();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof StepResult that
          && entries.equals(that.entries)
          && deleted == that.deleted
          && isComplete == that.isComplete;
    }

    @Override
    public int hashCode() {
      return Objects.hash(entries, deleted, isComplete);
    }

    @Override
    public String toString() {
      return "StepResult[entries="
          + entries
          + ", deleted="
          + deleted
          + ", isComplete="
          + isComplete
          + "]";
    }
  }
}
