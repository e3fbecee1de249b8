package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import synod.model.KeyRange;
import synod.model.KvLimits;
import synod.model.Result;
import synod.model.Transaction;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Step;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;

/**
 * A transaction while it is applied: the comparisons first, then the checks of all steps that they
 * lead to, then the steps. Only these change anything, and none of them can fail.
 */
public final class RunningTransaction {
  private final Keys keys;
  private final History history;
  private final Leases leases;

  /** The store's before the transaction. */
  private final long revision;

  /** Whether each transaction that was reached succeeded, an outer one before those in it. */
  private final List<Boolean> succeeded = new ArrayList<>();

  /** The steps to take, without nested transactions. */
  private final List<Step> steps = new ArrayList<>();

  /** The keys, and the bytes of their records, that ranges may still have. */
  private long keysLeft = KvLimits.MAX_TRANSACTION_KEYS;

  private long bytesLeft = KvLimits.MAX_TRANSACTION_RANGE_BYTES;

  private final EntryBudget budget;

  /** The bytes that its steps write or end beyond its own. */
  private long bytesTaken;

  private final LongFunction<Result> whyNotJoin;

  /**
   * @param whyNotJoin why a client may not add a key to a lease; null if it may
   */
  public RunningTransaction(
      Keys keys,
      History history,
      Leases leases,
      EntryBudget budget,
      long revision,
      LongFunction<Result> whyNotJoin) {
    this.whyNotJoin = whyNotJoin;
    this.keys = keys;
    this.history = history;
    this.leases = leases;
    this.budget = budget;
    this.revision = revision;
  }

  public Result apply(Transaction transaction) {
    choose(transaction);
    if (isTooLarge()) {
      return new Result.RangeTooLarge();
    }
    for (Step step : steps) {
      Result refusal = step instanceof Transaction.Put put ? refusal(put) : null;
      if (refusal != null) {
        return refusal;
      }
    }
    long oldest = history.oldestReadable();
    for (Step step : steps) {
      if (step instanceof Transaction.Read read
          && read.revision() != 0
          && (read.revision() < oldest || read.revision() > revision)) {
        return new Result.Unreadable(oldest, revision);
      }
    }
    List<List<byte[]>> toDelete = new ArrayList<>();
    for (Step step : steps) {
      if (step instanceof Transaction.Delete delete) {
        toDelete.add(keysOf(delete.range()));
      }
    }
    return isTooLarge() || !budget.take(bytesTaken) ? new Result.RangeTooLarge() : take(toDelete);
  }

  /** Why a key can't be put; null if it can. */
  private Result refusal(Transaction.Put put) {
    if (put.value() != null && put.lease() == 0) {
      return null;
    }
    KeyRecord present = keys.existing(put.key());
    if (present == null && (put.value() == null || put.keepsLease())) {
      return new Result.NotFound();
    }
    if (put.value() == null) {
      bytesTaken += present.valueBytes(); // It is written anew.
    }
    long last = present == null ? 0 : present.lease();
    return keys.leaseRefusal(last, put.keepsLease() ? last : put.lease(), whyNotJoin);
  }

  private void choose(Transaction transaction) {
    boolean holds = transaction.comparisons().stream().allMatch(this::holds);
    succeeded.add(holds);
    for (Step step : holds ? transaction.success() : transaction.failure()) {
      if (step instanceof Transaction.Nested nested) {
        choose(nested.transaction());
      } else {
        steps.add(step);
      }
    }
  }

  private boolean holds(Comparison comparison) {
    if (comparison.range().isOneKey()) {
      byte[] key = comparison.range().key();
      KeyRecord found = keys.existing(key);
      boolean isRead = found != null && comparison.target() == Transaction.Target.VALUE;
      return (!isRead || mayLookAt(found, true)) && holds(comparison, key, found);
    }
    boolean isEmpty = true;
    try (OrderedStore.Cursor cursor = keys.scan(comparison.range())) {
      while (cursor.next()) {
        KeyRecord found = KeyRecord.decode(cursor.value());
        if (!mayLookAt(found, comparison.target() == Transaction.Target.VALUE)) {
          return false;
        }
        if (!found.isDeleted()) {
          isEmpty = false;
          if (!holds(comparison, StoreKeys.clientKey(cursor.key()), found)) {
            return false;
          }
        }
      }
    }
    return !isEmpty || holds(comparison, null, null);
  }

  private boolean holds(Comparison comparison, byte[] key, KeyRecord found) {
    int order =
        switch (comparison.target()) {
          case VERSION -> Long.compare(found == null ? 0 : found.version(), comparison.number());
          case CREATE_REVISION ->
              Long.compare(found == null ? 0 : found.createRevision(), comparison.number());
          case MOD_REVISION ->
              Long.compare(found == null ? 0 : found.modRevision(), comparison.number());
          case LEASE ->
              Long.compare(
                  found == null || !leases.isOpen(found.lease()) ? 0 : found.lease(),
                  comparison.number());
          case VALUE ->
              found == null
                  ? 0
                  : Arrays.compareUnsigned(keys.value(key, found), comparison.value());
        };
    boolean isMissing = found == null && comparison.target() == Transaction.Target.VALUE;
    return !isMissing && comparison.relation().holds(order);
  }

  private List<byte[]> keysOf(KeyRange range) {
    List<byte[]> found = new ArrayList<>();
    if (range.isOneKey()) {
      found.add(range.key());
      return found;
    }
    try (OrderedStore.Cursor cursor = keys.scan(range)) {
      while (cursor.next()) {
        KeyRecord each = KeyRecord.decode(cursor.value());
        if (!mayLookAt(each, false)) {
          return found;
        }
        if (!each.isDeleted()) {
          found.add(StoreKeys.clientKey(cursor.key()));
          bytesTaken += cursor.key().length + each.stored().length;
        }
      }
    }
    return found;
  }

  /** Those of deleted keys count only for the time that it takes to pass them. */
  private boolean mayLookAt(KeyRecord found, boolean withValue) {
    keysLeft -= found.isDeleted() ? 0 : 1;
    bytesLeft -= withValue ? found.valueBytes() : found.stored().length;
    return !isTooLarge();
  }

  private boolean isTooLarge() {
    return keysLeft < 0 || bytesLeft < 0;
  }

  private Result take(List<List<byte[]>> toDelete) {
    int changes = 0;
    List<Integer> deleted = new ArrayList<>();
    for (Step step : steps) {
      if (step instanceof Transaction.Put put) {
        keys.set(put, revision + 1);
        changes++;
      } else if (step instanceof Transaction.Delete) {
        int before = changes;
        for (byte[] key : toDelete.get(deleted.size())) {
          changes += keys.remove(key, revision + 1) ? 1 : 0;
        }
        deleted.add(changes - before);
      }
    }
    return new Result.Transacted(
        changes == 0 ? revision : revision + 1, changes, succeeded, deleted);
  }
}
