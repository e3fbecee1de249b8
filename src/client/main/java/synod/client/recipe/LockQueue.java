package synod.client.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import synod.client.Lease;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.model.KeyRange;
import synod.model.Selection.SortTarget;
import synod.model.Transaction;
import synod.model.Transaction.CompareTarget;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;

/**
 * The queue for a lock or election. It consists of the keys {@code NAME/LEASE} in creation order.
 * The creator of the first key holds the lock or leadership, and every other contender waits for
 * the preceding key to be deleted. etcd's clients use the same scheme.
 *
 * @param ttl the TTL of the leases that this process attaches its keys to
 */
record LockQueue(SynodClient client, String name, Duration ttl) {
  LockQueue {
    Objects.requireNonNull(client, "client");
    Objects.requireNonNull(name, "name");
    Retries.checkTtl(ttl);
  }

  /** Selects the keys of a queue, oldest first. */
  static RangeQuery keys(String name) {
    return RangeQuery.prefix(name + "/").orderBy(SortTarget.CREATE_REVISION);
  }

  byte[] key(Lease lease) {
    return (name + "/" + lease.name()).getBytes(UTF_8);
  }

  /**
   * Returns the transaction that joins the queue. Its condition holds if the queue was empty.
   *
   * @param waits whether to join a queue that is not empty
   */
  Transaction join(Lease lease, byte[] value, boolean waits) {
    List<Transaction.Step> put = List.of(new Transaction.Put(key(lease), value, lease.id(), false));
    Comparison isEmpty =
        new Comparison(
            KeyRange.withPrefix((name + "/").getBytes(UTF_8)),
            CompareTarget.CREATE_REVISION,
            Relation.EQUAL,
            0,
            new byte[0]);
    return new Transaction(List.of(isEmpty), put, waits ? put : List.of());
  }

  /** Selects the key that precedes the given key in the queue, without its value. */
  RangeQuery predecessor(Ownership place) {
    return keys(name).createdUpTo(place.token() - 1).descending().limit(1).keysOnly();
  }
}
