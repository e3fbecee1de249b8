package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import synod.model.internal.LeaseBudget;
import synod.model.recipe.QueueRule;

/**
 * The queue of a lock, semaphore, election or group, as one kind of request sees it. Builds the
 * transactions and queries with which a request follows its {@link QueueRule}.
 *
 * @param name the recipe's name, for messages
 * @param ttl the TTL of the leases that this process attaches its keys to
 */
record LockQueue(SynodClient client, String name, String prefix, Duration ttl, QueueRule rule) {
  LockQueue {
    LeaseBudget.requireValid(ttl);
  }

  static LockQueue exclusive(SynodClient client, String name, String prefix, Duration ttl) {
    return new LockQueue(client, name, prefix, ttl, QueueRule.exclusive(prefix.getBytes(UTF_8)));
  }

  static LockQueue counting(
      SynodClient client, String name, String prefix, Duration ttl, int permits) {
    return new LockQueue(
        client, name, prefix, ttl, QueueRule.counting(prefix.getBytes(UTF_8), permits));
  }

  static LockQueue open(
      SynodClient client, String name, String prefix, Duration ttl, String label) {
    return new LockQueue(client, name, prefix, ttl, QueueRule.open(prefix.getBytes(UTF_8), label));
  }

  /** Returns the readers' side of an {@link #exclusive} queue. */
  LockQueue shared() {
    return new LockQueue(client, name, prefix, ttl, QueueRule.shared(prefix.getBytes(UTF_8)));
  }

  boolean isShared() {
    return rule.isShared();
  }

  byte[] key(Lease lease) {
    return (prefix + rule.label() + lease.name()).getBytes(UTF_8);
  }

  /** The value of the key of a request for a lock or a permit. */
  byte[] value() {
    return rule.value().getBytes(UTF_8);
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
            .when(rule.conflicts(), Txn.KeyField.CREATE_REVISION, Txn.Operator.EQUAL, 0)
            .put(key(lease), value, lease);
    boolean mayBeGranted = rule.capacity() > 1 || isShared();
    return waits || mayBeGranted ? join.orElse().put(key(lease), value, lease) : join;
  }

  /** Selects the keys before the given key that {@link QueueRule#admits} needs. */
  RangeQuery predecessors(Ownership queueEntry) {
    RangeQuery keys =
        RangeQuery.of(rule.conflicts())
            .orderBy(RangeQuery.SortBy.CREATE_REVISION)
            .createdUpTo(queueEntry.token() - 1)
            .descending()
            .limit(rule.capacity());
    return isShared() ? keys : keys.keysOnly();
  }
}
