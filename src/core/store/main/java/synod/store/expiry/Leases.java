package synod.store.expiry;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.RecordHash;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * The table of leases. If a lease is not renewed within its TTL, measured in log time, its keys are
 * deleted together. Leases are kept in memory, so a renewal reads nothing from disk; their keys are
 * recorded only in the store.
 *
 * <p>Expiry is checked at the start of a log entry, before its commands are applied, and an expired
 * lease can no longer be renewed. If more leases have expired than one entry may remove, the
 * remaining leases still count as expired, and later entries delete their keys.
 *
 * <p>Invariant: a key's record refers to a lease if and only if the store lists the key under that
 * lease.
 */
public final class Leases {
  /**
   * Maximum total number of open leases held by ordinary users. Granting a lease requires no
   * permission, so these users could otherwise exhaust the heap. Other clients are limited only by
   * admission control.
   */
  public static final int MAX_OF_USERS = 120_000;

  /** The estimated heap usage of an open lease. */
  public static final long LEASE_BYTES = 150;

  /**
   * A log entry stops removing expired leases once it has removed this many leases or deleted this
   * many keys.
   */
  public static final int ENDED = 1_000;

  private static final byte[] NO_KEY = {};

  /**
   * The value of the record that lists a key under a lease. Only the record's existence matters.
   */
  private static final byte[] PRESENT = {1};

  private final ChecksummedStore records;
  private final LeaseKeySearch search = new LeaseKeySearch();
  private final Map<Long, LeaseRecord> open = new HashMap<>();
  private final TreeSet<LeaseRecord> byDeadline =
      new TreeSet<>(
          Comparator.comparingLong(LeaseRecord::deadline).thenComparingLong(LeaseRecord::id));

  /** The number of open leases of each ordinary user. */
  private final Map<String, Integer> users = new HashMap<>();

  private int ofUsers;

  /** The log time of the current entry. */
  private long logTime;

  /** The current log entry's number, and the number of lease IDs generated for that entry. */
  private long entry;

  private int generatedIds;

  private Leases(ChecksummedStore records, long logTime) {
    this.records = records;
    this.logTime = logTime;
  }

  /** Loads the open leases. */
  public static Leases load(ChecksummedStore records, long logTime) {
    Leases leases = new Leases(records, logTime);
    try (StoreReader.Cursor cursor =
        records.scan(StoreKeys.start(StoreKeys.LEASES), StoreKeys.end(StoreKeys.LEASES))) {
      while (cursor.next()) {
        leases.add(LeaseRecord.decode(StoreKeys.leaseId(cursor.key()), cursor.value()));
      }
    }
    return leases;
  }

  private void add(LeaseRecord lease) {
    open.put(lease.id(), lease);
    byDeadline.add(lease);
    count(lease, 1);
  }

  private void count(LeaseRecord lease, int change) {
    if (!lease.user().isEmpty()) {
      ofUsers += change;
      users.merge(lease.user(), change, (held, more) -> held + more == 0 ? null : held + more);
    }
  }

  /**
   * Starts processing a log entry.
   *
   * @param number identifies the entry; unique across this store and any store from which it was
   *     restored
   */
  public void beginEntry(long time, long number) {
    logTime = time;
    entry = number;
    generatedIds = 0;
    search.clear();
  }

  /** The id of the lease that expired first and has not been removed; 0 if there is none. */
  public long firstExpired() {
    return nextEnd() < logTime ? byDeadline.first().id() : 0;
  }

  /**
   * The last log time at which all leases are still open; {@link Long#MAX_VALUE} if there are none.
   */
  public long nextEnd() {
    return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadline();
  }

  /** Returns the lease, or null if it is unknown or has ended. */
  private @Nullable LeaseRecord get(long id) {
    LeaseRecord lease = open.get(id);
    return lease == null || lease.deadline() < logTime ? null : lease;
  }

  /** Whether a lease has expired but its keys have not been deleted yet. */
  public boolean isEnding(long id) {
    return open.containsKey(id) && get(id) == null;
  }

  public boolean isOpen(long id) {
    return get(id) != null;
  }

