package synod.client;

import java.util.List;
import java.util.Optional;
import synod.model.KeyValue;

/** The result of a {@link Txn}. Immutable. */
public final class TxnResult {
  private final boolean succeeded;
  private final long revision;
  private final List<StepResult> steps;

  /** See {@link InternalClient#slot(TxnResult)}. */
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

  /**
   * The result of one step.
   *
   * @param entries the entries that the step read or, if requested, the previous values of the keys
   *     that it changed
   * @param deleted the number of keys that the step deleted
   * @param isComplete false only if the node that applied the transaction failed to send the
   *     entries, and they were compacted before the client could read them elsewhere; the
   *     transaction was still applied
   */
  public record StepResult(List<KeyValue> entries, int deleted, boolean isComplete) {
    public StepResult {
      entries = List.copyOf(entries);
    }

    /** Returns the first entry; convenient for a step that reads a single key. */
    public Optional<KeyValue> entry() {
      return entries.stream().findFirst();
    }
  }
}
