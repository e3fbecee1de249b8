package synod.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A list of steps that are applied atomically in one revision, as in etcd. Comparisons decide which
 * of two branches is taken. Key and value arrays are shared and must not be modified.
 *
 * <p>All comparisons, including those of nested transactions, are evaluated before any step. The
 * steps are then applied in order, and each sees the changes of earlier steps.
 *
 * @param success the steps to apply if all comparisons hold
 * @param failure the steps to apply otherwise
 */
public record Transaction(List<Comparison> comparisons, List<Step> success, List<Step> failure) {
  public Transaction {
    comparisons = List.copyOf(comparisons);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** The field of a key that is compared. The ordinals are part of the binary format. */
  public enum Target {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    /**
     * The key's lease, or 0 for none. An expired lease counts as none, even if its keys still
     * exist.
     */
    LEASE
  }

  /** The comparison operator. The ordinals are part of the binary format. */
  public enum Relation {
    EQUAL,
    GREATER,
    LESS,
    NOT_EQUAL;

    public boolean holds(int order) {
      return switch (this) {
        case EQUAL -> order == 0;
        case GREATER -> order > 0;
        case LESS -> order < 0;
        case NOT_EQUAL -> order != 0;
      };
    }
  }

  /**
   * A comparison that must hold for every key in its range. For a missing key or an empty range,
   * numeric fields are 0 and value comparisons fail.
   *
   * @param number the operand, unless the target is the value
   * @param value the operand if the target is the value; otherwise empty
   */
  public record Comparison(
      KeyRange range, Target target, Relation relation, long number, byte[] value) {
    public Comparison {
      Objects.requireNonNull(range, "range");
      Objects.requireNonNull(target, "target");
      Objects.requireNonNull(relation, "relation");
      Objects.requireNonNull(value, "value");
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Comparison that
          && range.equals(that.range)
          && target == that.target
          && relation == that.relation
          && number == that.number
          && Arrays.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Objects.hash(range, target, relation, number, Arrays.hashCode(value));
    }
  }

  /** One operation in a transaction. */
  public sealed interface Step {}

  /**
   * Sets a key's value and lease. The current value or lease can be kept only if the key exists
   * before the transaction.
   *
   * @param value null to keep the current value
   * @param lease 0 for none, or {@link #PRESENT_LEASE} to keep the current lease
   */
  public record Put(byte[] key, byte @Nullable [] value, long lease, boolean wantPrevious)
      implements Step {
    public static final long PRESENT_LEASE = -1;

    public Put {
      Objects.requireNonNull(key, "key");
    }

    /** Creates a put that leaves the key without a lease. */
    public Put(byte[] key, byte @Nullable [] value, boolean wantPrevious) {
      this(key, value, 0, wantPrevious);
    }

    public boolean keepsLease() {
      return lease == PRESENT_LEASE;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Put that
          && Arrays.equals(key, that.key)
          && Arrays.equals(value, that.value)
          && lease == that.lease
          && wantPrevious == that.wantPrevious;
    }

    @Override
    public int hashCode() {
      return Objects.hash(Arrays.hashCode(key), Arrays.hashCode(value), lease, wantPrevious);
    }
  }

  /** Deletes all keys in a range. */
  public record Delete(KeyRange range, boolean wantPrevious) implements Step {
    public Delete {
      Objects.requireNonNull(range, "range");
    }
  }

  /**
   * Reads a range.
   *
   * @param revision the revision to read, or 0 for the state at this step. Like the start revision
   *     of a watch, a nonzero revision must be above the compacted revision
   */
  public record Read(Selection selection, long revision) implements Step {
    public Read {
      Objects.requireNonNull(selection, "selection");
    }
  }

  /** A nested transaction. */
  public record Nested(Transaction transaction) implements Step {
    public Nested {
      Objects.requireNonNull(transaction, "transaction");
    }
  }

  /** The number of comparisons and steps, including nested ones. */
  public int size() {
    int size = comparisons.size() + success.size() + failure.size();
    for (List<Step> steps : List.of(success, failure)) {
      for (Step step : steps) {
        size += step instanceof Nested nested ? nested.transaction().size() : 0;
      }
    }
    return size;
  }

  /** The total size of all keys and values in bytes. */
  int payloadBytes() {
    int bytes = 0;
    for (Comparison comparison : comparisons) {
      bytes += size(comparison.range()) + comparison.value().length;
    }
    return bytes + payloadBytes(success) + payloadBytes(failure);
  }

  private static int payloadBytes(List<Step> steps) {
    int bytes = 0;
    for (Step step : steps) {
      if (step instanceof Put put) {
        bytes += put.key().length + (put.value() == null ? 0 : put.value().length);
      } else if (step instanceof Delete delete) {
        bytes += size(delete.range());
      } else if (step instanceof Read read) {
        bytes += size(read.selection().range());
      } else if (step instanceof Nested nested) {
        bytes += nested.transaction().payloadBytes();
      }
    }
    return bytes;
  }

  private static int size(KeyRange range) {
    return range.key().length + range.end().length;
  }

  /** Whether any branch puts a key. */
  public boolean mayPut() {
    return mayTake(Put.class::isInstance);
  }

  /** Whether the response to any branch contains keys; see {@link #reads}. */
  public boolean mayRead() {
    return mayTake(
        step ->
            step instanceof Read
                || (step instanceof Put put && put.wantPrevious())
                || (step instanceof Delete delete && delete.wantPrevious()));
  }

  /** Whether any path through the transaction changes a key twice, which makes it invalid. */
  public boolean changesKeyTwice() {
    return TransactionCheck.changesKeyTwice(this);
  }

  private boolean mayTake(Predicate<Step> kind) {
    return Stream.concat(success.stream(), failure.stream())
        .anyMatch(
            step ->
                step instanceof Nested nested
                    ? nested.transaction().mayTake(kind)
                    : kind.test(step));
  }

  /**
   * Returns the queries for the data that the steps read, in step order: the {@link Read} steps,
   * and the previous versions requested by puts and deletes. The queries can be answered until the
   * revision is compacted, so the data does not have to be stored for retries.
   *
   * @param outcome the result of this transaction
   */
  public List<Query.Range> reads(Result.Transacted outcome) {
    List<Query.Range> queries = new ArrayList<>();
    new Reads(outcome, queries).add(this);
    return queries;
  }

  /**
   * Whether a result matches the structure of this transaction. It may not match if a client reuses
   * a sequence number, because the client then receives the result of its earlier command.
   */
  public boolean mayHave(Result.Transacted outcome) {
    Reads path = new Reads(outcome, new ArrayList<>());
    try {
      path.add(this);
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
        if (step instanceof Put put) {
          addPrevious(KeyRange.of(put.key()), put.wantPrevious());
          changes++;
        } else if (step instanceof Delete delete) {
          addPrevious(delete.range(), delete.wantPrevious());
          changes += deleted.next();
        } else if (step instanceof Read read) {
          queries.add(
              read.revision() == 0
                  ? now(read.selection())
                  : new Query.Range(read.selection(), read.revision()));
        } else if (step instanceof Nested nested) {
          add(nested.transaction());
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
