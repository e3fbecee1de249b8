package synod.client.recipe;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.InternalClient;
import synod.client.Lease;
import synod.client.RangeResult;
import synod.client.SynodClient;
import synod.client.Watch;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.concurrent.Causes;
import synod.model.KeyChange;
import synod.model.Reason;

/**
 * One request for a lock or leadership. A waiting request that loses its place in the queue, as in
 * an outage, joins the queue again.
 *
 * <p>The creator must either take the ownership from {@link #granted} or call {@link #withdraw}. A
 * future cannot enforce this rule, so applications never see this class. Thread-safe.
 */
final class LockRequest {
  private static final Logger LOG = LoggerFactory.getLogger(LockRequest.class);

  private final SynodClient client;
  private final LockQueue queue;
  private final byte[] value;
  private final boolean waits;
  private final CompletableFuture<Optional<Ownership>> granted = new CompletableFuture<>();

  /** This request's latest key in the queue; null until the request has joined the queue. */
  private volatile @Nullable Ownership place;

  private volatile boolean hasFailed;

  private LockRequest(LockQueue queue, byte[] value, boolean waits) {
    this.client = queue.client();
    this.queue = queue;
    this.value = value;
    this.waits = waits;
  }

  /**
   * @param waits whether to wait for other holders and for an unavailable store
   */
  static LockRequest start(LockQueue queue, byte[] value, boolean waits) {
    LockRequest request = new LockRequest(queue, value, waits);
    request.attempt();
    return request;
  }

  /**
   * Completes with the ownership, or with an empty result if the lock is taken and this request
   * does not wait. Fails if retrying would not help.
   */
  CompletableFuture<Optional<Ownership>> granted() {
    return granted;
  }

  /** Leaves the queue, and releases the ownership if it has already been granted. */
  CompletionStage<?> withdraw() {
    // A key that is created after this line is released by queued().
    granted.cancel(false);
    Ownership last = place;
    return last == null ? CompletableFuture.completedStage(null) : last.release();
  }

  private void attempt() {
    if (client.isClosed()) {
      failed(unavailable("the client is closed"));
    } else if (!granted.isDone()) {
      InternalClient.borrowLease(client, queue.ttl())
          .whenComplete(
              (lease, failure) -> {
                if (failure == null) {
                  join(lease);
                } else {
                  failed(failure);
                }
              });
    }
  }

  private void join(Lease lease) {
    if (granted.isDone() || client.isClosed()) {
      InternalClient.giveBack(lease);
      attempt();
      return;
    }
    client
        .transact(queue.join(lease, value, waits))
        .whenComplete(
            (joined, failure) -> {
              if (failure != null) {
                // The key may have been created. Revoking the lease deletes it.
                Retries.revoke(client, lease);
                if (failure instanceof LeaseEndedException) {
                  attempt();
                } else {
                  failed(failure);
                }
              } else if (joined.succeeded() || waits) {
                Ownership own = new Ownership(client, lease, queue.key(lease), joined.revision());
                queued(own, joined.succeeded());
              } else {
                InternalClient.giveBack(lease);
                granted.complete(Optional.empty());
              }
            });
  }

  private void queued(Ownership own, boolean isFirst) {
    place = own;
    CompletableFuture<Void> atFront = new CompletableFuture<>();
    own.ended().thenAccept(why -> atFront.completeExceptionally(unavailable(why)));
    atFront.whenComplete(
        (reached, failure) -> {
          if (failure == null && own.isHeld() && granted.complete(Optional.of(own))) {
            own.checkKeyLater();
          } else {
            own.release();
            failed(failure != null ? failure : unavailable("the lease was not renewed in time"));
          }
        });
    if (granted.isDone()) {
      own.release();
    } else if (isFirst) {
      atFront.complete(null);
    } else {
      findPredecessor(own, atFront);
    }
  }

  private void findPredecessor(Ownership own, CompletableFuture<Void> atFront) {
    if (atFront.isDone()) {
      return;
    }
    // No new predecessor can appear, so if the first read finds none, there is still none later.
    CompletableFuture<RangeResult> previous = client.range(queue.predecessor(own));
    client
        .get(own.key())
        .thenAcceptBoth(
            previous,
            (read, found) -> {
              if (!own.isOwnKey(read)) {
                atFront.completeExceptionally(unavailable("the request's key was deleted"));
              } else if (found.entries().isEmpty()) {
                atFront.complete(null);
              } else {
                awaitDeletion(found, own, atFront);
              }
            })
        .exceptionally(
            failure -> {
              if (Retries.isTransient(client, failure)) {
                Retries.later(client, () -> findPredecessor(own, atFront));
              } else {
                atFront.completeExceptionally(failure);
              }
              return null;
            });
  }

  private void awaitDeletion(RangeResult previous, Ownership own, CompletableFuture<Void> atFront) {
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    Watch watch =
        client.watch(
            previous.entries().get(0).key(),
            previous.revision() + 1,
            (changes, revision) -> {
              if (changes.stream().anyMatch(KeyChange::isDelete)) {
                deleted.complete(null);
              }
            });
    watch.ended().whenComplete((end, failure) -> findPredecessor(own, atFront));
    deleted.thenRun(watch::close);
    atFront.whenComplete((reached, failure) -> watch.close());
  }

  private void failed(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (!waits || !Retries.isTransient(client, cause)) {
      granted.completeExceptionally(cause);
    } else if (!granted.isDone()) {
      String format = "The request for {} waits until the store is available: {}";
      if (hasFailed) {
        LOG.debug(format, queue.name(), cause.getMessage());
      } else {
        LOG.info(format, queue.name(), cause.getMessage());
      }
      hasFailed = true;
      Retries.later(client, this::attempt);
    }
  }

  private static RefusedException unavailable(String why) {
    return new RefusedException(Reason.UNAVAILABLE, why);
  }

  /** Returns the exception that a blocked caller throws for a failure of {@link #granted}. */
  static RefusedException refusal(String name, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    Reason reason =
        cause instanceof RefusedException refused ? refused.reason() : Reason.UNAVAILABLE;
    return new RefusedException(
        reason, "could not acquire " + name + ": " + cause.getMessage(), cause);
  }
}
