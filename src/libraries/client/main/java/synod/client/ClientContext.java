package synod.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.logging.Log;
import synod.model.LossReason;
import synod.model.internal.Command;
import synod.model.request.Outcome;
import synod.platform.concurrent.Worker;

/** The connections, clock, threads and leases of a {@link SynodClient}. Thread-safe. */
final class ClientContext {
  private static final Log LOG = Log.of(SynodClient.class);
  private static final Duration CLOSING = Duration.ofSeconds(5);

  /** The part of the close timeout spent on leases. Unrevoked leases expire later. */
  private static final Duration REVOKING = Duration.ofSeconds(4);

  private final Worker worker;
  private final Scheduler scheduler;
  private final LeaseRenewer renewer;
  private final Operations operations;
  private final Set<Watch> watches = ConcurrentHashMap.newKeySet();
  private final RetryLogger watchRetries = new RetryLogger(this, "watch for changes");
  private final LockHolds holds = new LockHolds();
  private final KeyUpdates updates = new KeyUpdates();
  private final LeaseKeeper leases = new LeaseKeeper();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final CompletionStage<Void> stopped;
  private volatile ObservedRevisions history;

  ClientContext(Worker worker, Scheduler scheduler) {
    this.worker = worker;
    this.scheduler = scheduler;
    this.operations = new Operations(worker);
    this.renewer = new LeaseRenewer(operations, scheduler, new RetryLogger(this, "renew leases"));
    this.history = new ObservedRevisions(this);
    operations.onStoreReplaced(this::storeReplaced);
    stopped = worker.stopped().handle((done, failure) -> true).thenRun(this::stop);
  }

  private void stop() {
    isClosed.set(true);
    leases.loseAll(new Loss(LossReason.CLOSED, "the client has stopped"));
    watches.forEach(Watch::check);
    scheduler.release();
  }

  /** The new cluster may use the old revisions and lease IDs for something else. */
  private void storeReplaced() {
    history = new ObservedRevisions(this);
    leases.loseAll(new Loss(LossReason.STORE_REPLACED, "another cluster has replaced the store"));
    watches.forEach(Watch::check);
  }

  Operations operations() {
    return operations;
  }

  LeaseRenewer renewer() {
    return renewer;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  /** Returns the history of the cluster that answered last. */
  ObservedRevisions history() {
    return history;
  }

  /** Returns the watches that have not ended. */
  Set<Watch> watches() {
    return watches;
  }

  /** All watches share one log, so that an outage causes one warning instead of thousands. */
  RetryLogger watchRetries() {
    return watchRetries;
  }

  LockHolds holds() {
    return holds;
  }

  KeyUpdates updates() {
    return updates;
  }

  LeaseKeeper leases() {
    return leases;
  }

  boolean isClosed() {
    return isClosed.get();
  }

  Pending<Void> close() {
    if (isClosed.compareAndSet(false, true)) {
      notifyAndRevokeLeases(lease -> true).thenRun(worker::close);
    }
    return deliver(stopped.thenCompose(done -> worker.finished()).thenAccept(finished -> {}));
  }

  /** Notifies the holders of leases and then revokes them, for a limited time. Never fails. */
  CompletionStage<Void> notifyAndRevokeLeases(Predicate<Lease> which) {
    CompletableFuture<Void> revoked = leases.revokeAll(which);
    scheduler.later(
        REVOKING,
        () -> {
          if (!revoked.isDone()) {
            LOG.warn(
                "A lock is still in use, or the cluster does not answer. The remaining leases are left to expire");
          }
          revoked.complete(null);
        });
    return revoked.exceptionally(failure -> null);
  }

  /** Waits for a client to close, as {@link SynodClient#close} describes. */
  static void awaitClosed(Pending<Void> closed) {
    try {
      closed.get(CLOSING.toMillis(), TimeUnit.MILLISECONDS);
      SystemScheduler.awaitThreads();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException e) {
      LOG.warn("The client has not stopped yet, and continues to close in the background");
    } catch (ExecutionException e) {
      LOG.warn("The client has failed to close", e);
    }
  }

  /**
   * @param timeout the timeout, or null for the client's default
   * @param reader converts the outcome, or throws if its result is an error
   */
  <T> Pending<T> write(
      Command command, @Nullable Duration timeout, Function<Outcome.Written, T> reader) {
    return deliver(operations.write(command, timeout, reader));
  }

  /** Returns the result that application code sees, whose callbacks may block. */
  <T> Pending<T> deliver(CompletionStage<T> response) {
    return Pending.delivered(response, scheduler.completions());
  }
}
