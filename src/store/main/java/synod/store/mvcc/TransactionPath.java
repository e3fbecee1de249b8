package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import synod.model.Result;
import synod.model.Transaction;

/** The branches that a transaction's comparisons choose in one state. May block on the disk. */
public final class TransactionPath {
  private final KeySpace keys;
  private final LongPredicate isLeaseOpen;

  /** Whether the comparisons held, for each transaction that was reached, the outer one first. */
  private final List<Boolean> succeeded = new ArrayList<>();

  private final List<Transaction.Step> steps = new ArrayList<>();

  public TransactionPath(Transaction transaction, KeySpace keys, LongPredicate isLeaseOpen) {
    this.keys = keys;
    this.isLeaseOpen = isLeaseOpen;
    choose(transaction);
  }

  /** The steps to take, without nested transactions. */
  List<Transaction.Step> steps() {
    return steps;
  }

  /** The result of a transaction that has no puts and deletes. */
  public Result readOnlyResult() {
    Result refusal = unreadable();
    return refusal != null ? refusal : result(keys.revision(), 0, List.of());
  }

  Result result(long revision, int changes, List<Integer> deleted) {
    return new Result.Transacted(revision, changes, succeeded, deleted);
  }

  /** Returns the refusal of the first read of a compacted or future revision; null if none. */
  Result unreadable() {
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Read read
          && read.revision() != 0
          && (read.revision() <= keys.compacted() || read.revision() > keys.revision())) {
        return new Result.Unreadable(read.revision(), keys.revision());
      }
    }
    return null;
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
      case LEASE -> Long.compare(isLeaseOpen.test(version.lease()) ? version.lease() : 0, number);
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
}
