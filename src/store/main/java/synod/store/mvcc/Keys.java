package synod.store.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import synod.model.Command;
import synod.model.Command.Condition;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.Transaction;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.expiry.Leases;

/** The keys of the store: how commands change them and queries read them. */
public final class Keys {
  private final OrderedStore store;
  private final ChecksummedStore records;
  private final History history;
  private final Leases leases;

  /**
   * @param store the committed state, for lists
   * @param records the state with uncommitted changes
   * @param history records every change
   * @param leases know their keys
   */
  public Keys(OrderedStore store, ChecksummedStore records, History history, Leases leases) {
    this.store = store;
    this.records = records;
    this.history = history;
    this.leases = leases;
  }

  /**
   * @param revision the revision that the change creates if it is applied
   * @param whyNotJoin returns why the sender may not attach a key to a lease, or null if it may
   */
  public Result put(Command.Put put, long revision, LongFunction<Result> whyNotJoin) {
    byte[] storeKey = StoreKeys.key(put.key());
    KeyRecord present = find(storeKey);
    KeyRecord old = existing(present);
    if (!holds(put.condition(), old)) {
      return conditionFailed(old);
    }
    Result refusal = leaseRefusal(old == null ? 0 : old.lease(), put.lease(), whyNotJoin);
    if (refusal != null) {
      return refusal;
    }
    long version = set(storeKey, present, put.key(), put.value(), put.lease(), revision);
    return new Result.Applied(revision, version, previous(put.wantPrevious(), put.key(), old));
  }

  /**
   * @param revision the one that the change makes if it takes place
   */
  public Result delete(Command.Delete delete, long revision) {
    byte[] storeKey = StoreKeys.key(delete.key());
    KeyRecord old = existing(find(storeKey));
    if (!holds(delete.condition(), old)) {
      return conditionFailed(old);
    }
    if (old == null) {
      return new Result.NotFound();
    }
    remove(storeKey, old, delete.key(), revision);
    return new Result.Applied(revision, 0, previous(delete.wantPrevious(), delete.key(), old));
  }

  /**
   * Sets a key in a transaction.
   *
   * @param put if it keeps something, its key exists
   * @param revision the transaction's
   */
  void set(Transaction.Put put, long revision) {
    byte[] storeKey = StoreKeys.key(put.key());
    KeyRecord present = find(storeKey);
    byte[] value = put.value() == null ? value(put.key(), present) : put.value();
    long lease = put.keepsLease() ? present.lease() : put.lease();
    set(storeKey, present, put.key(), value, lease, revision);
  }

  /** Returns why a key cannot move from one lease to another (0 for none), or null if it can. */
  Result leaseRefusal(long from, long to, LongFunction<Result> whyNotJoin) {
    if (to == 0) {
      return null;
    }
    Result refusal = leases.refusal(to, from);
    return refusal != null || to == from ? refusal : whyNotJoin.apply(to);
  }

  /** Deletes a key together with others; returns whether it existed. */
  public boolean remove(byte[] key, long revision) {
    byte[] storeKey = StoreKeys.key(key);
    KeyRecord old = existing(find(storeKey));
    if (old != null) {
      remove(storeKey, old, key, revision);
    }
    return old != null;
  }

  /** Returns the new version. */
  private long set(
      byte[] storeKey, KeyRecord present, byte[] key, byte[] value, long lease, long revision) {
    KeyRecord old = existing(present);
    leases.move(key, old == null ? 0 : old.lease(), lease);
    long created = old == null ? revision : old.createRevision();
    long version = old == null ? 1 : old.version() + 1;
    RevisionSkipList earlier = history.earlierThanNext(present);
    byte[] record;
    if (value.length > KvLimits.MAX_INLINE_BYTES) {
      long hash = records.putOnce(StoreKeys.value(revision, key), value);
      record =
          KeyRecord.encodeSeparate(created, revision, version, lease, earlier, value.length, hash);
    } else {
      record = KeyRecord.encode(created, revision, version, lease, earlier, value);
    }
    records.put(storeKey, present == null ? null : present.stored(), record);
    history.add(new KeyChange(revision, key, value, created, version, lease), present);
    return version;
  }

  private void remove(byte[] storeKey, KeyRecord old, byte[] key, long revision) {
    leases.move(key, old.lease(), 0);
    records.put(
        storeKey, old.stored(), KeyRecord.encodeDeleted(revision, history.earlierThanNext(old)));
    history.add(new KeyChange(revision, key, null, 0, 0), old);
  }

  /** Null if the key doesn't exist. */
  KeyRecord existing(byte[] key) {
    return existing(find(StoreKeys.key(key)));
  }

