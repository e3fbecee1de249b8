package synod.store.mvcc;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.model.internal.Result;
import synod.model.internal.Transaction;

/**
 * Executes a transaction. The comparisons are evaluated first, and then all steps of the selected
 * branches are validated. Only then are the steps applied, so no step can fail.
 */
public final class RunningTransaction {
  private final MvccWriter keys;
  private final LeaseCheck leaseCheck;

  /** Decides whether the sender may move a key from one lease to another (0 for none). */
  public interface LeaseCheck {
    /** Returns the error result; empty if the key may move to the new lease. */
    Optional<Result> refusal(long from, long to);
  }

  public RunningTransaction(MvccWriter keys, LeaseCheck leaseCheck) {
    this.keys = keys;
    this.leaseCheck = leaseCheck;
  }

  /** Applies a transaction, given the branches that it takes in the current state. */
  public Result apply(TransactionPath path) {
    path.finish();
    if (path.isTooExpensive()) {
      return new Result.TooExpensive();
    }
    for (Transaction.Step step : path.steps()) {
      Optional<Result> refusal =
          step instanceof Transaction.Put put ? refusal(put) : Optional.empty();
      if (refusal.isPresent()) {
        return refusal.get();
      }
    }
    return path.unreadable().orElseGet(() -> takeSteps(path));
  }

  private Optional<Result> refusal(Transaction.Put put) {
    if (!put.keepsValue() && put.lease() == 0) {
      return Optional.empty();
    }
    KeyVersion current = keys.get(put.key());
    if (current == null && (put.keepsValue() || put.keepsLease())) {
      return Optional.of(new Result.NotFound());
    }
    return leaseCheck.refusal(current == null ? 0 : current.lease(), lease(put));
  }

  private long lease(Transaction.Put put) {
    return put.keepsLease() ? requireNonNull(keys.get(put.key())).lease() : put.lease();
  }

  private Result takeSteps(TransactionPath path) {
    List<Integer> deleted = new ArrayList<>();
    for (Transaction.Step step : path.steps()) {
      switch (step) {
        case Transaction.Put put ->
            keys.put(put.key(), put.keepsValue() ? null : put.value(), lease(put));
        case Transaction.Delete delete -> deleted.add(keys.delete(delete.range()));
        case Transaction.Read _, Transaction.NestedTransaction _ -> {}
      }
    }
    int changes = keys.endRevision();
    return path.result(keys.revision(), changes, deleted);
  }
}
