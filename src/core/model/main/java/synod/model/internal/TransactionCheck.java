package synod.model.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.Transaction.Step;

/**
 * Validates a transaction independently of the store's contents. The state machine relies on one of
 * the rules: no path through a transaction puts a key twice, or both puts and deletes it, so a key
 * changes at most once per revision. Deletes may overlap. The check takes O(n log² n) comparisons
 * for n steps, however deeply they are nested.
 */
final class TransactionCheck {
  private TransactionCheck() {}

  /** Describes why a transaction is invalid; empty if it is valid. */
  static Optional<String> check(Transaction transaction) {
    return checkSteps(transaction, 0)
        .or(
            () ->
                changesKeyTwice(transaction)
                    ? Optional.of("the transaction changes a key twice")
                    : Optional.empty());
  }

  static boolean changesKeyTwice(Transaction transaction) {
    return Touched.by(transaction.success()) == null || Touched.by(transaction.failure()) == null;
  }

  private static Optional<String> checkSteps(Transaction transaction, int depth) {
    if (depth > KvLimits.MAX_NESTING) {
      return Optional.of("transactions are nested more than " + KvLimits.MAX_NESTING + " deep");
    }
    for (Transaction.Comparison comparison : transaction.comparisons()) {
      Optional<String> problem = KvLimits.checkKey(comparison.range().key());
      if (problem.isPresent()) {
        return problem;
      }
    }
    for (List<Step> branch : List.of(transaction.success(), transaction.failure())) {
      for (Step step : branch) {
        Optional<String> problem = check(step, depth);
        if (problem.isPresent()) {
          return problem;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> check(Step step, int depth) {
    return switch (step) {
      case Transaction.Put put ->
          KvLimits.checkKey(put.key())
              .or(
                  () ->
                      KvLimits.outside(
                          "the lease", put.lease(), Transaction.Put.KEEP_LEASE, Long.MAX_VALUE));
      case Transaction.Delete delete -> KvLimits.checkKey(delete.range().key());
      case Transaction.Read read ->
          KvLimits.checkSelection(read.selection())
              .or(() -> KvLimits.outside("the revision", read.revision(), 0, Long.MAX_VALUE));
      case Transaction.NestedTransaction nested -> checkSteps(nested.transaction(), depth + 1);
    };
  }

  /** The keys that the steps of one branch may change. */
  private static final class Touched {
    private final NavigableSet<byte[]> puts = new TreeSet<>(Arrays::compareUnsigned);

    /**
     * The deleted ranges, by first key. Invariant: no range is empty or contained in another, so
     * sorting by first key also sorts the ranges by their ends.
     */
    private final NavigableMap<byte[], KeyRange> deletes = new TreeMap<>(Arrays::compareUnsigned);

    /** Returns the keys that the steps of a branch may change; null if they change a key twice. */
    static @Nullable Touched by(List<Step> steps) {
      Touched all = new Touched();
      for (Step step : steps) {
        switch (step) {
          case Transaction.Put put -> {
            if (all.isDeleted(put.key()) || !all.puts.add(put.key())) {
              return null;
            }
          }
          case Transaction.Delete delete -> {
            if (all.hasPutIn(delete.range())) {
              return null;
            }
            all.addDelete(delete.range());
          }
          case Transaction.NestedTransaction nested -> {
            Touched success = by(nested.transaction().success());
            Touched failure = by(nested.transaction().failure());
            if (success == null || failure == null) {
              return null;
            }
            // The two branches may change the same keys, because only one branch is executed.
            Touched either = success.union(failure);
            if (all.size() < either.size()
                ? either.conflictsWith(all)
                : all.conflictsWith(either)) {
              return null;
            }
            all = all.union(either);
          }
          case Transaction.Read _ -> {}
        }
      }
      return all;
    }

    private int size() {
      return puts.size() + deletes.size();
    }

    /** Adds the smaller set to the larger one, so that deep nesting does not copy keys often. */
    private Touched union(Touched other) {
      if (size() < other.size()) {
        return other.union(this);
      }
      puts.addAll(other.puts);
      other.deletes.values().forEach(this::addDelete);
      return this;
    }

    private boolean conflictsWith(Touched other) {
      return other.puts.stream().anyMatch(key -> puts.contains(key) || isDeleted(key))
          || other.deletes.values().stream().anyMatch(this::hasPutIn);
    }

    private boolean isDeleted(byte[] key) {
      Map.Entry<byte[], KeyRange> before = deletes.floorEntry(key);
      return before != null && before.getValue().contains(key);
    }

    private boolean hasPutIn(KeyRange range) {
      byte[] first = puts.ceiling(range.key());
      return first != null && range.contains(first);
    }

    private void addDelete(KeyRange range) {
      Map.Entry<byte[], KeyRange> before = deletes.floorEntry(range.key());
      if (range.isEmpty() || (before != null && endsWithin(range, before.getValue()))) {
        return;
      }
      Map.Entry<byte[], KeyRange> next = deletes.ceilingEntry(range.key());
      while (next != null && endsWithin(next.getValue(), range)) {
        deletes.remove(next.getKey());
        next = deletes.ceilingEntry(range.key());
      }
      deletes.put(range.key(), range);
    }

    /**
     * Whether {@code outer}, which begins no later than {@code inner}, contains all its keys. The
     * time depends only on the shorter range, because a long one may meet every other step.
     */
    private static boolean endsWithin(KeyRange inner, KeyRange outer) {
      if (inner.isOneKey()) {
        return outer.contains(inner.key());
      } else if (outer.isOneKey()) {
        // A range that has only this key counts as larger, and so replaces the single key.
        return false;
      }
      return outer.isOpen()
          || (!inner.isOpen() && Arrays.compareUnsigned(inner.end(), outer.end()) <= 0);
    }
  }
}
