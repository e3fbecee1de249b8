package synod.model.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import synod.model.KeyRange;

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
  public enum CompareTarget {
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
      KeyRange range, CompareTarget target, Relation relation, long number, byte[] value) {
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
   * @param value the new value; must be empty if {@code keepsValue} is true
   * @param keepsValue whether the key keeps its current value
   * @param lease 0 for none, or {@link #KEEP_LEASE} to keep the current lease
   */
  public record Put(byte[] key, byte[] value, boolean keepsValue, long lease, boolean wantPrevious)
      implements Step {
    public static final long KEEP_LEASE = -1;

    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(value, "value");
      if (keepsValue && value.length > 0) {
        throw new IllegalArgumentException("a put that keeps the value must have an empty value");
      }
    }

    /** Creates a put that replaces the value. */
    public Put(byte[] key, byte[] value, long lease, boolean wantPrevious) {
      this(key, value, false, lease, wantPrevious);
    }

    public boolean keepsLease() {
      return lease == KEEP_LEASE;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Put that
          && Arrays.equals(key, that.key)
          && Arrays.equals(value, that.value)
          && keepsValue == that.keepsValue
          && lease == that.lease
          && wantPrevious == that.wantPrevious;
    }

    @Override
    public int hashCode() {
      return Objects.hash(
          Arrays.hashCode(key), Arrays.hashCode(value), keepsValue, lease, wantPrevious);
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
  public record NestedTransaction(Transaction transaction) implements Step {
    public NestedTransaction {
      Objects.requireNonNull(transaction, "transaction");
    }
  }

  /** The number of comparisons and steps, including nested ones. */
  public int size() {
    int size = comparisons.size() + success.size() + failure.size();
    for (List<Step> steps : List.of(success, failure)) {
      for (Step step : steps) {
        size += step instanceof NestedTransaction nested ? nested.transaction().size() : 0;
      }
    }
    return size;
  }
}
