package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.Transaction;
import synod.model.Transaction.CompareTarget;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Step;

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
 * <p>Strings are encoded as UTF-8. Use {@link #when} and {@link #step} for binary keys and for
 * other comparisons and steps. Not thread-safe.
 */
public final class Txn {
  private static final byte[] NO_VALUE = {};

  private final SynodClient client;
  private final List<Comparison> conditions = new ArrayList<>();
  private final List<Step> success = new ArrayList<>();
  private final List<Step> failure = new ArrayList<>();
  private List<Step> steps = success;
  private @Nullable Duration timeout;

  Txn(SynodClient client) {
    this.client = client;
  }

  /** Requires that the key exists. */
  public Txn ifExists(String key) {
    return when(number(key, CompareTarget.MOD_REVISION, Relation.NOT_EQUAL, 0));
  }

  /** Requires that the key does not exist. */
  public Txn ifAbsent(String key) {
    return ifRevision(key, 0);
  }

  /** Requires that the key exists and has this value. */
  public Txn ifValue(String key, String value) {
    return when(
        new Comparison(
            KeyRange.of(key.getBytes(UTF_8)),
            CompareTarget.VALUE,
            Relation.EQUAL,
            0,
            value.getBytes(UTF_8)));
  }

  /**
   * Requires that the key has the given mod revision, which means that the key has not changed
   * since it was read.
   */
  public Txn ifRevision(String key, long modRevision) {
    return when(number(key, CompareTarget.MOD_REVISION, Relation.EQUAL, modRevision));
  }

  /** Requires that the key was created at this revision, regardless of later updates. */
  public Txn ifCreatedAt(String key, long createRevision) {
    return when(number(key, CompareTarget.CREATE_REVISION, Relation.EQUAL, createRevision));
  }

  private static Comparison number(
      String key, CompareTarget target, Relation relation, long number) {
    return new Comparison(KeyRange.of(key.getBytes(UTF_8)), target, relation, number, NO_VALUE);
  }

  /** Requires that a comparison holds. */
  public Txn when(Comparison comparison) {
    conditions.add(Objects.requireNonNull(comparison, "comparison"));
    return this;
  }

  /** Sets a key and detaches it from its lease, if it has one. */
  public Txn put(String key, String value) {
    return step(new Transaction.Put(key.getBytes(UTF_8), value.getBytes(UTF_8), 0, false));
  }

  /** Puts a key that is deleted when the lease ends. */
  public Txn put(String key, String value, Lease lease) {
    return step(new Transaction.Put(key.getBytes(UTF_8), value.getBytes(UTF_8), lease.id(), false));
  }

  /** Deletes a key if it exists. */
  public Txn delete(String key) {
    return step(new Transaction.Delete(KeyRange.of(key.getBytes(UTF_8)), false));
  }

  /** Deletes all keys that begin with a prefix. */
  public Txn deletePrefix(String prefix) {
    return step(new Transaction.Delete(KeyRange.withPrefix(prefix.getBytes(UTF_8)), false));
  }

  /** Reads a key, including the effects of earlier steps. */
  public Txn get(String key) {
    return get(RangeQuery.of(KeyRange.of(key.getBytes(UTF_8))));
  }

  /** Reads a range, including the effects of earlier steps. */
  public Txn get(RangeQuery range) {
    return step(new Transaction.Read(range.selection(), 0));
  }

  /** Adds a step to the current branch. A branch must not change a key twice. */
  public Txn step(Step step) {
    steps.add(Objects.requireNonNull(step, "step"));
    return this;
  }

  /** Starts the steps that run if a condition does not hold. */
  public Txn orElse() {
    steps = failure;
    return this;
  }

  /** Overrides the client's default timeout. */
  public Txn timeout(Duration value) {
    timeout = value;
    return this;
  }

  /**
   * Executes the transaction. A failed condition is not an error; see {@link TxnResult#succeeded}.
   */
  public Pending<TxnResult> commit() {
    Transaction built = new Transaction(conditions, success, failure);
    return timeout == null ? client.transact(built) : client.transact(built, timeout);
  }
}
