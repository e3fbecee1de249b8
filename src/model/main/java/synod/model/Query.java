package synod.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** A read by a client. Reads don't go through the log. */
public sealed interface Query {
  /**
   * One key.
   *
   * @param maxValueBytes a larger value isn't given, but answered with {@link LargeValue}; for
   *     queries within a node alone, and no part of what is sent to another
   */
  record Get(byte[] key, int maxValueBytes) implements Query {
    public Get {
      Objects.requireNonNull(key, "key");
    }

    public Get(byte[] key) {
      this(key, Integer.MAX_VALUE);
    }
  }

  /**
   * The keys that begin with a prefix, in order of their bytes.
   *
   * @param prefix empty for all keys
   * @param after only keys behind this one; empty for no such bound
   * @param limit at most this many, at least 1
   * @param revision as of which, or {@link Range#PRESENT}; like the next, for queries within a node
   *     alone, and no part of what is sent to another
   * @param keysOnly whether to leave out the values, which are empty then
   * @param within only keys of this range; like the two before, for queries within a node alone
   */
  record ListKeys(
      byte[] prefix, byte[] after, int limit, long revision, boolean keysOnly, KeyRange within)
      implements Query {
    public ListKeys {
      Objects.requireNonNull(prefix, "prefix");
      Objects.requireNonNull(after, "after");
      Objects.requireNonNull(within, "within");
    }

    public ListKeys(byte[] prefix, byte[] after, int limit) {
      this(prefix, after, limit, Range.PRESENT, false, KeyRange.ALL);
    }
  }

  /**
   * The keys of a range as of a revision, with etcd's options. An answer is bounded in bytes and in
   * the keys that it looks at: {@link RangeAnswer#next} tells how to go on.
   *
   * @param revision {@link #PRESENT}, or the one to read; 0 is that of a store before its first
   *     change
   * @param changes {@link #ALL_CHANGES}, or the number of this revision's first changes that are
   *     seen: what a transaction saw in its middle
   * @param maxBytes a larger part isn't given, but answered with {@link LargeValue}; for queries
   *     within a node alone, and no part of what is sent to another
   */
  record Range(Selection selection, long revision, int changes, int maxBytes) implements Query {
    public static final long PRESENT = -1;
    public static final int ALL_CHANGES = Integer.MAX_VALUE;

    public Range {
      Objects.requireNonNull(selection, "selection");
    }

    public Range(Selection selection, long revision, int changes) {
      this(selection, revision, changes, Integer.MAX_VALUE);
    }

    public Range(Selection selection, long revision) {
      this(selection, revision, ALL_CHANGES);
    }
  }

  /**
   * The changes of keys that begin with a prefix, in the order of their revisions.
   *
   * @param prefix empty for all keys
   * @param from only changes of this revision or later ones
   * @param limit at most this many, at least 1
   * @param withPrevious whether to tell the versions that the changes have ended; for queries
   *     within a node alone, and no part of what is sent to another
   */
  record ListChanges(byte[] prefix, long from, int limit, boolean withPrevious) implements Query {
    public ListChanges {
      Objects.requireNonNull(prefix, "prefix");
    }

    public ListChanges(byte[] prefix, long from, int limit) {
      this(prefix, from, limit, false);
    }
  }

  /**
   * The open sessions, in the order of their ids.
   *
   * @param client only those of this client; empty for all
   * @param after only sessions behind this one; null for no such bound
   * @param limit at most this many, at least 1
   */
  record ListSessions(String client, SessionId after, int limit) implements Query {
    public ListSessions {
      Objects.requireNonNull(client, "client");
    }
  }

  /**
   * A lease, with some of its keys in the order of their bytes.
   *
   * @param after only keys behind this one; empty for no such bound
   * @param limit at most this many keys; 0 for none
   */
  record GetLease(long id, byte[] after, int limit) implements Query {
    public GetLease {
      Objects.requireNonNull(after, "after");
    }
  }

