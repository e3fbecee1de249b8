package synod.store.mvcc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Result;
import synod.model.internal.Transaction;

/**
 * Determines which branches a transaction takes by evaluating its comparisons against one state of
 * the store, in the steps of the key space's {@link StepBudget}. May block on disk I/O.
 */
public final class TransactionPath {
  private final MvccView keys;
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

  /** The steps that remain in the selected branches, innermost branch first. */
  private final Deque<Iterator<Transaction.Step>> branches = new ArrayDeque<>(2);

  /** The transaction whose comparisons are being evaluated; null if there is none. */
  private @Nullable Transaction comparing;

  /** The number of its comparisons that are known to hold. */
  private int held;

  /** The last key for which the current comparison is known to hold; null if there is none. */
  private byte @Nullable [] heldUpTo;

  private enum Verdict {
    HOLDS,
    FAILS,
    UNFINISHED;

    static Verdict of(boolean holds) {
      return holds ? HOLDS : FAILS;
    }
  }

  public TransactionPath(
      Transaction transaction, MvccView keys, LongPredicate isLeaseOpen, ScanBudget budget) {
    this.budget = budget;
    this.keys = keys;
    this.isLeaseOpen = isLeaseOpen;
    comparing = transaction;
  }

  /** Evaluates the remaining comparisons, which must not need another step. */
  void finish() {
    if (!advance()) {
      throw new IllegalStateException("the comparisons need another step");
    }
  }

  /** Whether the comparisons have exceeded their budget. Final after {@link #finish}. */
  boolean isTooExpensive() {
    return isTooExpensive;
  }

  /** Returns the steps of the selected branches, with nested transactions flattened. */
  List<Transaction.Step> steps() {
    return steps;
  }

  /** Returns the result of a read-only transaction. */
  public Result readOnlyResult() {
    finish();
    return isTooExpensive
        ? new Result.TooExpensive()
        : unreadable(keys::isCurrentOrUncompacted)
            .orElseGet(() -> result(keys.revision(), 0, List.of()));
  }

  Result result(long revision, int changes, List<Integer> deleted) {
    return new Result.Transacted(revision, changes, succeeded, deleted);
  }

  /**
   * Returns the error result of a transaction in the log for the first step that reads a compacted
   * or future revision; empty if there is no such step. In feature level 1, this includes the
   * current revision once it is compacted. Replicas would diverge if a release changed that.
   */
  Optional<Result> unreadable() {
    return unreadable(at -> keys.isCurrentOrUncompacted(at) && at != keys.compactedThrough());
  }

  private Optional<Result> unreadable(LongPredicate isReadable) {
    for (Transaction.Step step : steps) {
      if (step instanceof Transaction.Read read
          && read.revision() != 0
          && !isReadable.test(read.revision())) {
        return Optional.of(new Result.Unreadable(read.revision(), keys.revision()));
      }
    }
    return Optional.empty();
  }

  /** Selects the branches. Returns false if that needs another step. */
  public boolean advance() {
    while (comparing != null || !branches.isEmpty()) {
      if (comparing != null) {
        Verdict verdict = compareAll(comparing.comparisons());
        if (verdict == Verdict.UNFINISHED) {
          return false;
        }
        succeeded.add(verdict == Verdict.HOLDS);
        branches.push(
            (verdict == Verdict.HOLDS ? comparing.success() : comparing.failure()).iterator());
        comparing = null;
        held = 0;
      } else if (branches.element().hasNext()) {
        take(branches.element().next());
      } else {
        branches.pop();
      }
    }
    return true;
  }

  private void take(Transaction.Step step) {
    if (step instanceof Transaction.NestedTransaction nested) {
      comparing = nested.transaction();
    } else {
      steps.add(step);
    }
  }

  private Verdict compareAll(List<Transaction.Comparison> comparisons) {
    for (; held < comparisons.size(); held++) {
      if (keys.stepBudget().isStepOver()) {
        return Verdict.UNFINISHED;
      }
      Verdict verdict = isTooExpensive ? Verdict.FAILS : evaluate(comparisons.get(held));
      if (verdict != Verdict.HOLDS) {
        return verdict;
      }
    }
    return Verdict.HOLDS;
  }

  private Verdict evaluate(Transaction.Comparison comparison) {
    KeyMetadataBounds all = comparison.range().isOneKey() ? null : keys.bounds(comparison.range());
    if (all == null || all.isEmpty()) {
      return evaluateEach(comparison);
    }
    return switch (comparison.target()) {
      case VERSION -> evaluateBetween(all.minVersion(), all.maxVersion(), comparison);
      case CREATE_REVISION -> evaluateBetween(all.minCreated(), all.maxCreated(), comparison);
      case MOD_REVISION -> evaluateBetween(all.minModified(), all.maxModified(), comparison);
      case LEASE, VALUE -> evaluateEach(comparison);
    };
  }

  /**
   * The minimum and maximum determine the result of a comparison, unless it is a "not equal"
   * comparison whose operand lies strictly between them.
   */
  private Verdict evaluateBetween(long min, long max, Transaction.Comparison comparison) {
    Transaction.Relation relation = comparison.relation();
    long number = comparison.number();
    return relation == Transaction.Relation.NOT_EQUAL && min < number && number < max
        ? evaluateEach(comparison)
        : Verdict.of(
            relation.holds(Long.compare(min, number)) && relation.holds(Long.compare(max, number)));
  }

  private Verdict evaluateEach(Transaction.Comparison comparison) {
    boolean[] holds = {true};
    Predicate<KeyVersion> visitor =
        version -> {
          heldUpTo = version.key();
          long cost = cost(version, comparison);
          keys.stepBudget().spend(cost);
          isTooExpensive |= !budget.spend(cost);
          holds[0] = !isTooExpensive && comparison.relation().holds(compare(version, comparison));
          return holds[0] && !keys.stepBudget().isStepOver();
        };
    boolean isAtEnd;
    if (heldUpTo == null) {
      budget.beginComparison(comparison.value().length);
      isAtEnd = keys.visit(comparison.range(), visitor);
    } else {
      isAtEnd = keys.visitAfter(heldUpTo, comparison.range(), visitor);
    }
    if (holds[0] && !isAtEnd) {
      return Verdict.UNFINISHED;
    }
    boolean isEmpty = heldUpTo == null;
    heldUpTo = null;
    // For a missing key, the numeric fields are 0 and comparisons of the value fail.
    return Verdict.of(
        isEmpty
            ? comparison.target() != Transaction.CompareTarget.VALUE
                && comparison.relation().holds(Long.compare(0, comparison.number()))
            : holds[0]);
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
