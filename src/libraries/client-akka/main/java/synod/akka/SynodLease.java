package synod.akka;

import akka.actor.ExtendedActorSystem;
import akka.coordination.lease.LeaseException;
import akka.coordination.lease.LeaseSettings;
import akka.coordination.lease.LeaseTimeoutException;
import akka.coordination.lease.javadsl.Lease;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.client.GetResult;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.thread.SystemScheduler;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.platform.concurrent.Causes;

/**
 * An implementation of Akka's coordination lease that is backed by Synod, for Cluster Singleton,
 * Cluster Sharding and the Split Brain Resolver. Its settings are under {@code
 * akka.coordination.lease.synod}. Thread-safe.
 *
 * <p>The Akka lease is stored as a key that holds the owner's name and is attached to a Synod
 * lease. An owner that cannot renew the Synod lease considers it lost after three quarters of
 * {@code heartbeat-timeout}, measured on the owner's monotonic clock. Other owners can acquire the
 * Akka lease only after the full timeout.
 */
public final class SynodLease extends Lease {
  private final LeaseSettings settings;
  private final SynodClient client;
  private final String key;
  private final Duration operationTimeout;

  /** The most recent operation. Each operation starts after the previous one has finished. */
  private CompletionStage<?> last = CompletableFuture.completedStage(null);

  /** The Synod lease, or null while this owner does not hold the Akka lease. */
  private volatile synod.client.@Nullable Lease held;

  private volatile Consumer<Optional<Throwable>> whenLost = reason -> {};

  /** Creates the lease. Akka calls this constructor. */
  public SynodLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    this.key = settings.leaseConfig().getString("key-prefix") + settings.leaseName();
    this.client = LeaseClients.ID.get(system).client(settings.leaseConfig(), key);
    this.operationTimeout = settings.timeoutSettings().getOperationTimeout();
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  /**
   * Returns whether this owner holds the lease. Checks only the local clock and sends no request.
   */
  @Override
  public boolean checkLease() {
    synod.client.Lease lease = held;
    return lease != null && lease.isAlive();
  }

  @Override
  public CompletionStage<Boolean> acquire() {
    return acquire(reason -> {});
  }

  /**
   * Acquires the lease. The result is false if another owner holds it. If this owner already holds
   * it, only the callback is replaced.
   *
   * @param leaseLost called once with the reason if the lease is lost, but not after {@link
   *     #release}
   */
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLost) {
    return enqueue(
        outcome -> {
          synod.client.Lease before = held;
          if (before != null && !before.isAlive()) {
            lose(before, "it was not renewed in time");
          }
          whenLost = leaseLost;
          return checkLease() ? CompletableFuture.completedStage(true) : take(outcome);
        });
  }

  /**
   * Releases the lease, so that other owners need not wait for its TTL. Fails if this owner does
   * not hold it.
   */
  @Override
  public CompletionStage<Boolean> release() {
    return enqueue(
        outcome -> {
          synod.client.Lease lease = held;
          held = null;
          if (lease == null) {
            throw new LeaseException("cannot release " + this + ", which isn't held");
          }
          return lease.revoke().thenApply(revision -> true);
        });
  }

  /** Acquires the lease's key, unless another owner holds it. */
  private CompletionStage<Boolean> take(CompletableFuture<Boolean> outcome) {
    return client
        .get(key)
        .thenCompose(
            answer ->
                hasOtherOwner(answer)
                    ? CompletableFuture.completedStage(false)
                    : client
                        .grantLease(settings.timeoutSettings().getHeartbeatTimeout())
                        .thenCompose(lease -> take(answer, lease, outcome)));
  }

  private boolean hasOtherOwner(GetResult answer) {
    return answer.text().filter(owner -> !owner.equals(settings.ownerName())).isPresent();
  }

  private CompletionStage<Boolean> take(
      GetResult seen, synod.client.Lease lease, CompletableFuture<Boolean> outcome) {
    return client
        .transaction()
        .ifRevision(key, seen.modRevision())
        .put(key, settings.ownerName(), lease)
        .commit()
        .handle(
            (result, failure) -> {
              if (failure == null && result.succeeded() && hold(lease, outcome)) {
                revokePreviousLease(seen);
                return true;
              }
              lease.revoke();
              if (failure != null) {
                throw new CompletionException(failure);
              }
              return false;
            });
  }

  /**
   * Revokes the lease of an earlier process with the same owner name. If that process is still
   * running, its next renewal fails.
   */
  private void revokePreviousLease(GetResult seen) {
    long previous = seen.entry().map(KeyValue::lease).orElse(0L);
    if (previous != 0) {
      Operation revocation = new Operation.Write(new Command.RevokeLease(previous));
      InternalClient.operations(client).execute(revocation, null, done -> {});
    }
  }

  /**
   * Records the lease as held. Returns false if the lease is already lost or the acquire operation
   * has timed out.
   */
  private boolean hold(synod.client.Lease lease, CompletableFuture<Boolean> outcome) {
    held = lease;
    // The outcome runs the owner's callbacks, which may block, and must precede the news of a loss.
    CompletionStage<Void> removed =
        InternalClient.keyGone(client, key, lease).thenRun(() -> giveUp(lease));
    if (!lease.isAlive() || !outcome.complete(true)) {
      held = null;
      return false;
    }
    lease.lost().thenAccept(reason -> lose(lease, reason));
    removed.thenRun(() -> lose(lease, "its key was deleted or overwritten"));
    return true;
  }

  /** Ends a lease without its key, because another owner can now acquire the key. */
  private static void giveUp(synod.client.Lease lease) {
    if (lease.isAlive()) {
      lease.revoke();
    }
  }

  private void lose(synod.client.Lease lease, String reason) {
    Consumer<Optional<Throwable>> callback;
    synchronized (this) {
      if (held != lease) {
        return;
      }
      held = null;
      callback = whenLost;
    }
    callback.accept(Optional.of(new LeaseException(this + " is lost: " + reason)));
  }

  /** An asynchronous operation that may also throw immediately. */
  private interface Step {
    CompletionStage<Boolean> begin(CompletableFuture<Boolean> outcome);
  }

  /**
   * Starts an operation after the previous operation has finished. The result completes within
   * {@code lease-operation-timeout}. An operation that exceeds this timeout never acquires the
   * lease.
   */
  private synchronized CompletionStage<Boolean> enqueue(Step step) {
    // Unlike a plain future, this one times out on a thread on which callbacks may block.
    Pending<Boolean> outcome = Pending.of(new CompletableFuture<>());
    last =
        last.thenComposeAsync(before -> step.begin(outcome), SystemScheduler.CALLBACKS)
            .handle(
                (result, failure) ->
                    failure == null
                        ? outcome.complete(result)
                        : outcome.completeExceptionally(failure));
    return outcome
        .orTimeout(operationTimeout.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(toLeaseException(failure)));
  }

  private LeaseException toLeaseException(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof LeaseException known) {
      return known;
    }
    LeaseException seen =
        cause instanceof TimeoutException
            ? new LeaseTimeoutException(
                this + ": the store hasn't answered within " + operationTimeout.toMillis() + " ms")
            : new LeaseException(this + ": " + cause.getMessage());
    seen.initCause(cause);
    return seen;
  }

  @Override
  public String toString() {
    return "lease " + settings.leaseName() + " of " + settings.ownerName();
  }
}
