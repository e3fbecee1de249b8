package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import synod.model.KeyRange;
import synod.model.Selection.SortTarget;
import synod.model.Transaction;
import synod.model.Transaction.CompareTarget;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Step;

/**
 * The queue of a lock, semaphore, election or group, as one kind of request sees it. The queue
 * consists of the keys that start with {@code NAME/}, in creation order. Each key ends with the ID
 * of its lease. For locks and elections, etcd's clients use the same scheme.
 *
 * <p>Invariant: a request is granted only when fewer than {@code capacity} conflicting keys are
 * older than its own key. No older key can appear later, so a grant stays valid as long as the key
 * exists, and no request overtakes an earlier request that conflicts with it.
 *
 * @param ttl the TTL of the leases that this process attaches its keys to
 * @param label the part of a request's key between {@code NAME/} and the lease
 * @param conflicts the keys that a request may have to wait for
 * @param isUniform whether a request is refused unless all conflicting keys have its value
 */
record LockQueue(
    SynodClient client,
    String name,
    Duration ttl,
    String label,
    KeyRange conflicts,
    int capacity,
    boolean isUniform) {
  static final byte[] NO_VALUE = {};

  /** Sorts after every hexadecimal lease ID, so the keys of exclusive requests form a range. */
  private static final String READER = "read/";

  LockQueue {
    Objects.requireNonNull(client, "client");
    if (Objects.requireNonNull(name, "name").isEmpty()) {
      throw new IllegalArgumentException(
          "the name is empty; choose a name that no other keys start with");
    }
    Retries.checkTtl(ttl);
  }

  /** A request waits for all earlier requests. */
  static LockQueue exclusive(SynodClient client, String name, Duration ttl) {
    return new LockQueue(client, name, ttl, "", all(name), 1, false);
  }

  /** A request waits for the earlier {@link #exclusive} requests. */
  static LockQueue shared(SynodClient client, String name, Duration ttl) {
    KeyRange writers = new KeyRange(all(name).key(), (name + "/" + READER).getBytes(UTF_8));
    return new LockQueue(client, name, ttl, READER, writers, 1, false);
  }

  /** A request waits for a free permit. Its value must be the number of permits. */
  static LockQueue counting(SynodClient client, String name, Duration ttl, int permits) {
    return new LockQueue(client, name, ttl, "", all(name), permits, true);
  }

  /** A request never waits, because at most one key conflicts, which is below the capacity. */
  static LockQueue open(SynodClient client, String name, Duration ttl, String label) {
    return new LockQueue(client, name, ttl, label, KeyRange.of(all(name).key()), 2, false);
  }

  private static KeyRange all(String name) {
    return KeyRange.withPrefix((name + "/").getBytes(UTF_8));
  }

  /** Selects the keys of a queue, oldest first. */
  static RangeQuery keys(String name) {
    return RangeQuery.of(all(name)).orderBy(SortTarget.CREATE_REVISION);
  }

  byte[] key(Lease lease) {
    return (name + "/" + label + lease.name()).getBytes(UTF_8);
  }

  /**
   * Returns the transaction that joins the queue. Its condition holds if there was no conflicting
   * key. It executes no step if the request has not joined.
   *
   * @param waits whether to join even if the request is certain to wait
   */
  Transaction join(Lease lease, byte[] value, boolean waits) {
    List<Step> put = List.of(new Transaction.Put(key(lease), value, lease.id(), false));
    List<Step> otherwise = waits ? put : List.of();
    if (isUniform) {
      Comparison agrees = new Comparison(conflicts, CompareTarget.VALUE, Relation.EQUAL, 0, value);
      otherwise =
          List.of(
              new Transaction.NestedTransaction(new Transaction(List.of(agrees), put, List.of())));
    }
    Comparison isEmpty =
        new Comparison(conflicts, CompareTarget.CREATE_REVISION, Relation.EQUAL, 0, NO_VALUE);
    return new Transaction(List.of(isEmpty), put, otherwise);
  }

  /**
   * Selects up to {@code capacity} conflicting keys that directly precede the given key, without
   * their values. If there are that many, one of them must be deleted before the key is granted.
   */
  RangeQuery predecessors(Ownership place) {
    return RangeQuery.of(conflicts)
        .orderBy(SortTarget.CREATE_REVISION)
        .createdUpTo(place.token() - 1)
        .descending()
        .limit(capacity)
        .keysOnly();
  }
}
