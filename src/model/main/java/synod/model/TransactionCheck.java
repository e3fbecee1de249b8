package synod.model;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import synod.model.Transaction.Step;

/**
 * Validates a transaction independently of the store's contents. The state machine relies on one of
 * the rules: no path through a transaction puts a key twice, or both puts and deletes it, so a key
 * changes at most once per revision. Deletes may overlap.
 */
final class TransactionCheck {
  private TransactionCheck() {}

  /** Describes why a transaction is invalid; empty if it is valid. */
  static Optional<String> check(Transaction transaction) {
    if (transaction.size() > KvLimits.MAX_NESTED_STEPS) {
      return Optional.of(
          "the transaction has too many steps and comparisons, with those that are nested in it; at"
              + " most "
              + KvLimits.MAX_NESTED_STEPS
              + " are allowed");
    }
    return checkSteps(transaction, KvLimits.MAX_TRANSACTION_STEPS)
        .or(
            () ->
                changesKeyTwice(transaction)
                    ? Optional.of("the transaction changes a key twice")
                    : Optional.empty());
  }

  static boolean changesKeyTwice(Transaction transaction) {
    return !Stream.of(transaction.success(), transaction.failure())
        .allMatch(steps -> new Touched().add(steps));
  }

  private static Optional<String> checkSteps(Transaction transaction, int max) {
    int most =
        Math.max(
            transaction.comparisons().size(),
            Math.max(transaction.success().size(), transaction.failure().size()));
    if (most > max) {
      return Optional.of(
          "the transaction has too many steps or comparisons; at most "
              + KvLimits.MAX_TRANSACTION_STEPS
              + " are allowed, with those that they are nested in");
    }
    Stream<Optional<String>> comparisons =
        transaction.comparisons().stream()
            .map(comparison -> KvLimits.checkRange(comparison.range()));
    Stream<Optional<String>> steps =
        Stream.concat(transaction.success().stream(), transaction.failure().stream())
            .map(step -> check(step, max - most));
    return Stream.concat(comparisons, steps).flatMap(Optional::stream).findFirst();
  }

  private static Optional<String> check(Step step, int maxNested) {
    if (step instanceof Transaction.Put put) {
      return KvLimits.checkKey(put.key())
          .or(
              () ->
                  put.value() == null
                      ? Optional.empty()
                      : KvLimits.tooLong("the value", put.value(), KvLimits.MAX_VALUE_BYTES))
          .or(
              () ->
                  KvLimits.outside(
                      "the lease", put.lease(), Transaction.Put.PRESENT_LEASE, Long.MAX_VALUE));
    }
    if (step instanceof Transaction.Delete delete) {
      return KvLimits.checkRange(delete.range());
    }
    if (step instanceof Transaction.Read read) {
      return KvLimits.checkSelection(read.selection())
          .or(() -> KvLimits.outside("the revision", read.revision(), 0, Long.MAX_VALUE));
    }
    return checkSteps(((Transaction.Nested) step).transaction(), maxNested);
  }

  /** The keys that the steps of one branch may change. */
  private static final class Touched {
    private final Set<KeyRange> puts = new HashSet<>();
    private final Set<KeyRange> deletes = new HashSet<>();

    /** Adds steps; returns false if they change a key twice, counting the steps added earlier. */
    boolean add(List<Step> steps) {
      for (Step step : steps) {
        Touched touched = new Touched();
        if (step instanceof Transaction.Put put) {
          touched.puts.add(KeyRange.of(put.key()));
        } else if (step instanceof Transaction.Delete delete) {
          touched.deletes.add(delete.range());
        } else if (step instanceof Transaction.Nested nested) {
          // Only one of the two branches is taken, so they may share keys.
          Touched other = new Touched();
          if (!touched.add(nested.transaction().success())
              || !other.add(nested.transaction().failure())) {
            return false;
          }
          touched.puts.addAll(other.puts);
          touched.deletes.addAll(other.deletes);
        }
        if (touches(touched) || touched.touches(this)) {
          return false;
        }
        puts.addAll(touched.puts);
        deletes.addAll(touched.deletes);
      }
      return true;
    }

    /** Whether any of these changes affects a key that {@code others} puts. */
    private boolean touches(Touched others) {
      return others.puts.stream()
          .anyMatch(
              key ->
                  puts.contains(key)
                      || deletes.stream().anyMatch(range -> range.contains(key.key())));
    }
  }
}
