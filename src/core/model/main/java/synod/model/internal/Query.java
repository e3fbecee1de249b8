package synod.model.internal;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;

/** A client's read request. Reads are not written to the replicated log. */
public sealed interface Query {
  /** Reads one key. */
  record Get(byte[] key) implements Query {
    public Get {
      Objects.requireNonNull(key, "key");
    }
  }

  /**
   * Reads a range of keys at a revision, with etcd's options. Each answer is limited in size and in
   * the number of keys scanned; continue from {@link RangeAnswer#next}.
   *
   * @param revision the revision to read, or {@link #LATEST}
   * @param changes {@link #ALL_CHANGES}, or how many of that revision's changes are visible, to
   *     reproduce what a step in a transaction saw
   */
  record Range(Selection selection, long revision, int changes) implements Query {
    public static final long LATEST = -1;
    public static final int ALL_CHANGES = Integer.MAX_VALUE;

    public Range {
      Objects.requireNonNull(selection, "selection");
    }

    public Range(Selection selection, long revision) {
      this(selection, revision, ALL_CHANGES);
    }

    /**
     * Returns the query for one page of a range, in key order.
     *
     * @param range a range with an end, not a single key
     * @param after an exclusive lower bound, such as the last key of the previous page; empty for
     *     none
     * @param limit the maximum number of keys; 0 for no limit other than the size of an answer
     */
    public static Range page(
        KeyRange range, byte[] after, int limit, Selection.Content content, long revision) {
      KeyRange rest =
          Arrays.compareUnsigned(after, range.key()) < 0
              ? range
              : new KeyRange(Arrays.copyOf(after, after.length + 1), range.end());
      Selection.Bounds none = Selection.Bounds.NONE;
      return new Range(
          new Selection(rest, limit, Selection.SortTarget.KEY, false, none, none, content),
          revision);
    }
  }

  /**
   * Lists the changes to a range of keys, in revision order.
   *
   * @param wantPrevious whether each change includes the entry that it replaced
   * @param from the first revision to include, at least 1
   * @param position the number of changes to skip in revision {@code from}, counting all keys
   * @param limit the maximum number of changes, from 1 to {@link KvLimits#MAX_LIST_LIMIT}
   */
  record ListChanges(KeyRange keys, boolean wantPrevious, long from, int position, int limit)
      implements Query {
    public ListChanges {
      Objects.requireNonNull(keys, "keys");
    }

    /** Lists the changes to the keys with a prefix, from the start of a revision. */
    public ListChanges(byte[] prefix, long from, int limit) {
      this(KeyRange.withPrefix(prefix), false, from, 0, limit);
    }

    /** Returns the query for the page that follows the given page. */
    public ListChanges after(ChangesAnswer page) {
      return new ListChanges(keys, wantPrevious, page.next(), page.position(), limit);
    }
  }

  /**
   * Lists the open sessions, ordered by id.
   *
   * @param client the address of the client whose sessions are listed; empty for all
   * @param after an exclusive lower bound; null for none
   * @param limit the maximum number of sessions, from 1 to {@link KvLimits#MAX_LIST_LIMIT}
   */
  record ListSessions(String client, @Nullable SessionId after, int limit) implements Query {
    public ListSessions {
      Objects.requireNonNull(client, "client");
    }
  }

  /**
   * Reads a lease and a page of its keys, in byte order.
   *
   * @param after an exclusive lower bound on the keys; empty for none
   * @param limit the maximum number of keys, from 0 to {@link KvLimits#MAX_LIST_LIMIT}
   */
  record GetLease(long id, byte[] after, int limit) implements Query {
    public GetLease {
      Objects.requireNonNull(after, "after");
    }
  }

  /**
   * Lists the open leases, ordered by id.
   *
   * @param after an exclusive lower bound on the id; 0 for all
   * @param limit the maximum number of leases, from 1 to {@link KvLimits#MAX_LIST_LIMIT}
   */
  record ListLeases(long after, int limit) implements Query {}

  /**
   * Reads only the store's current and compacted revisions. As a linearizable read, it also ensures
   * that the replica is up to date.
   *
   * @param keys the keys that the sender must be permitted to read; does not affect the answer
   */
  record Revisions(KeyRange keys) implements Query {
    public Revisions {
      Objects.requireNonNull(keys, "keys");
    }

    /** Creates a query for a sender that may read all keys. */
    public Revisions() {
      this(KeyRange.ALL);
    }
  }

  /** A query that the node answers without its replica, whatever consistency the read asks for. */
  sealed interface OfCluster extends Query {}

  /** Lists the members as far as the node knows them. */
  record ListMembers() implements OfCluster {}

  /** Polls all members. If a member is silent, the answer takes about a second. */
  record GetHealth() implements OfCluster {}

