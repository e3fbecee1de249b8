package synod.store.expiry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.SessionId;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.RecordHash;
import synod.store.backend.StoreKeys;

/**
 * The table of leases. A lease's keys are deleted together when it has not been renewed within its
 * TTL, measured in log time. Leases are kept in memory, so a renewal reads nothing from disk; their
 * keys are recorded only in the store.
 *
 * <p>Expiry is checked at the start of an entry, before its commands, and an overdue lease can no
 * longer be renewed. If more leases are overdue than one entry may end, the rest count as expired
 * immediately, and later entries delete their keys.
 *
 * <p>Invariant: a key's record refers to a lease if and only if the store lists the key under that
 * lease.
 */
public final class Leases {
  /** Limit on open leases. Each takes some 150 bytes of memory. */
  public static final int MAX_OPEN = 120_000;

  /** Limit on the open leases of one client. */
  static final int MAX_OF_CLIENT = 100_000;

  /**
   * Limits on the number of leases that one entry ends, and approximately on the size of their
   * keys.
   */
  static final int ENDED = 1_000;

  static final int ENDED_SIZE = 1024 * 1024;

  private static final byte[] NO_KEY = {};

  /**
   * The value of the record that lists a key under a lease. Only the record's existence matters.
   */
  private static final byte[] PRESENT = {1};