  /**
   * The open leases, in the order of their ids.
   *
   * @param after only leases with a higher id; 0 for all
   * @param limit at most this many, at least 1
   */
  record ListLeases(long after, int limit) implements Query {}

  /** An answer, as of one state of the store. */
  sealed interface Answer {
    /** The store's revision that was seen. */
    long revision();
  }

  /**
   * @param found the key's value and metadata, null if it doesn't exist
   */
  record KeyAnswer(KeyValue found, long revision) implements Answer {}

  /**
   * A part of a range. All parts together have the first keys in the selection's order, with their
   * own first ones.
   *
   * @param entries the first keys of this part, in the selection's order
   * @param more whether the limit has cut keys off; never if only their number was asked for
   * @param count the number of all keys in this part, whatever the limit and the bounds
   * @param next the key from which the next part begins; null if this is the last one
   * @param readAt the revision that was read, for the other parts
   */
  record RangeAnswer(
      List<KeyValue> entries, boolean more, long count, byte[] next, long readAt, long revision)
      implements Answer {
    public RangeAnswer {
      entries = List.copyOf(entries);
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
   * The revision can't be read: it is compacted if it is below the oldest one, else it is in the
   * future.
   *
   * @param oldest the oldest revision that can be read
   */
  record Unreadable(long oldest, long revision) implements Answer {}

  /** The key's value, or the part of the range, is larger than was asked for. */
  record LargeValue(long revision) implements Answer {}

  /**
   * @param changes all that match from the revision asked for up to the one before {@code next}
   * @param previous if asked for, the version that each of them has ended; null where there was
   *     none, or where they would be too large
   * @param next the revision to continue from
   * @param compacted changes up to this revision are compacted; if the requested one is among them,
   *     this holds no changes
   */
  record ChangesAnswer(
      List<KeyChange> changes, List<KeyValue> previous, long next, long compacted, long revision)
      implements Answer {
    public ChangesAnswer {
      changes = List.copyOf(changes);
      previous = Collections.unmodifiableList(new ArrayList<>(previous));
    }

    public ChangesAnswer(List<KeyChange> changes, long next, long compacted, long revision) {
      this(changes, List.of(), next, compacted, revision);
    }
  }

  /**
   * An open session.
   *
   * @param client the holder's address; empty for a gateway, or if it isn't known
   * @param node the node whose gateway opened it; empty if it isn't known
   * @param idleMillis the time since its last use, by the log's time
   */
  record OpenSession(SessionId id, String client, String node, long ttlMillis, long idleMillis) {}

  /**
   * @param more whether further sessions follow the last one
   */
  record SessionsAnswer(List<OpenSession> sessions, boolean more, long revision) implements Answer {
    public SessionsAnswer {
      sessions = List.copyOf(sessions);
    }
  }

  /**
   * An open lease.
   *
   * @param remainingMillis the time until it ends unless it is renewed, by the log's time
   */
  record OpenLease(long id, long ttlMillis, long remainingMillis) {}

  /**
   * @param found null if the lease is unknown or has ended
   * @param more whether further keys follow the last one
   */
  record LeaseAnswer(OpenLease found, List<byte[]> keys, boolean more, long revision)
      implements Answer {
    public LeaseAnswer {
      keys = List.copyOf(keys);
    }
  }

  /**
   * @param more whether further leases follow the last one
   */
  record LeasesAnswer(List<OpenLease> leases, boolean more, long revision) implements Answer {
    public LeasesAnswer {
      leases = List.copyOf(leases);
    }
  }

  /**
   * @param more whether further keys follow the last one
   * @param readAt the revision that was read
   */
  record PageAnswer(List<KeyValue> entries, boolean more, long readAt, long revision)
      implements Answer {
    public PageAnswer {
      entries = List.copyOf(entries);
    }

    /** A page of the present revision. */
    public PageAnswer(List<KeyValue> entries, boolean more, long revision) {
      this(entries, more, revision, revision);
    }
  }
}
