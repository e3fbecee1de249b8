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
 * The table of leases. The keys of a lease are deleted together when nobody has renewed it for its
 * ttl, by the log's time. The leases are in memory, so that a renewal reads nothing; which keys
 * they have is in the store alone.
 *
 * <p>A lease is judged at the beginning of an entry, before its commands: one that is overdue then
 * can't be renewed any more. If more are overdue than an entry may end, the others count as ended
 * at once, and later entries delete their keys.
 *
 * <p>Invariant: a key's record names a lease exactly if the store has the key among those of the
 * lease.
 */
public final class Leases {
  /** Limit on open leases. Each takes some 150 bytes of memory. */
  public static final int MAX_OPEN = 120_000;

  /** Limit on the open leases of one client. */
  static final int MAX_OF_CLIENT = 100_000;

  /** Limits on the leases that end with one entry, and approximately on the size of their keys. */
  static final int ENDED = 1_000;

  static final int ENDED_SIZE = 1024 * 1024;

  private static final byte[] NO_KEY = {};

  /** The record of a key of a lease. All that matters is that it is there. */
  private static final byte[] PRESENT = {1};

  private final OrderedStore store;
  private final ChecksummedStore records;
  private final TreeMap<Long, LeaseRecord> open = new TreeMap<>();
  private final TreeSet<LeaseRecord> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(LeaseRecord::deadline).thenComparingLong(LeaseRecord::id));

  /** The number of open leases per client. */
  private final Map<String, Integer> clients = new HashMap<>();

  /** The log's time, as of the present entry. */
  private long logTime;

  /** The present entry's number, and how many ids it has chosen. */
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
   * Begins an entry: ends leases that are overdue, as many as it may.
   *
   * @param number no other entry of this store or of one that it was restored from has it
   * @return for each of them its keys, which are to be deleted in one revision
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

  /** Whether a lease ends before this moment of the log's time. */
  public boolean endBefore(long time) {
    return nextEnd() < time;
  }

  /** The last moment at which all leases are open; the greatest number if there are none. */
  public long nextEnd() {
    return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadline();
  }

  /** The log's time, as of the present entry. */
  public long logTime() {
    return logTime;
  }

  /** Null if it is unknown or has ended. */
  private LeaseRecord get(long id) {
    LeaseRecord lease = open.get(id);
    return lease == null || lease.deadline() < logTime ? null : lease;
  }

  /** The size of a lease's keys: see {@link LeaseRecord#sizeOf}. */
  public int size(long id) {
    return open.get(id).size();
  }

  /** Whether a lease has ended whose keys wait to be deleted. */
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
   * @param id if it isn't positive, one is chosen; not that of a lease that {@link #isEnding}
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
   * Chooses an id that no lease has. It comes from a hash, so that hardly any lease had it before:
   * a client may still hold that id, be it from the cluster that a backup came from.
   */
  private long chooseId() {
    long id;
    do {
      SessionId place = new SessionId(entry, chosen++);
      id = RecordHash.of(StoreKeys.session(place), NO_KEY) >>> 1;
    } while (id == 0 || open.containsKey(id));
    return id;
  }

  /** Postpones the end of leases. */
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
   * @param leased over the keys of leases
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
   * Why a key can't belong to a lease from now on.
   *
   * @param last the lease to which it belongs now; 0 for none
   * @return null if it can
   */
  public Result refusal(long id, long last) {
    LeaseRecord lease = get(id);
    if (lease == null) {
      return new Result.LeaseNotFound();
    }
    return id != last && lease.size() >= KvLimits.MAX_LEASE_SIZE ? new Result.LeaseFull() : null;
  }

  /**
   * A key belongs to another lease from now on.
   *
   * @param from the last one, which may have ended; 0 for none
   * @param to the next one; 0 for none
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
   * A lease with a page of its committed keys. A limit out of bounds is clamped.
   *
   * @param revision the store's, for the answer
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
   * A page of the open leases, in the order of their ids. A limit out of bounds is clamped.
   *
   * @param revision the store's, for the answer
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
