package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.LeaseBudget;

/**
 * The queue of a lock, semaphore, election or group, as one kind of request sees it. The queue
 * consists of the keys that start with its prefix, in creation order. Each key ends with the ID of
 * its lease. For locks and elections, etcd's clients use the same scheme.
 *
 * <p>Invariant: a request is granted only when fewer than {@code capacity} conflicting keys are
 * older than its own key. No older key can appear later, so a grant stays valid as long as the key
 * exists, and no request overtakes an earlier request that conflicts with it. A writer that has
 * downgraded no longer conflicts with readers.
 *
 * @param name the recipe's name, for messages
 * @param ttl the TTL of the leases that this process attaches its keys to
 * @param label the part of a request's key between the prefix and the lease
 * @param conflicts the keys that a request may have to wait for
 */
record LockQueue(
    SynodClient client,
    String name,
    String prefix,
    Duration ttl,
    String label,
    KeyRange conflicts,
    int capacity) {
  static final byte[] NO_VALUE = {};

  /**
   * The value of a writer's key after a downgrade. The writer keeps its key, because a new key
   * would be behind the waiting writers.
   */
  static final byte[] DOWNGRADED = "read".getBytes(UTF_8);

  /** Sorts after every hexadecimal lease ID, so the keys of exclusive requests form a range. */
  private static final String READER = "read/";

  LockQueue {
    LeaseBudget.requireValid(ttl);
  }

  /** A request waits for all earlier requests. */
  static LockQueue exclusive(SynodClient client, String name, String prefix, Duration ttl) {
    return counting(client, name, prefix, ttl, 1);
  }

  /** A request waits until fewer than {@code permits} earlier requests remain. */
  static LockQueue counting(
      SynodClient client, String name, String prefix, Duration ttl, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("permits is " + permits + "; it must be at least 1");
    }
    KeyRange all = KeyRange.withPrefix(prefix.getBytes(UTF_8));
    return new LockQueue(client, name, prefix, ttl, "", all, permits);
  }

  /** A request never waits, because at most one key conflicts, which is below the capacity. */
  static LockQueue open(
      SynodClient client, String name, String prefix, Duration ttl, String label) {
    return new LockQueue(client, name, prefix, ttl, label, KeyRange.of(prefix.getBytes(UTF_8)), 2);
  }

  /** Returns the readers' side of an {@link #exclusive} queue, which waits for earlier writers. */
  LockQueue shared() {
    KeyRange writers = new KeyRange(conflicts.key(), (prefix + READER).getBytes(UTF_8));
    return new LockQueue(client, name, prefix, ttl, READER, writers, 1);
  }

  boolean isShared() {
    return label.equals(READER) && capacity == 1;
  }

  byte[] key(Lease lease) {
    return (prefix + label + lease.name()).getBytes(UTF_8);
  }

  /**
   * Returns the transaction that joins the queue. Its condition holds if there was no conflicting
   * key. It executes no step if the request has not joined.
   *
   * @param waits whether to join even if the request is certain to wait
   */
  Txn join(Lease lease, byte[] value, boolean waits) {
    Txn join =
        client
            .transaction()
            .when(conflicts, Txn.KeyField.CREATE_REVISION, Txn.Operator.EQUAL, 0)
            .put(key(lease), value, lease);
    boolean mayBeGranted = capacity > 1 || isShared();
    return waits || mayBeGranted ? join.orElse().put(key(lease), value, lease) : join;
  }

  /** Selects up to {@code capacity} conflicting keys that directly precede the given key. */
  RangeQuery predecessors(Ownership queueEntry) {
    RangeQuery keys =
        RangeQuery.of(conflicts)
            .orderBy(RangeQuery.SortBy.CREATE_REVISION)
            .createdUpTo(queueEntry.token() - 1)
            .descending()
            .limit(capacity);
    return isShared() ? keys : keys.keysOnly();
  }

  /**
   * Returns whether a request with these {@link #predecessors} is granted. If it is not, one of
   * them must change first.
   */
  boolean admits(List<KeyValue> predecessors) {
    // Only a holder can downgrade, so no other writer precedes a downgraded writer.
    return predecessors.size() < capacity
        || (isShared() && Arrays.equals(predecessors.get(0).value(), DOWNGRADED));
  }
}
