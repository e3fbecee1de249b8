package synod.model.internal;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.model.KeyRange;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Delete;
import synod.model.internal.Transaction.NestedTransaction;
import synod.model.internal.Transaction.Put;
import synod.model.internal.Transaction.Read;
import synod.model.internal.Transaction.Step;

/** Determines what a {@link Transaction} may do, and what it read once it has been applied. */
public final class TransactionAnalysis {
  private TransactionAnalysis() {}

  /** The total size of all keys and values in bytes. */
  static int payloadBytes(Transaction transaction) {
    int bytes = 0;
    for (Comparison comparison : transaction.comparisons()) {
      bytes += size(comparison.range()) + comparison.value().length;
    }
    return bytes + payloadBytes(transaction.success()) + payloadBytes(transaction.failure());
  }

  private static int payloadBytes(List<Step> steps) {
    int bytes = 0;
    for (Step step : steps) {
      switch (step) {
        case Put put -> bytes += put.key().length + put.value().length;
        case Delete delete -> bytes += size(delete.range());
        case Read read -> bytes += size(read.selection().range());
        case NestedTransaction nested -> bytes += payloadBytes(nested.transaction());
      }
    }
    return bytes;
  }

  private static int size(KeyRange range) {
    return range.key().length + range.end().length;
  }

  /** The keys that any branch puts. */
  static List<byte[]> keysToPut(Transaction transaction) {
    List<byte[]> keys = new ArrayList<>();
    for (List<Step> branch : List.of(transaction.success(), transaction.failure())) {
      for (Step step : branch) {
        switch (step) {
          case NestedTransaction nested -> keys.addAll(keysToPut(nested.transaction()));
          case Put put -> keys.add(put.key());
          case Delete _, Read _ -> {}
        }
      }
    }
    return keys;
  }

  /** Whether any branch puts a key. */
  public static boolean mayPut(Transaction transaction) {
    return mayTake(transaction, Put.class::isInstance);
  }

  /** Whether no branch puts or deletes a key. */
  public static boolean isReadOnly(Transaction transaction) {
    return !mayTake(transaction, step -> !(step instanceof Read));
  }

  /** Whether the transaction only compares and reads single keys, without nesting. */
  public static boolean readsSingleKeys(Transaction transaction) {
    return transaction.comparisons().stream().allMatch(each -> each.range().isOneKey())
        && Stream.concat(transaction.success().stream(), transaction.failure().stream())
            .allMatch(step -> step instanceof Read read && read.selection().range().isOneKey());
  }

  /** Whether the response to any branch contains keys; see {@link #reads}. */
  public static boolean mayRead(Transaction transaction) {
    return mayTake(
        transaction,
        step ->
            step instanceof Read
                || (step instanceof Put put && put.wantPrevious())
                || (step instanceof Delete delete && delete.wantPrevious()));
  }

  /** Whether any path through the transaction changes a key twice, which makes it invalid. */
  public static boolean changesKeyTwice(Transaction transaction) {
    return TransactionCheck.changesKeyTwice(transaction);
  }

  private static boolean mayTake(Transaction transaction, Predicate<Step> kind) {
    return Stream.concat(transaction.success().stream(), transaction.failure().stream())
        .anyMatch(
            step ->
                step instanceof NestedTransaction nested
                    ? mayTake(nested.transaction(), kind)
                    : kind.test(step));
  }

  /**
   * Returns the queries for the data that the steps read, in step order: the {@link Read} steps,
   * and the previous versions requested by puts and deletes. The queries can be answered until the
   * revision is compacted, so the data does not have to be stored for retries.
   *
   * @param outcome the result of the transaction
   */
  public static List<Query.Range> reads(Transaction transaction, Result.Transacted outcome) {
    List<Query.Range> queries = new ArrayList<>();
    new Reads(outcome, queries).add(transaction);
    return queries;
  }

  /**
   * Whether a result matches the structure of the transaction. It may not match if a client reuses
   * a sequence number, because the client then receives the result of its earlier command.
   */
  public static boolean mayHave(Transaction transaction, Result.Transacted outcome) {
    Reads path = new Reads(outcome, new ArrayList<>());
    try {
      path.add(transaction);
    } catch (NoSuchElementException tooShort) {
      return false;
    }
    return !path.succeeded.hasNext()
        && !path.deleted.hasNext()
        && path.changes == outcome.changes();
  }

  /** Follows the branches that a transaction took, and counts its changes. */
  private static final class Reads {
    private final Result.Transacted outcome;
    private final List<Query.Range> queries;
    private final Iterator<Boolean> succeeded;
    private final Iterator<Integer> deleted;
    private int changes;

    Reads(Result.Transacted outcome, List<Query.Range> queries) {
      this.outcome = outcome;
      this.queries = queries;
      this.succeeded = outcome.succeeded().iterator();
      this.deleted = outcome.deleted().iterator();
    }

    void add(Transaction transaction) {
      for (Step step : succeeded.next() ? transaction.success() : transaction.failure()) {
        switch (step) {
          case Put put -> {
            addPrevious(KeyRange.of(put.key()), put.wantPrevious());
            changes++;
          }
          case Delete delete -> {
            addPrevious(delete.range(), delete.wantPrevious());
            changes += deleted.next();
          }
          case Read read ->
              queries.add(
                  read.revision() == 0
                      ? now(read.selection())
                      : new Query.Range(read.selection(), read.revision()));
          case NestedTransaction nested -> add(nested.transaction());
        }
      }
    }

    private void addPrevious(KeyRange range, boolean isWanted) {
      if (isWanted) {
        queries.add(now(Selection.all(range)));
      }
    }

    private Query.Range now(Selection selection) {
      return outcome.changes() == changes
          ? new Query.Range(selection, outcome.revision())
          : new Query.Range(selection, outcome.revision(), changes);
    }
  }
}
