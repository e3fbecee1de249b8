package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Result;
import synod.model.internal.Transaction;

/**
 * Determines which branches a transaction takes by evaluating its comparisons against one state of
 * the store. May block on disk I/O.
 */
public final class TransactionPath {
  private final KeySpace keys;
  private final LongPredicate isLeaseOpen;
  private final ScanBudget budget;

  /**
   * Whether the {@link ScanBudget} was exhausted, in which case the selected branches are not
   * valid.
   */
  private boolean isTooExpensive;

  /**
   * Whether the comparisons held, for the outermost transaction and then for each nested
   * transaction that was reached.
   */
  private final List<Boolean> succeeded = new ArrayList<>();

  private final List<Transaction.Step> steps = new ArrayList<>();

  public TransactionPath(
      Transaction transaction, KeySpace keys, LongPredicate isLeaseOpen, ScanBudget budget) {
    this.budget = budget;
    this.keys = keys;
    this.isLeaseOpen = isLeaseOpen;
    choose(transaction);
  }

  boolean isTooExpensive() {
    return isTooExpensive;
  }

  /** Returns the steps of the selected branches, with nested transactions flattened. */
  List<Transaction.Step> steps() {
    return steps;
  }

  /** Returns the result of a read-only transaction. */
  public Result readOnlyResult() {
    Result refusal = isTooExpensive ? new Result.TooExpensive() : unreadable();
    return refusal != null ? refusal : result(keys.revision(), 0, List.of());
  }

  Result result(long revision, int changes, List<Integer> deleted) {
    return new Result.Transacted(revision, changes, succeeded, deleted);
  }

  /**
   * Returns the error result for the first step that reads a compacted or future revision; null if
   * there is no such step.
   */
  @Nullable Result unreadable() {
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
      holds = holds && !isTooExpensive && holds(comparison);
    }
    succeeded.add(holds);
    for (Transaction.Step step : holds ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.NestedTransaction nested) {
        choose(nested.transaction());
      } else {
        steps.add(step);
      }
    }
  }

  private boolean holds(Transaction.Comparison comparison) {
    Extremes all = comparison.range().isOneKey() ? null : keys.extremes(comparison.range());
    if (all == null || all.isEmpty()) {
      return holdsForEach(comparison);
    }
    return switch (comparison.target()) {
      case VERSION -> holdsBetween(all.minVersion(), all.maxVersion(), comparison);
      case CREATE_REVISION -> holdsBetween(all.minCreated(), all.maxCreated(), comparison);
      case MOD_REVISION -> holdsBetween(all.minModified(), all.maxModified(), comparison);
      case LEASE, VALUE -> holdsForEach(comparison);
    };
  }

  /**
   * The minimum and maximum determine the result of a comparison, unless it is a "not equal"
   * comparison whose operand lies strictly between them.
   */
  private boolean holdsBetween(long min, long max, Transaction.Comparison comparison) {
    Transaction.Relation relation = comparison.relation();
    long number = comparison.number();
    return relation == Transaction.Relation.NOT_EQUAL && min < number && number < max
        ? holdsForEach(comparison)
        : relation.holds(Long.compare(min, number)) && relation.holds(Long.compare(max, number));
  }

  private boolean holdsForEach(Transaction.Comparison comparison) {
    budget.beginComparison(comparison.value().length);
    boolean[] isEmpty = {true};
    boolean holdsForAll =
        keys.visit(
            comparison.range(),
            version -> {
              isEmpty[0] = false;
              isTooExpensive |= !budget.spend(cost(version, comparison));
              return !isTooExpensive && comparison.relation().holds(compare(version, comparison));
            });
    // For a missing key, the numeric fields are 0 and comparisons of the value fail.
    return isEmpty[0]
        ? comparison.target() != Transaction.CompareTarget.VALUE
            && comparison.relation().holds(Long.compare(0, comparison.number()))
        : holdsForAll;
  }

  private static long cost(KeyVersion version, Transaction.Comparison comparison) {
    if (comparison.target() == Transaction.CompareTarget.LEASE && version.lease() != 0) {
      return ScanBudget.ofValue(0); // A read view loads the lease from disk.
    }
    return readsValue(version, comparison) ? ScanBudget.ofValue(version.valueBytes()) : 1;
  }

  private int compare(KeyVersion version, Transaction.Comparison comparison) {
    long number = comparison.number();
    return switch (comparison.target()) {
      case VERSION -> Long.compare(version.version(), number);
      case CREATE_REVISION -> Long.compare(version.createRevision(), number);
      case MOD_REVISION -> Long.compare(version.modRevision(), number);
      case LEASE -> Long.compare(openLease(version), number);
      case VALUE ->
          readsValue(version, comparison)
              ? Arrays.compareUnsigned(keys.value(version), comparison.value())
              : 1;
    };
  }

  private long openLease(KeyVersion version) {
    return version.lease() != 0 && isLeaseOpen.test(version.lease()) ? version.lease() : 0;
  }

  /** Values of different lengths are unequal, which is known without reading from the disk. */
  private static boolean readsValue(KeyVersion version, Transaction.Comparison comparison) {
    boolean needsOrder =
        comparison.relation() != Transaction.Relation.EQUAL
            && comparison.relation() != Transaction.Relation.NOT_EQUAL;
    return comparison.target() == Transaction.CompareTarget.VALUE
        && (needsOrder || version.valueBytes() == comparison.value().length);
  }
}