  /** The number of leases that the given ordinary user holds. */
  public int heldBy(String user) {
    return users.getOrDefault(user, 0);
  }

  /** The number of additional leases that can be granted to ordinary users. */
  public int free() {
    return MAX_OF_USERS - ofUsers;
  }

  /** The number of open leases. */
  public int count() {
    return open.size();
  }

  /** The estimated heap usage of the open leases, in bytes. */
  public long heapBytes() {
    return LEASE_BYTES * open.size();
  }

  /**
   * Grants a lease.
   *
   * @param id the lease's ID, or a non-positive number to generate an ID; must not identify a lease
   *     for which {@link #isEnding} is true
   * @param user see {@link LeaseRecord}
   */
  public Result grant(long id, long ttlMillis, String user) {
    if (isOpen(id)) {
      return new Result.LeaseExists();
    }

    long ttl = clamped(ttlMillis);
    LeaseRecord lease = new LeaseRecord(id > 0 ? id : chooseId(), ttl, logTime, user.intern());
    add(lease);
    records.put(StoreKeys.lease(lease.id()), null, lease.encode());
    return new Result.LeaseGranted(lease.id(), ttl);
  }

  private static long clamped(long ttlMillis) {
    return Math.max(KvLimits.MIN_TTL_MILLIS, Math.min(ttlMillis, KvLimits.MAX_LEASE_TTL_MILLIS));
  }

  /** Writes a lease into a store that is being restored from a backup. */
  public static void store(ChecksummedStore records, long id, long ttlMillis, long logTime) {
    records.putNew(
        StoreKeys.lease(id), new LeaseRecord(id, clamped(ttlMillis), logTime, "").encode());
  }

  /**
   * Generates an unused lease ID. The ID is derived from a hash, so that it is unlikely to match an
   * old ID that a client still holds, including an ID from before a restore from backup.
   */
  private long chooseId() {
    long id;
    do {
      SessionId sequence = new SessionId(entry, generatedIds++);
      id = RecordHash.of(StoreKeys.session(sequence), NO_KEY) >>> 1;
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

  /** Removes a lease whose keys have been deleted. */
  public void remove(long id) {
    LeaseRecord lease = requireNonNull(open.remove(id));
    byDeadline.remove(lease);
    count(lease, -1);
    records.delete(StoreKeys.lease(id), lease.encode());
  }

  /**
   * Visits the keys that are attached to a lease at the time of the call, in order. The visitor may
   * delete the keys.
   */
  public void visitKeys(long id, Consumer<byte[]> visitor) {
    try (StoreReader.Cursor leased =
        records.scan(StoreKeys.leased(id, NO_KEY), StoreKeys.endOfLeased(id))) {
      while (leased.next()) {
        visitor.accept(StoreKeys.leasedKey(leased.key()));
      }
    }
  }

  /**
   * Returns the keys that are attached to a lease.
   *
   * @param indexed returns the index's copy of an existing key, which can be retained at no cost
   */
  public AccessControl.SortedKeys keys(long id, UnaryOperator<byte[]> indexed) {
    AccessControl.SortedKeys stored =
        from -> {
          byte[] found = keys(records, id).firstFrom(from);
          return found == null ? null : indexed.apply(found);
        };
    return from -> search.firstFrom(id, from, stored);
  }

  static AccessControl.SortedKeys keys(StoreReader store, long id) {
    return from -> {
      try (StoreReader.Cursor leased =
          store.scan(StoreKeys.leased(id, from), StoreKeys.endOfLeased(id))) {
        return leased.next() ? StoreKeys.leasedKey(leased.key()) : null;
      }
    };
  }

  /** Moves a key from one lease to another. A lease ID of 0 means no lease. */
  public void move(byte[] key, long from, long to) {
    if (from != to) {
      search.moved(key, from, to);
    }
    if (from != to && from != 0) {
      records.delete(StoreKeys.leased(from, key), PRESENT);
    }
    if (from != to && to != 0) {
      records.putNew(StoreKeys.leased(to, key), PRESENT);
    }
  }
}