  /** The answer to a query, read from one consistent state of the store. */
  sealed interface Answer {
    /** The store's revision when the query was answered. */
    long revision();
  }

  /**
   * @param compacted the latest compacted revision; 0 if there is none
   */
  record RevisionsAnswer(long compacted, long revision) implements Answer {}

  /**
   * @param found the key's value and metadata, null if it doesn't exist
   */
  record KeyAnswer(@Nullable KeyValue found, long revision) implements Answer {}

  /**
   * One part of the response to a range query. To get the first keys of the whole range, merge the
   * entries of all parts in the selection's order.
   *
   * @param entries the first keys of this part, in the selection's order
   * @param more whether the limit excluded any keys; always false if only the count was requested
   * @param count the number of keys in this part, regardless of the limit and the revision bounds
   * @param next the key at which the next part starts; null if this is the last part
   * @param readAt the revision that was read; the remaining parts must be read at the same revision
   */
  record RangeAnswer(
      List<KeyValue> entries,
      boolean more,
      long count,
      byte @Nullable [] next,
      long readAt,
      long revision)
      implements Answer {
    // Not a compact constructor, because javac would omit @Nullable from its parameter.
    public RangeAnswer(
        List<KeyValue> entries,
        boolean more,
        long count,
        byte @Nullable [] next,
        long readAt,
        long revision) {
      this.entries = List.copyOf(entries);
      this.more = more;
      this.count = count;
      this.next = next;
      this.readAt = readAt;
      this.revision = revision;
    }

    /** Whether keys were left out, because of either the limit or the size of the answer. */
    public boolean isTruncated() {
      return more || next != null;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof RangeAnswer that
          && entries.equals(that.entries)
          && more == that.more
          && count == that.count
          && Arrays.equals(next, that.next)
          && readAt == that.readAt
          && revision == that.revision;
    }

    @Override
    public int hashCode() {
      return Objects.hash(entries, more, count, Arrays.hashCode(next), readAt, revision);
    }
  }

  /**
   * The requested revision cannot be read. It has been compacted if it is below {@code oldest};
   * otherwise it is in the future.
   *
   * @param oldest the oldest readable revision
   */
  record Unreadable(long oldest, long revision) implements Answer {}

  /**
   * A page of changes. It may end inside a revision.
   *
   * @param changes all matching changes from the requested position up to, but excluding, {@code
   *     position} in revision {@code next}
   * @param next the revision to continue from; all earlier revisions are complete
   * @param position the position in that revision to continue from; the same on every node
   * @param compacted the latest compacted revision; if the requested revision is not above it,
   *     {@code changes} is empty
   */
  record ChangesAnswer(
      List<KeyChange> changes, long next, int position, long compacted, long revision)
      implements Answer {
    public ChangesAnswer {
      changes = List.copyOf(changes);
    }

    /** Creates a page that ends at a revision boundary. */
    public ChangesAnswer(List<KeyChange> changes, long next, long compacted, long revision) {
      this(changes, next, 0, compacted, revision);
    }
  }

  /**
   * An open session.
   *
   * @param client the holder's address; empty for a gateway's own session
   * @param node the node whose gateway opened the session
   * @param idleMillis the time since the session's last use, measured in log time
   * @param results the number of results that the session keeps for retries. Sequence numbers that
   *     the client has skipped count too.
   */
  record OpenSession(
      SessionId id, String client, String node, long ttlMillis, long idleMillis, long results) {}

  /**
   * A page of open sessions.
   *
   * @param more whether more sessions follow this page
   */
  record SessionsAnswer(List<OpenSession> sessions, boolean more, long revision) implements Answer {
    public SessionsAnswer {
      sessions = List.copyOf(sessions);
    }
  }

  /**
   * An open lease.
   *
   * @param remainingMillis the time until the lease expires unless it is renewed, measured in log
   *     time
   */
  record OpenLease(long id, long ttlMillis, long remainingMillis) {}

  /**
   * A lease and a page of its keys.
   *
   * @param found null if the lease is unknown or has ended
   * @param more whether more keys follow this page
   */
  record LeaseAnswer(@Nullable OpenLease found, List<byte[]> keys, boolean more, long revision)
      implements Answer {
    public LeaseAnswer {
      keys = List.copyOf(keys);
    }
  }

  /**
   * A page of open leases.
   *
   * @param more whether more leases follow this page
   */
  record LeasesAnswer(List<OpenLease> leases, boolean more, long revision) implements Answer {
    public LeasesAnswer {
      leases = List.copyOf(leases);
    }
  }

  /** The answer to {@link ListMembers}. */
  record MembersAnswer(List<ClusterMember> members, long revision) implements Answer {
    public MembersAnswer {
      members = List.copyOf(members);
    }
  }

  /** The answer to {@link GetHealth}. */
  record HealthAnswer(HealthReport report, long revision) implements Answer {}
}
