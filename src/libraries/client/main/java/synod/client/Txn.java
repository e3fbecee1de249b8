package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Relation;
import synod.model.internal.Transaction.Step;

/**
 * Builds a transaction, whose steps execute atomically in one revision. The steps before {@link
 * #orElse} run if all conditions hold; otherwise the steps after it run.
 *
 * <pre>{@code
 * client.transaction()
 *     .ifValue("stock", "four").ifAbsent("order/7")
 *     .put("stock", "three").put("order/7", "ann")
 *     .orElse().get("stock")
 *     .commit()
 * }</pre>
 *
 * <p>A condition after {@link #orElse} causes an {@link IllegalStateException}. Strings are encoded
 * as UTF-8. A branch must not change a key twice. Not thread-safe.
 */
public final class Txn {
  /** A number in a key's metadata. Each is 0 for a key that does not exist. */
  public enum KeyField {
    VERSION(CompareTarget.VERSION),
    CREATE_REVISION(CompareTarget.CREATE_REVISION),
    MOD_REVISION(CompareTarget.MOD_REVISION),
    /** The ID of the key's lease; 0 if it has none, or if the lease has expired. */
    LEASE(CompareTarget.LEASE);

    private final CompareTarget target;

    KeyField(CompareTarget target) {
      this.target = target;
    }
  }

  /** How a key's field or value must compare to an operand. */
  public enum Operator {
    EQUAL(Relation.EQUAL),
    NOT_EQUAL(Relation.NOT_EQUAL),
    LESS(Relation.LESS),
    GREATER(Relation.GREATER);

    private final Relation relation;

    Operator(Relation relation) {
      this.relation = relation;
    }
  }

  private static final byte[] NO_VALUE = {};

  private final SynodClient client;
  private final List<Comparison> conditions = new ArrayList<>();

  /** The ownerships of {@link #ifHeld}, whose keys no namespace may change. */
  private final List<Ownership> fences = new ArrayList<>();

  private final List<Step> success = new ArrayList<>();
  private final List<Step> failure = new ArrayList<>();
  private boolean isInElse;
  private @Nullable Duration timeout;

  Txn(SynodClient client) {
    this.client = client;
  }

  /** Requires that the key exists. */
  public Txn ifExists(String key) {
    return when(only(key), KeyField.MOD_REVISION, Operator.NOT_EQUAL, 0);
  }

  /** Requires that the key does not exist. */
  public Txn ifAbsent(String key) {
    return ifRevision(key, 0);
  }

  /** Requires that the key exists and has this value. */
  public Txn ifValue(String key, String value) {
    return whenValue(only(key), Operator.EQUAL, value.getBytes(UTF_8));
  }

  /**
   * Requires that the key has the given mod revision, which means that the key has not changed
   * since it was read.
   */
  public Txn ifRevision(String key, long modRevision) {
    return when(only(key), KeyField.MOD_REVISION, Operator.EQUAL, modRevision);
  }

  /** Requires that the key was created at this revision, regardless of later updates. */
  public Txn ifCreatedAt(String key, long createRevision) {
    return when(only(key), KeyField.CREATE_REVISION, Operator.EQUAL, createRevision);
  }

  /**
   * Requires that a lock or a leadership is still held, by comparing the owner's key in the store.
   * The steps then cannot run after a successor has taken over, however long this process was
   * paused. The ownership may come from any client or namespace of the same cluster.
   */
  public Txn ifHeld(Ownership ownership) {
    requireFirstBranch("a condition");
    fences.add(Objects.requireNonNull(ownership, "ownership"));
    return this;
  }

  private void requireFirstBranch(String what) {
    if (isInElse) {
      throw new IllegalStateException(
          what
              + " cannot follow orElse(): a transaction has one list of conditions and two branches");
    }
  }

  private static KeyRange only(String key) {
    return KeyRange.of(key.getBytes(UTF_8));
  }

  /** Requires that a comparison holds for every key in a range. An empty range has the field 0. */
  public Txn when(KeyRange keys, KeyField field, Operator operator, long operand) {
    requireFirstBranch("a condition");
    conditions.add(new Comparison(keys, field.target, operator.relation, operand, NO_VALUE));
    return this;
  }

  /** Requires that a range has keys, and that a comparison holds for the bytes of each value. */
  public Txn whenValue(KeyRange keys, Operator operator, byte[] operand) {
    requireFirstBranch("a condition");
    conditions.add(new Comparison(keys, CompareTarget.VALUE, operator.relation, 0, operand));
    return this;
  }

  /** Sets a key and detaches it from its lease, if it has one. */
  public Txn put(String key, String value) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Like {@link #put(String, String)}, for bytes. */
  public Txn put(byte[] key, byte[] value) {
    return step(new Transaction.Put(key, value, 0, false));
  }

  /** Puts a key that is deleted when the lease ends. */
  public Txn put(String key, String value, Lease lease) {
    return put(key.getBytes(UTF_8), value.getBytes(UTF_8), lease);
  }

  /** Like {@link #put(String, String, Lease)}, for bytes. */
  public Txn put(byte[] key, byte[] value, Lease lease) {
    return step(new Transaction.Put(key, value, lease.id(), false));
  }

  /** Deletes a key if it exists. */
  public Txn delete(String key) {
    return delete(only(key));
  }

  /** Deletes all keys in a range, which may have binary bounds. */
  public Txn delete(KeyRange keys) {
    return step(new Transaction.Delete(keys, false));
  }

  /** Deletes all keys that begin with a prefix. */
  public Txn deletePrefix(String prefix) {
    return delete(KeyRange.withPrefix(prefix.getBytes(UTF_8)));
  }

  /** Reads a key, including the effects of earlier steps. */
  public Txn get(String key) {
    return get(RangeQuery.of(only(key)));
  }

  /** Reads a range, including the effects of earlier steps. */
  public Txn get(RangeQuery range) {
    return step(new Transaction.Read(range.selection(), 0));
  }

  private Txn step(Step step) {
    (isInElse ? failure : success).add(step);
    return this;
  }

  /** Starts the steps that run if a condition does not hold. */
  public Txn orElse() {
    requireFirstBranch("another orElse()");
    isInElse = true;
    return this;
  }

  /** Overrides the client's default timeout. */
  public Txn timeout(Duration value) {
    timeout = Objects.requireNonNull(value, "timeout");
    return this;
  }

  /**
   * Executes the transaction. A failed condition is not an error; see {@link TxnResult#succeeded}.
   */
  public Pending<TxnResult> commit() {
    return client.transact(this);
  }

  /** Returns the parts whose keys are relative to the namespace. */
  Transaction build() {
    return new Transaction(conditions, success, failure);
  }

  /** Returns the transaction to send to the store. */
  Transaction buildFenced() {
    List<Comparison> all = new ArrayList<>(conditions);
    for (Ownership fence : fences) {
      // Another cluster may have given the same key and revision to another owner.
      long created = fence.isOfReplacedStore() ? Long.MAX_VALUE : fence.token();
      all.add(
          new Comparison(
              KeyRange.of(fence.storedKey()),
              CompareTarget.CREATE_REVISION,
              Relation.EQUAL,
              created,
              NO_VALUE));
    }
    return new Transaction(all, success, failure);
  }

  @Nullable Duration timeout() {
    return timeout;
  }

  /** Returns a transaction with this timeout and other contents. */
  Txn with(Transaction contents) {
    Txn other = new Txn(client);
    other.conditions.addAll(contents.comparisons());
    other.success.addAll(contents.success());
    other.failure.addAll(contents.failure());
    other.fences.addAll(fences);
    other.timeout = timeout;
    return other;
  }
}
