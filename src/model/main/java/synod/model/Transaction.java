package synod.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Several steps that take place in one revision, or not at all, as in etcd. Which ones do is
 * decided by comparisons. Keys and values are shared bytes: nobody writes to them.
 *
 * <p>All comparisons, those of nested transactions too, are made before any step. The steps follow
 * in their order, and later ones see what earlier ones changed.
 *
 * @param success the steps if all comparisons hold
 * @param failure the steps otherwise
 */
public record Transaction(List<Comparison> comparisons, List<Step> success, List<Step> failure) {
  public Transaction {
    comparisons = List.copyOf(comparisons);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** The part of a key that is compared. Stored by its place here. */
  public enum Target {
    VERSION,
    CREATE_REVISION,
    MOD_REVISION,
    VALUE,
    /** The key's lease, 0 for none. One that has ended is none, though its keys may still exist. */
    LEASE
  }

  /** The relation that a key's part must have to the given one. Stored by its place here. */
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
   * A comparison, which must hold for every key of its range. Of a missing key, and of a range
   * without any, numbers are 0, and nothing holds for the value.
   *
   * @param number what is compared, unless it is the value
   * @param value what is compared if it is the value; else empty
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

  /** A part of a transaction. */
  public sealed interface Step {}

  /**
   * Sets a key's value and lease. To keep either, the key must exist before the transaction.
   *
   * @param value null to keep the present one
   * @param lease 0 for none; {@link #PRESENT_LEASE} to keep the present one
   */
  public record Put(byte[] key, byte[] value, long lease, boolean wantPrevious) implements Step {
    public static final long PRESENT_LEASE = -1;

    public Put {
      Objects.requireNonNull(key, "key");
    }

    /** One after which the key belongs to no lease. */
    public Put(byte[] key, byte[] value, boolean wantPrevious) {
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

  /** Deletes all keys of a range. */
  public record Delete(KeyRange range, boolean wantPrevious) implements Step {
    public Delete {
      Objects.requireNonNull(range, "range");
    }
  }

  /**
   * Reads a range.
   *
   * @param revision 0 for the state at this step
   */
  public record Read(Selection selection, long revision) implements Step {
    public Read {
      Objects.requireNonNull(selection, "selection");
    }
  }

  /** Decides between further steps. */
  public record Nested(Transaction transaction) implements Step {
    public Nested {
      Objects.requireNonNull(transaction, "transaction");
    }
  }

  /** The number of its comparisons and steps, with those that are nested in it. */
  public int size() {
    int size = comparisons.size() + success.size() + failure.size();
    for (List<Step> steps : List.of(success, failure)) {
      for (Step step : steps) {
        size += step instanceof Nested nested ? nested.transaction().size() : 0;
      }
    }
    return size;
  }

  /** The bytes of all its keys and values. */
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

  /** Whether it may put a key. */
  public boolean mayPut() {
    return mayTake(Put.class::isInstance);
  }

  /** Whether it may add a key to a lease. */
  public boolean mayJoinLease() {
    return mayTake(step -> step instanceof Put put && put.lease() > 0);
  }

  /** Whether some way through it changes a key twice, for which it is refused. */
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
   * The queries that give what the steps have read, in their order: what was asked for with {@link
   * Read}, and the previous versions of keys that were put or deleted. They can be answered as long
   * as the revision isn't compacted, so that no answer is kept for retries.
   *
   * @param outcome this transaction's
   */
  public List<Query.Range> reads(Result.Transacted outcome) {
    List<Query.Range> queries = new ArrayList<>();
    new Reads(outcome, queries).add(this);
    return queries;
  }

  /** Goes the way that a transaction has taken, and counts its changes. */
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
