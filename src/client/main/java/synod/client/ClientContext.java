package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.client.internal.Operations;
import synod.client.thread.Scheduler;
import synod.concurrent.Worker;
import synod.model.internal.Command;
import synod.model.request.Outcome;

/** The connections, clock, threads and leases of a {@link SynodClient}. Thread-safe. */
final class ClientContext {
  /** The part of the close timeout spent on leases. Unrevoked leases expire later. */
  private static final Duration REVOKING = Duration.ofSeconds(4);

  private final Worker worker;
  private final Scheduler scheduler;
  private final LeaseRenewer renewer;
  private final Operations operations;
  private final Revisions revisions;
  private final ChangeFeed feed = new ChangeFeed(this);
  private final LockHolds holds = new LockHolds();
  private final KeyUpdates updates = new KeyUpdates();
  private final LeaseKeeper leases = new LeaseKeeper();
  private final AtomicBoolean isClosed = new AtomicBoolean();

  ClientContext(Worker worker, Scheduler scheduler) {
    this.worker = worker;
    this.scheduler = scheduler;
    this.operations = new Operations(worker);
    this.renewer = new LeaseRenewer(operations, scheduler);
    this.revisions = new Revisions(this);
    worker
        .stopped()
        .whenComplete(
            (done, failure) -> {
              isClosed.set(true);
              leases.loseAll("the client has stopped");
            });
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

  Revisions revisions() {
    return revisions;
  }

  ChangeFeed feed() {
    return feed;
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
      CompletableFuture<Void> revoked = leases.revokeAll();
      scheduler.later(REVOKING, () -> revoked.complete(null));
      revoked.whenComplete((done, failure) -> worker.close());
    }
    return deliver(worker.finished().thenAccept(finished -> {}));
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
