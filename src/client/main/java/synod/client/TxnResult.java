package synod.client;

import java.util.List;
import java.util.Optional;
import synod.model.KeyValue;

/**
 * The result of a {@link Txn}.
 *
 * @param succeeded whether all conditions held
 * @param revision the revision that the transaction created, or the store's revision if it changed
 *     nothing
 * @param steps the results of the executed steps, in order
 * @param slot the log slot of the transaction, or of the retry that was answered
 */
public record TxnResult(boolean succeeded, long revision, List<StepResult> steps, long slot) {
  public TxnResult {
    steps = List.copyOf(steps);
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
