package synod.store.expiry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * Answers queries about leases and sessions from the stored records, one page per query.
 * Out-of-range limits are clamped.
 *
 * @param logTime the log time of the stored state, in milliseconds
 * @param revision the revision of the stored state, which is included in the answers
 */
public record ExpiryQueries(StoreReader store, long logTime, long revision) {
  /** Whether a lease exists and has not expired. */
  public boolean isOpen(long lease) {
    return lease != 0 && find(lease) != null;
  }

  private Query.@Nullable OpenLease find(long id) {
    byte[] stored = store.get(StoreKeys.lease(id));
    return stored == null ? null : toSummary(LeaseRecord.decode(id, stored));
  }

  /** Returns the keys that are attached to a lease. */
  public AccessControl.SortedKeys keys(long lease) {
    return Leases.keys(store, lease);
  }

  /** Returns a lease and a page of its keys. */
  public Query.LeaseAnswer lease(Query.GetLease query) {
    Query.OpenLease lease = find(query.id());
    List<byte[]> keys = new ArrayList<>();
    if (lease == null) {
      return new Query.LeaseAnswer(null, keys, false, revision);
    }
    int limit = Math.max(0, Math.min(query.limit(), KvLimits.MAX_LIST_LIMIT));
    long bytes = 0;
    byte[] from = after(StoreKeys.leased(query.id(), query.after()));
    try (StoreReader.Cursor leased = store.scan(from, StoreKeys.endOfLeased(query.id()))) {
      while (leased.next()) {
        byte[] key = StoreKeys.leasedKey(leased.key());
        bytes += key.length;
        if (keys.size() == limit || (bytes > KvLimits.MAX_PAGE_BYTES && !keys.isEmpty())) {
          return new Query.LeaseAnswer(lease, keys, true, revision);
        }
        keys.add(key);
      }
    }
    return new Query.LeaseAnswer(lease, keys, false, revision);
  }

  /**
   * Returns up to {@link KvLimits#MAX_LIST_LIMIT} leases with an ID above the given ID, in order.
   * Includes expired leases whose keys are awaiting deletion.
   */
  public List<Query.OpenLease> storedLeases(long after) {
    List<Query.OpenLease> page = new ArrayList<>();
    fill(
        page,
        KvLimits.MAX_LIST_LIMIT,
        after(StoreKeys.lease(after)),
        record -> {
          LeaseRecord lease = LeaseRecord.decode(StoreKeys.leaseId(record.key()), record.value());
          return new Query.OpenLease(
              lease.id(), lease.ttlMillis(), Math.max(0, lease.deadline() - logTime));
        });
    return page;
  }

  /** Returns a page of the open leases, ordered by id. */
  public Query.LeasesAnswer leases(Query.ListLeases query) {
    List<Query.OpenLease> page = new ArrayList<>();
    boolean more =
        fill(
            page,
            query.limit(),
            after(StoreKeys.lease(Math.max(0, query.after()))),
            record ->
                toSummary(LeaseRecord.decode(StoreKeys.leaseId(record.key()), record.value())));
    return new Query.LeasesAnswer(page, more, revision);
  }

  /**
   * Converts a lease for a query response. Returns null if the lease has expired and its keys are
   * awaiting deletion.
   */
  private Query.@Nullable OpenLease toSummary(LeaseRecord lease) {
    return lease.deadline() < logTime
        ? null
        : new Query.OpenLease(lease.id(), lease.ttlMillis(), lease.deadline() - logTime);
  }

  /** Returns a page of the open sessions, ordered by id. */
  public Query.SessionsAnswer sessions(Query.ListSessions query) {
    List<Query.OpenSession> page = new ArrayList<>();
    boolean more =
        fill(
            page,
            query.limit(),
            query.after() == null
                ? StoreKeys.start(StoreKeys.SESSIONS)
                : after(StoreKeys.session(query.after())),
            record -> {
              Session session = Session.decode(StoreKeys.sessionId(record.key()), record.value());
              return query.client().isEmpty() || query.client().equals(session.holder().client())
                  ? session.toSummary(logTime, lastResult(session) - session.acknowledged())
                  : null;
            });
    return new Query.SessionsAnswer(page, more, revision);
  }

  /**
   * Returns the sequence number of a session's last result, or the acknowledged number if it keeps
   * none. This is a binary search, because a scan would read all results, which can fill the disk.
   */
  private long lastResult(Session session) {
    long low = session.acknowledged();
    long high = session.windowEnd();
    try (StoreReader.Cursor results =
        store.scan(
            StoreKeys.result(session.id(), low), after(StoreKeys.result(session.id(), high)))) {
      while (low < high) {
        long middle = high - (high - low) / 2;
        results.seek(StoreKeys.result(session.id(), middle));
        if (results.next()) {
          low = StoreKeys.sequence(results.key());
        } else {
          high = middle - 1;
        }
      }
    }
    return low;
  }

  /**
   * Fills a page with records, starting at the given key and stopping at the end of its key space.
   *
   * @param select converts a record; returns null to skip it
   * @return whether more matching records follow the page
   */
  private <T> boolean fill(
      List<T> page, int limit, byte[] from, Function<StoreReader.Cursor, T> select) {
    int size = Math.max(1, Math.min(limit, KvLimits.MAX_LIST_LIMIT));
    try (StoreReader.Cursor cursor = store.scan(from, StoreKeys.end(from[0]))) {
      while (cursor.next()) {
        T selected = select.apply(cursor);
        if (selected != null) {
          if (page.size() == size) {
            return true;
          }
          page.add(selected);
        }
      }
    }
    return false;
  }

  private static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }
}
