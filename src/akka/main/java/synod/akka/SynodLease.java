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
import synod.client.SynodClient;
import synod.model.Command;
import synod.model.Query.KeyAnswer;
import synod.model.request.Operation;

/**
 * Akka's coordination lease on Synod, for Cluster Singleton, Cluster Sharding and the Split Brain
 * Resolver. Its settings are below {@code akka.coordination.lease.synod}.
 *
 * <p>It is a key whose value is the owner's name, and which belongs to a lease of the store. An
 * owner that can't renew that one has lost it after three quarters of {@code heartbeat-timeout} by
 * its own monotonic clock; the store lets others have it after the whole. May be used by any
 * thread.
 */
public final class SynodLease extends Lease {
  private final LeaseSettings settings;
  private final SynodClient client;
  private final String key;
  private final Duration patience;

  /** The latest operation: each waits for the end of the one before. */
  private CompletionStage<?> last = CompletableFuture.completedStage(null);

  /** Null while this owner doesn't hold it. */
  private volatile synod.client.Lease held;

  private volatile Consumer<Optional<Throwable>> whenLost;

  /** Called by Akka. */
  public SynodLease(LeaseSettings settings, ExtendedActorSystem system) {
    this.settings = settings;
    this.key = settings.leaseConfig().getString("key-prefix") + settings.leaseName();
    this.client = LeaseClients.ID.get(system).client(settings.leaseConfig(), key);
    this.patience = settings.timeoutSettings().getOperationTimeout();
  }

  @Override
  public LeaseSettings getSettings() {
    return settings;
  }

  /** Looks at the clock alone. */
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
   * False if another owner holds it. If this one does, only the callback is replaced.
   *
   * @param leaseLost called once with the reason if the lease is lost, but not after {@link
   *     #release}
   */
  @Override
  public CompletionStage<Boolean> acquire(Consumer<Optional<Throwable>> leaseLost) {
    return inTurn(
        outcome -> {
          synod.client.Lease before = held;
          if (before != null && !before.isAlive()) {
            lose(before, "it was not renewed in time");
          }
          whenLost = leaseLost;
          return checkLease() ? CompletableFuture.completedStage(true) : take(outcome);
        });
  }

  /** Fails if this owner doesn't hold it. Nobody else has to wait for the end of the ttl then. */
  @Override
  public CompletionStage<Boolean> release() {
    return inTurn(
        outcome -> {
          synod.client.Lease lease = held;
          held = null;
          if (lease == null) {
            throw new LeaseException("can't release " + this + ", which isn't held");
          }
          return lease.revoke().thenApply(revision -> true);
        });
  }

  /** Takes the key, unless another owner has it. */
  private CompletionStage<Boolean> take(CompletableFuture<Boolean> outcome) {
    return client
        .get(key)
        .thenCompose(
            answer ->
                isOthers(answer)
                    ? CompletableFuture.completedStage(false)
                    : client
                        .grantLease(settings.timeoutSettings().getHeartbeatTimeout())
                        .thenCompose(lease -> take(answer, lease, outcome)));
  }

  private boolean isOthers(KeyAnswer answer) {
    return answer.found() != null && !answer.found().text().equals(settings.ownerName());
  }

  private CompletionStage<Boolean> take(
      KeyAnswer seen, synod.client.Lease lease, CompletableFuture<Boolean> outcome) {
    long revision = seen.found() == null ? 0 : seen.found().modRevision();
    return client
        .transaction()
        .ifRevision(key, revision)
        .put(key, settings.ownerName(), lease)
        .commit()
        .handle(
            (result, failure) -> {
              if (failure == null && result.succeeded() && hold(lease, outcome)) {
                tellNamesake(seen);
                return true;
              }
              lease.revoke();
              if (failure != null) {
                throw new CompletionException(failure);
              }
              return false;
            });
  }

  /** A process that had the lease under the same name may still run: its next renewal fails. */
  private void tellNamesake(KeyAnswer seen) {
    if (seen.found() != null && seen.found().lease() != 0) {
      Operation revocation = new Operation.Write(new Command.RevokeLease(seen.found().lease()));
      client.execute(revocation, null, done -> {});
    }
  }

  /** False if the caller has been told already that it took too long. */
  private boolean hold(synod.client.Lease lease, CompletableFuture<Boolean> outcome) {
    held = lease;
    if (!lease.isAlive() || !outcome.complete(true)) {
      held = null;
      return false;
    }
    lease.lost().thenAccept(reason -> lose(lease, reason));
    return true;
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

  /** An operation that may fail at once. */
  private interface Step {
    CompletionStage<Boolean> begin(CompletableFuture<Boolean> outcome);
  }

  /**
   * Begins an operation when the one before has ended. The outcome comes within {@code
   * lease-operation-timeout}; an operation that took longer has no effect here.
   */
  private synchronized CompletionStage<Boolean> inTurn(Step step) {
    CompletableFuture<Boolean> outcome = new CompletableFuture<>();
    last =
        last.thenComposeAsync(before -> step.begin(outcome))
            .handle(
                (result, failure) ->
                    failure == null
                        ? outcome.complete(result)
                        : outcome.completeExceptionally(failure));
    return outcome
        .orTimeout(patience.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(asLeases(failure)));
  }

  private LeaseException asLeases(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof LeaseException known) {
      return known;
    }
    LeaseException seen =
        cause instanceof TimeoutException
            ? new LeaseTimeoutException(
                this + ": the store hasn't answered within " + patience.toMillis() + " ms")
            : new LeaseException(this + ": " + cause.getMessage());
    seen.initCause(cause);
    return seen;
  }

  @Override
  public String toString() {
    return "lease " + settings.leaseName() + " of " + settings.ownerName();
  }
}
