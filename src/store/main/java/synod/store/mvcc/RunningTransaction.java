package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import synod.model.Result;
import synod.model.Transaction;
import synod.store.expiry.Leases;

/**
 * A transaction while it is applied. The comparisons are evaluated first, then all steps of the
 * chosen branches are checked, and only then are the steps taken, none of which can fail.
 */
public final class RunningTransaction {
  private final Keys keys;
  private final History history;
  private final Leases leases;
  private final LeaseCheck leaseCheck;

  /** Whether the comparisons held, for each transaction that was reached, the outer one first. */
  private final List<Boolean> succeeded = new ArrayList<>();

  /** The steps to take, without nested transactions. */
  private final List<Transaction.Step> steps = new ArrayList<>();

  /** Decides whether the sender may move a key from one lease to another (0 for none). */
  public interface LeaseCheck {
    /** Returns the refusal; null if the key may move. */
    Result refusal(long from, long to);
  }

  public RunningTransaction(Keys keys, History history, Leases leases, LeaseCheck leaseCheck) {
    this.keys = keys;
    this.history = history;
    this.leases = leases;
    this.leaseCheck = leaseCheck;
  }

  /** Applies a transaction. An instance applies only one. */
  public Result apply(Transaction transaction) {
    choose(transaction);
    for (Transaction.Step step : steps) {
      Result refusal = step instanceof Transaction.Put put ? refusal(put) : null;
      if (refusal != null) {
        return refusal;
      }
    }
    long oldest = Math.max(history.compacted(), 1);
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Read read
          && read.revision() != 0
          && (read.revision() < oldest || read.revision() > keys.revision())) {
        return new Result.Unreadable(oldest, keys.revision());
      }
    }
    return takeSteps();
  }

  private Result refusal(Transaction.Put put) {
    if (put.value() != null && put.lease() == 0) {
      return null;
    }
    KeyVersion present = keys.get(put.key());
    if (present == null && (put.value() == null || put.keepsLease())) {
      return new Result.NotFound();
    }
    return leaseCheck.refusal(present == null ? 0 : present.lease(), lease(put));
  }

  private long lease(Transaction.Put put) {
    return put.keepsLease() ? keys.get(put.key()).lease() : put.lease();
  }

  private void choose(Transaction transaction) {
    boolean holds = true;
    for (Transaction.Comparison comparison : transaction.comparisons()) {
      holds = holds && holds(comparison);
    }
    succeeded.add(holds);
    for (Transaction.Step step : holds ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.Nested nested) {
        choose(nested.transaction());
      } else {
        steps.add(step);
      }
    }
  }

  private boolean holds(Transaction.Comparison comparison) {
    boolean[] isEmpty = {true};
    boolean holdsForAll =
        keys.visit(
            comparison.range(),
            version -> {
              isEmpty[0] = false;
              return comparison.relation().holds(compare(version, comparison));
            });
    // For a missing key, the numeric fields are 0 and comparisons of the value fail.
    return isEmpty[0]
        ? comparison.target() != Transaction.Target.VALUE
            && comparison.relation().holds(Long.compare(0, comparison.number()))
        : holdsForAll;
  }

  private int compare(KeyVersion version, Transaction.Comparison comparison) {
    long number = comparison.number();
    return switch (comparison.target()) {
      case VERSION -> Long.compare(version.version(), number);
      case CREATE_REVISION -> Long.compare(version.createRevision(), number);
      case MOD_REVISION -> Long.compare(version.modRevision(), number);
      case LEASE -> Long.compare(leases.isOpen(version.lease()) ? version.lease() : 0, number);
      case VALUE -> compareValue(version, comparison);
    };
  }

  /** Values of different lengths are unequal, which is known without reading from the disk. */
  private int compareValue(KeyVersion version, Transaction.Comparison comparison) {
    boolean needsOrder =
        comparison.relation() != Transaction.Relation.EQUAL
            && comparison.relation() != Transaction.Relation.NOT_EQUAL;
    return needsOrder || version.valueBytes() == comparison.value().length
        ? Arrays.compareUnsigned(keys.value(version), comparison.value())
        : 1;
  }

  private Result takeSteps() {
    List<Integer> deleted = new ArrayList<>();
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Put put) {
        keys.put(put.key(), put.value(), lease(put));
      } else if (step instanceof Transaction.Delete delete) {
        deleted.add(keys.delete(delete.range()));
      }
    }
    int changes = keys.endRevision();
    return new Result.Transacted(keys.revision(), changes, succeeded, deleted);
  }
}
