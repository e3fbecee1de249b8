package synod.client.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.Range;
import synod.client.SynodClient;
import synod.client.TxnResult;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.concurrent.Causes;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Selection.Order;
import synod.model.Transaction;
import synod.model.Transaction.Comparison;
import synod.model.Transaction.Relation;
import synod.model.Transaction.Target;
import synod.model.request.Outcome.Reason;

/**
 * The queue for a lock or election. It consists of the keys {@code NAME/LEASE} in creation order.
 * The creator of the first key holds the lock or leadership, and every other contender waits for
 * the preceding key to be deleted. etcd's clients use the same scheme.
 */
final class LockQueue {
  private static final byte[] NO_VALUE = {};

  private final SynodClient client;
  private final String name;
  private final Duration ttl;

  LockQueue(SynodClient client, String name, Duration ttl) {
    this.client = client;
    this.name = name;
    this.ttl = ttl;
  }

  /** The queue's keys, oldest first. */
  Range keys() {
    return Range.prefix(name + "/").orderBy(Order.CREATE_REVISION);
  }

  /** Reads the key and value of the current owner. */
  Pending<Optional<KeyValue>> owner() {
    return Pending.of(
        client.range(keys().limit(1)).thenApply(read -> read.entries().stream().findFirst()));
  }

  /** Joins the queue. Completes when the request reaches the front. */
  Pending<Ownership> enter(byte[] value) {
    Pending<Ownership> turn = new Pending<>();
    enter(value, true, turn);
    return turn;
  }

  /**
   * Joins the queue. If the timeout expires first, leaves the queue and completes with an empty
   * result.
   *
   * @param timeout how long to wait; if zero, the request joins the queue only if the queue is
   *     empty
   */
  Pending<Optional<Ownership>> enter(byte[] value, Duration timeout) {
    Pending<Ownership> turn = new Pending<>();
    Pending<Optional<Ownership>> result = new Pending<>();
    turn.whenComplete(
        (owned, failure) -> {
          if (turn.isCancelled()) {
            result.complete(Optional.empty());
          } else if (failure != null) {
            result.completeExceptionally(Causes.unwrap(failure));
          } else if (!result.complete(Optional.of(owned))) {
            owned.release();
          }
        });
    result.whenComplete((owned, failure) -> turn.cancel(false));
    enter(value, !timeout.isZero(), turn);
    if (!timeout.isZero()) {
      Future<?> timer = client.scheduler().later(timeout, () -> result.complete(Optional.empty()));
      result.whenComplete((owned, failure) -> timer.cancel(false));
    }
    return result;
  }

  /**
   * @param waits whether to join a non-empty queue; if false, {@code turn} is cancelled instead
   */
  private void enter(byte[] value, boolean waits, Pending<Ownership> turn) {
    if (turn.isDone()) {
      return;
    }
    client
        .borrowLease(ttl)
        .whenComplete(
            (lease, failure) -> {
              if (failure == null) {
                enter(value, waits, turn, lease);
              } else {
                turn.completeExceptionally(Causes.unwrap(failure));
              }
            });
  }

  private void enter(byte[] value, boolean waits, Pending<Ownership> turn, Lease lease) {
    byte[] key = (name + "/" + lease.name()).getBytes(UTF_8);
    List<Transaction.Step> put = List.of(new Transaction.Put(key, value, lease.id(), false));
    Comparison nobodyElse =
        new Comparison(
            KeyRange.withPrefix((name + "/").getBytes(UTF_8)),
            Target.CREATE_REVISION,
            Relation.EQUAL,
            0,
            NO_VALUE);
    client
        .transact(new Transaction(List.of(nobodyElse), put, waits ? put : List.of()), null)
        .whenComplete(
            (entered, failure) -> {
              if (failure == null) {
                if (entered.succeeded() || waits) {
                  begin(new Ownership(client, lease, key, entered.revision()), entered, turn);
                } else {
                  lease.giveBack();
                  turn.cancel(false);
                }
                return;
              }
              lease.revoke();
              if (Causes.unwrap(failure) instanceof LeaseEndedException) {
                // The pooled lease has expired meanwhile. Retry with another lease.
                enter(value, waits, turn);
              } else {
                turn.completeExceptionally(Causes.unwrap(failure));
              }
            });
  }

  private void begin(Ownership place, TxnResult entered, Pending<Ownership> turn) {
    if (!entered.succeeded()) {
      new QueuedRequest(client, before(place), place, turn).begin();
    } else if (!place.begin(turn)) {
      place.release();
      turn.completeExceptionally(
          new RefusedException(
              Reason.UNAVAILABLE,
              name + " was lost before the store responded: try again, or use a longer TTL"));
    }
  }

  /**
   * Returns the range that selects the key preceding the given request in the queue. The key's
   * value is omitted.
   */
  private Range before(Ownership place) {
    return keys().createdUpTo(place.token() - 1).descending().limit(1).keysOnly();
  }
}
