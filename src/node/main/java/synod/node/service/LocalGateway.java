package synod.node.service;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.runtime.ReaderThreads;
import synod.node.status.NodeStatus;
import synod.node.status.RequestQueue;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.ReadView;
import synod.store.ReadViews;

/**
 * The node's gateway for non-actor code. Every request gets exactly one outcome, no later than its
 * timeout, even if the gateway fails meanwhile. Requests that are submitted before the gateway next
 * runs are handled together, so all reads of one turn of the loop share a barrier. Thread-safe.
 */
public final class LocalGateway {
  private final boolean hasGateway;
  private final NodeStatus status;
  private final Executor answers;
  private final Executor readers;
  private final ClusterQueries cluster;

  /**
   * On a node without the gateway role, all requests are refused.
   *
   * @param answers the executor on which outcomes are completed. It is called on the node's loop,
   *     or on a reader thread if a previous value had to be read from the disk
   */
  public LocalGateway(NodeServices services, Executor answers) {
    this.answers = answers;
    readers = ReaderThreads.of(services.system()).shortReads();
    status = services.status();
    cluster = new ClusterQueries(services);
    hasGateway = services.gateway() != null;
  }

  /**
   * Executes an operation for this node or the embedding application, without permission checks.
   * Client requests go through {@link ClientGateway} instead.
   *
   * @param session null to use the gateway's own session
   */
  public CompletionStage<Outcome> submit(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    return submitForClient(
        operation instanceof Operation.Write write
            ? new Operation.Write(
                status.access().authorized(Principal.NODE, false, write.command()))
            : operation,
        session,
        timeout);
  }

  /** Submits an operation whose principal the caller has already set. */
  CompletionStage<Outcome> submitForClient(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    if (!hasGateway) {
      return refused("this node runs no gateway; send the request to a node that does");
    }
    if (status.view().membership() == NodeStatus.Membership.REMOVED) {
      // A removed node's replica is no longer updated, and neither are its users and roles.
      return refused("this node is no member any more; send the request to one that is");
    }
    if (operation instanceof Operation.Read read && read.query() instanceof Query.OfCluster query) {
      return cluster.answer(query, timeout).thenApplyAsync(outcome -> outcome, answers);
    }
    if (operation instanceof Operation.Write write && write.command().wantPrevious()) {
      ReadViews.Reservation reservation = status.views().reserve();
      return forward(operation, session, timeout)
          .thenApplyAsync(outcome -> withPrevious(outcome, reservation), readers)
          .thenApplyAsync(outcome -> outcome, answers)
          .whenComplete((outcome, failure) -> reservation.close());
    }
    return operation instanceof Operation.StaleRead && !status.hasBeenCurrent()
        ? afterCatchingUp(operation, session, timeout)
        : forward(operation, session, timeout);
  }

  private static Outcome withPrevious(Outcome outcome, ReadViews.Reservation reservation) {
    if (!(outcome instanceof Outcome.Written written
        && written.result() instanceof Result.Applied applied)) {
      return outcome;
    }
    Optional<Result.Applied> whole;
    try (ReadView view = reservation.pin(written.slot())) {
      whole = view == null ? Optional.empty() : view.withPrevious(applied);
    } catch (StorageFailure | TransientStorageFailure unreadable) {
      whole = Optional.empty();
    }
    return whole.isPresent()
        ? new Outcome.Written(whole.get(), written.slot())
        : new Outcome.Unknown("the write was applied, but this node lacks its previous value");
  }

  /**
   * Delays a stale read until a linearizable read has succeeded. A restarted replica may have lost
   * its latest changes, and could otherwise return older data than it did before the restart.
   */
  private CompletionStage<Outcome> afterCatchingUp(
      Operation read, Request.@Nullable Stamp session, Duration timeout) {
    long start = System.nanoTime();
    return forward(new Operation.LinearizableRead(new Query.Revisions()), null, timeout)
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.Answered) {
                long left = timeout.minusNanos(System.nanoTime() - start).toMillis();
                return forward(read, session, Duration.ofMillis(Math.max(1, left)));
              }
              return outcome instanceof Outcome.Refused refusal
                      && refusal.reason() == Reason.UNAVAILABLE
                  ? refused("this node has not caught up since its start: " + refusal.detail())
                  : CompletableFuture.completedFuture(outcome);
            });
  }

  private CompletionStage<Outcome> forward(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Request request = new Request(0, operation, session, timeout.toMillis());
    Consumer<Outcome> caller = done -> answers.execute(() -> outcome.complete(done));
    if (!status.requests().offer(new RequestQueue.Call(request, caller))) {
      NodeStatus.View view = status.view();
      return refused(
          view.cluster().isForming() && view.live()
              ? view.cluster().whyForming()
              : "the gateway of this node is down; nothing was sent");
    }
    // A retried command in a client session may be answered by a lagging replica.
    if (status.hasBeenCurrent() || session != null) {
      return outcome;
    }
    return outcome.thenApply(
        done -> {
          if (done instanceof Outcome.Answered || done instanceof Outcome.Written) {
            status.confirmCurrent(true);
          }
          return done;
        });
  }

  private static CompletionStage<Outcome> refused(String why) {
    return CompletableFuture.completedFuture(new Outcome.Refused(Reason.UNAVAILABLE, why));
  }
}