  /**
   * The records of a range, with those of deleted keys.
   *
   * @param range not of one key alone
   */
  OrderedStore.Cursor scan(KeyRange range) {
    byte[] from = StoreKeys.key(range.key());
    byte[] to = StoreKeys.behind(range);
    return records.scan(from, Arrays.compareUnsigned(from, to) > 0 ? from : to);
  }

  /** The value of a key's present version. */
  byte[] value(byte[] key, KeyRecord present) {
    return present.value(key, records::get);
  }

  /**
   * @param revision the store's, for the answer
   */
  public Query.Answer read(Query.Get query, long revision) {
    KeyRecord found = existing(query.key());
    return found != null && found.valueBytes() > query.maxValueBytes()
        ? new Query.LargeValue(revision)
        : new Query.KeyAnswer(found == null ? null : found.of(query.key(), records::get), revision);
  }

  /**
   * A page of committed keys. A limit out of bounds is clamped.
   *
   * @param revision the store's
   */
  public Query.Answer list(Query.ListKeys query, long revision) {
    long at = query.revision() == Query.Range.PRESENT ? revision : query.revision();
    long oldest = history.oldestReadable();
    if (at < oldest || at > revision) {
      return new Query.Unreadable(oldest, revision);
    }
    try (PastVersions past = new PastVersions(store)) {
      return list(query, at, revision, past);
    }
  }

  private Query.PageAnswer list(
      Query.ListKeys query, long readAt, long revision, PastVersions past) {
    byte[] prefix = StoreKeys.key(query.prefix());
    byte[] begin = greater(prefix, StoreKeys.key(query.within().key()));
    byte[] from = later(begin, StoreKeys.key(query.after()), query.after().length > 0);
    byte[] end = StoreKeys.behind(KeyRange.withPrefix(query.prefix()));
    byte[] within = StoreKeys.behind(query.within());
    byte[] to = Arrays.compareUnsigned(end, within) < 0 ? end : within;
    if (Arrays.compareUnsigned(from, to) >= 0) {
      return new Query.PageAnswer(List.of(), false, readAt, revision);
    }
    int limit = Math.max(1, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
    List<KeyValue> entries = new ArrayList<>();
    long bytes = 0;
    try (OrderedStore.Cursor cursor = store.scan(from, to)) {
      while (cursor.next()) {
        if (past.bytesRead() > 4 * KvLimits.MAX_PAGE_BYTES && !entries.isEmpty()) {
          return new Query.PageAnswer(entries, true, readAt, revision);
        }
        byte[] key = StoreKeys.clientKey(cursor.key());
        KeyRecord found = past.at(key, KeyRecord.decode(cursor.value()), readAt);
        if (found == null) {
          continue;
        }
        if (entries.size() == limit) {
          return new Query.PageAnswer(entries, true, readAt, revision);
        }
        bytes += key.length + (query.keysOnly() ? 0 : found.valueBytes());
        if (bytes > KvLimits.MAX_PAGE_BYTES && !entries.isEmpty()) {
          return new Query.PageAnswer(entries, true, readAt, revision);
        }
        entries.add(query.keysOnly() ? found.withoutValue(key) : found.of(key, store::get));
      }
    }
    return new Query.PageAnswer(entries, false, readAt, revision);
  }

  /** The key's record, perhaps that of its deletion; null if there is none. */
  private KeyRecord find(byte[] storeKey) {
    byte[] stored = records.get(storeKey);
    return stored == null ? null : KeyRecord.decode(stored);
  }

  /** Null if the key doesn't exist. */
  private static KeyRecord existing(KeyRecord present) {
    return present == null || present.isDeleted() ? null : present;
  }

  private static boolean holds(Condition condition, KeyRecord old) {
    if (condition instanceof Condition.ModRevision expected) {
      return expected.revision() == modRevision(old);
    }
    if (condition instanceof Condition.Absent) {
      return old == null;
    }
    if (condition instanceof Condition.Present) {
      return old != null;
    }
    return true;
  }

  private static Result conditionFailed(KeyRecord old) {
    return new Result.ConditionFailed(modRevision(old));
  }

  private static long modRevision(KeyRecord old) {
    return old == null ? 0 : old.modRevision();
  }

  private KeyValue previous(boolean wanted, byte[] key, KeyRecord old) {
    return wanted && old != null ? old.of(key, records::get) : null;
  }

  private static byte[] greater(byte[] one, byte[] other) {
    return Arrays.compareUnsigned(one, other) < 0 ? other : one;
  }

  /** The first key to list: with a lower bound the one right behind it, if that is later. */
  private static byte[] later(byte[] begin, byte[] after, boolean bounded) {
    if (!bounded || Arrays.compareUnsigned(after, begin) < 0) {
      return begin;
    }
    return Arrays.copyOf(after, after.length + 1);
  }
}