  private final OrderedStore store;
  private final ChecksummedStore records;
  private final TreeMap<Long, LeaseRecord> open = new TreeMap<>();
  private final TreeSet<LeaseRecord> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(LeaseRecord::deadline).thenComparingLong(LeaseRecord::id));

  /** The number of open leases per client. */
  private final Map<String, Integer> clients = new HashMap<>();

  /** The log time of the current entry. */
  private long logTime;

  /** The current entry's number, and how many ids it has generated. */
  private long entry;

  private int chosen;

  private Leases(OrderedStore store, ChecksummedStore records, long logTime) {
    this.store = store;
    this.records = records;
    this.logTime = logTime;
  }

  /**
   * Loads the leases in a store.
   *
   * @param store the committed state, for queries
   * @param records the state with uncommitted changes
   */
  public static Leases load(OrderedStore store, ChecksummedStore records, long logTime) {
    Leases leases = new Leases(store, records, logTime);
    try (OrderedStore.Cursor cursor =
        store.scan(StoreKeys.start(StoreKeys.LEASES), StoreKeys.end(StoreKeys.LEASES))) {
      while (cursor.next()) {
        leases.add(LeaseRecord.decode(StoreKeys.leaseId(cursor.key()), cursor.value()));
      }
    }
    return leases;
  }

  private void add(LeaseRecord lease) {
    open.put(lease.id(), lease);
    byDeadline.add(lease);
    clients.merge(lease.client(), 1, Integer::sum);
  }

  /**
   * Begins an entry, and ends as many overdue leases as the limits allow.
   *
   * @param number unique among the entries of this store and of any store that it was restored from
   * @return the keys of each ended lease, which the caller deletes in one revision per lease
   */
  public List<List<byte[]>> beginEntry(long time, long number) {
    logTime = time;
    entry = number;
    chosen = 0;
    if (!endBefore(time)) {
      return List.of();
    }
    List<List<byte[]>> ended = new ArrayList<>();
    long size = 0;
    try (OrderedStore.Cursor keys =
        records.scan(StoreKeys.start(StoreKeys.LEASED), StoreKeys.end(StoreKeys.LEASED))) {
      while (ended.size() < ENDED && size < ENDED_SIZE && endBefore(time)) {
        LeaseRecord lease = byDeadline.first();
        size += lease.size();
        ended.add(end(lease, keys));
      }
    }
    return ended;
  }

  /** Whether any lease expires before this log time. */
  public boolean endBefore(long time) {
    return nextEnd() < time;
  }

  /**
   * The last log time at which all leases are still open; {@link Long#MAX_VALUE} if there are none.
   */
  public long nextEnd() {
    return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadline();
  }

  /** The log time of the current entry. */
  public long logTime() {
    return logTime;
  }

  /** Returns the lease, or null if it is unknown or has ended. */
  private LeaseRecord get(long id) {
    LeaseRecord lease = open.get(id);
    return lease == null || lease.deadline() < logTime ? null : lease;
  }

  /** The size of a lease's keys: see {@link LeaseRecord#sizeOf}. */
  public int size(long id) {
    return open.get(id).size();
  }

  /** Whether a lease has expired but its keys have not been deleted yet. */
  public boolean isEnding(long id) {
    return open.containsKey(id) && get(id) == null;
  }

  public boolean isOpen(long id) {
    return get(id) != null;
  }

  /** The number of leases that are counted for a client. */
  public int heldBy(String client) {
    return clients.getOrDefault(client, 0);
  }

  /** The number of further leases that all clients together may get. */
  public int free() {
    return MAX_OPEN - open.size();
  }

  /**
   * @param id the lease's id, or a non-positive number to generate one; must not be the id of a
   *     lease that {@link #isEnding}
   */
  public Result grant(long id, long ttlMillis, String client) {
    if (isOpen(id)) {
      return new Result.LeaseExists();
    }
    if (open.size() >= MAX_OPEN || clients.getOrDefault(client, 0) >= MAX_OF_CLIENT) {
      return new Result.TooManyLeases();
    }
    long ttl =
        Math.max(KvLimits.MIN_TTL_MILLIS, Math.min(ttlMillis, KvLimits.MAX_LEASE_TTL_MILLIS));
    LeaseRecord lease = new LeaseRecord(id > 0 ? id : chooseId(), ttl, logTime, 0, client.intern());
    add(lease);
    records.put(StoreKeys.lease(lease.id()), null, lease.encode());
    return new Result.LeaseGranted(lease.id(), ttl);
  }

  /**
   * Generates an unused id. It is derived from a hash so that it is unlikely to have been used
   * before: a client may still hold an old id, even one from the cluster that a backup came from.
   */
  private long chooseId() {
    long id;
    do {
      SessionId place = new SessionId(entry, chosen++);
      id = RecordHash.of(StoreKeys.session(place), NO_KEY) >>> 1;
    } while (id == 0 || open.containsKey(id));
    return id;
  }

  /** Restarts the TTL of each lease. */
  public Result.LeasesRenewed renew(List<Long> ids) {
    List<Long> ttls = new ArrayList<>(ids.size());
    for (long id : ids) {
      LeaseRecord lease = get(id);
      if (lease != null && lease.renewedAt() < logTime) {
        replace(lease, lease.renewed(logTime));
      }
      ttls.add(lease == null ? 0 : lease.ttlMillis());
    }
    return new Result.LeasesRenewed(ttls);
  }

  private void replace(LeaseRecord old, LeaseRecord changed) {
    byDeadline.remove(old);
    byDeadline.add(changed);
    open.put(changed.id(), changed);
    records.put(StoreKeys.lease(changed.id()), old.encode(), changed.encode());
  }

  /**
   * Ends a lease.
   *
   * @return its keys, which are to be deleted in one revision
   */
  public List<byte[]> end(long id) {
    try (OrderedStore.Cursor keys =
        records.scan(StoreKeys.leased(id, NO_KEY), StoreKeys.behindLeased(id))) {
      return end(open.get(id), keys);
    }
  }

  /** The first keys that belong to a lease. */
  public List<byte[]> keys(long id, int limit) {
    try (OrderedStore.Cursor keys =
        records.scan(StoreKeys.leased(id, NO_KEY), StoreKeys.behindLeased(id))) {
      return keys(id, limit, keys);
    }
  }

  private static List<byte[]> keys(long id, int limit, OrderedStore.Cursor leased) {
    List<byte[]> keys = new ArrayList<>();
    leased.seek(StoreKeys.leased(id, NO_KEY));
    while (keys.size() < limit && leased.next() && StoreKeys.leaseId(leased.key()) == id) {
      keys.add(StoreKeys.leasedKey(leased.key()));
    }
    return keys;
  }

  /**
   * @param leased a cursor over the records that list the keys of leases
   */
  private List<byte[]> end(LeaseRecord lease, OrderedStore.Cursor leased) {
    List<byte[]> keys = keys(lease.id(), Integer.MAX_VALUE, leased);
    open.remove(lease.id());
    byDeadline.remove(lease);
    clients.computeIfPresent(lease.client(), (client, held) -> held == 1 ? null : held - 1);
    records.delete(StoreKeys.lease(lease.id()), lease.encode());
    return keys;
  }

  /**
   * Checks whether a key can be attached to a lease.
   *
   * @param last the key's current lease; 0 for none
   * @return the refusal, or null if it can be attached
   */
  public Result refusal(long id, long last) {
    LeaseRecord lease = get(id);
    if (lease == null) {
      return new Result.LeaseNotFound();
    }
    return id != last && lease.size() >= KvLimits.MAX_LEASE_SIZE ? new Result.LeaseFull() : null;
  }

  /**
   * Moves a key from one lease to another.
   *
   * @param from the previous lease, which may have ended; 0 for none
   * @param to the new lease; 0 for none
   */
  public void move(byte[] key, long from, long to) {
    if (from == to) {
      return;
    }
    if (from != 0) {
      records.delete(StoreKeys.leased(from, key), PRESENT);
      LeaseRecord left = open.get(from);
      if (left != null) {
        replace(left, left.resized(left.size() - LeaseRecord.sizeOf(key)));
      }
    }
    if (to != 0) {
      records.put(StoreKeys.leased(to, key), null, PRESENT);
      LeaseRecord joined = open.get(to);
      replace(joined, joined.resized(joined.size() + LeaseRecord.sizeOf(key)));
    }
  }

  /**
   * Returns a lease and a page of its committed keys. An out-of-range limit is clamped.
   *
   * @param revision the store's revision, to include in the answer
   */
  public Query.LeaseAnswer read(Query.GetLease query, long revision) {
    LeaseRecord lease = get(query.id());
    List<byte[]> keys = new ArrayList<>();
    if (lease == null) {
      return new Query.LeaseAnswer(null, keys, false, revision);
    }
    int limit = Math.max(0, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
    byte[] from = StoreKeys.leased(lease.id(), query.after());
    boolean more = false;
    try (OrderedStore.Cursor leased =
        store.scan(
            query.after().length == 0 ? from : Arrays.copyOf(from, from.length + 1),
            StoreKeys.behindLeased(lease.id()))) {
      long bytes = 0;
      while (!more && leased.next()) {
        byte[] key = StoreKeys.leasedKey(leased.key());
        bytes += key.length;
        more = keys.size() == limit || bytes > KvLimits.MAX_PAGE_BYTES;
        if (!more) {
          keys.add(key);
        }
      }
    }
    return new Query.LeaseAnswer(show(lease), keys, more, revision);
  }

  /**
   * Returns a page of the open leases, ordered by id. An out-of-range limit is clamped.
   *
   * @param revision the store's revision, to include in the answer
   */
  public Query.LeasesAnswer list(Query.ListLeases query, long revision) {
    int limit = Math.max(1, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
    List<Query.OpenLease> page =
        open.tailMap(query.after(), false).values().stream()
            .filter(lease -> isOpen(lease.id()))
            .limit(limit + 1L)
            .map(this::show)
            .toList();
    boolean more = page.size() > limit;
    return new Query.LeasesAnswer(more ? page.subList(0, limit) : page, more, revision);
  }

  private Query.OpenLease show(LeaseRecord lease) {
    return new Query.OpenLease(lease.id(), lease.ttlMillis(), lease.deadline() - logTime);
  }
}
