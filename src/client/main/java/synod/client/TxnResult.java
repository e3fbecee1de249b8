package synod.client;

import java.util.List;
import java.util.Optional;
import synod.model.KeyValue;

/**
 * The result of a {@link Txn}.
 *
 * @param succeeded whether all conditions held
 * @param revision the one that the transaction made; the store's if it changed nothing
 * @param steps the result of each step that took place, in their order
 * @param slot the log slot of the transaction, or of the retry that was answered
 */
public record TxnResult(boolean succeeded, long revision, List<StepResult> steps, long slot) {
  public TxnResult {
    steps = List.copyOf(steps);
  }

  /**
   * @param entries the keys that the step read, or found before it changed them if that was asked
   *     for
   * @param deleted the number of keys that it deleted
   * @param isComplete false if the entries can't be read any more; the transaction is applied all
   *     the same
   */
  public record StepResult(List<KeyValue> entries, int deleted, boolean isComplete) {
    public StepResult {
      entries = List.copyOf(entries);
    }

    /** The first entry, for a step that reads one key. */
    public Optional<KeyValue> entry() {
      return entries.stream().findFirst();
    }
  }
}
