package synod.http.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.RequestOptions;
import synod.http.io.RequestTarget;
import synod.model.Principal;
import synod.model.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.service.ClientGateway;
import synod.node.status.NodeStatus;
import synod.paxos.Role;
import synod.server.MemoryBudget;
import synod.server.SharedResources;

/**
 * Executes reads for HTTP clients. A read that waits for a revision does so outside the gateway,
 * and ends when its client disconnects. A read whose response may be large reserves memory, but
 * only after the leader has answered, so that no memory is held while other nodes are unresponsive.
 * Confined to the event loop.
 */
public final class Reads {
  /** Maximum size of a value that is read without reserving memory. */
  static final int SMALL = 8 << 10;

  /** How long a read waits in the gateway for a revision that is about to be applied. */
  private static final Duration EARLY_TIMEOUT = Duration.ofMillis(10);

  /** Maximum number of reads that wait in the gateway for a revision. */
  private static final int MAX_EARLY_READS = 64;

  private final ClientGateway gateway;
  private final NodeStatus status;
  private final MemoryBudget budget;
  private final RequestOptions options;
  private int earlyReads;

  public Reads(SharedResources shared, RequestOptions options) {
    this.options = options;
    gateway = shared.gateway();
    status = shared.services().status();
    budget = shared.answers();
  }

  /** Executes a read whose response is small. */
  CompletionStage<Outcome> small(HttpRequest request, Operation read, Duration timeout) {
    return small(request, request.principal(), read, timeout);
  }

  private CompletionStage<Outcome> small(
      HttpRequest request, Principal client, Operation read, Duration timeout) {
    if (!(read instanceof Operation.StaleRead stale)
        || status.view().revision() >= stale.minRevision()) {
      return gateway.submit(client, read, null, timeout);
    }
    if (earlyReads >= MAX_EARLY_READS) {
      return awaitRevision(request, client, stale, timeout);
    }
    earlyReads++;
    return gateway
        .submit(client, read, null, timeout.compareTo(EARLY_TIMEOUT) < 0 ? timeout : EARLY_TIMEOUT)
        .whenComplete((outcome, failure) -> earlyReads--)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Refused && isServing()
                    ? awaitRevision(request, client, stale, timeout)
                    : CompletableFuture.completedFuture(outcome));
  }

  /** Waits for the revision outside the gateway. */
  private CompletionStage<Outcome> awaitRevision(
      HttpRequest request, Principal client, Operation.StaleRead read, Duration timeout) {
    CompletableFuture<Boolean> reached = status.reached(read.minRevision());
    request.onDisconnect(() -> reached.complete(false));
    request.setWaiting(true);
    return reached
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            isThere -> {
              request.setWaiting(false);
              request.checkAccess();
              return isThere
                  ? gateway.submit(client, read, null, timeout)
                  : CompletableFuture.completedFuture(
                      new Outcome.Refused(
                          Outcome.Reason.UNAVAILABLE,
                          "this replica has not reached revision " + read.minRevision() + " yet"));
            });
  }

  private boolean isServing() {
    NodeStatus.View view = status.view();
    return view.isUp(Role.GATEWAY) && view.isUp(Role.LEARNER);
  }

  /** Like {@link #large}, with the consistency and the timeout that the request specifies. */
  CompletionStage<HttpResponse> query(
      HttpRequest request,
      RequestTarget target,
      Query query,
      long bytes,
      Function<Outcome, CompletionStage<HttpResponse>> answer) {
    return large(
        request, options.read(target, query), bytes, options.timeout(request, target), answer);
  }

  /**
   * Builds a response that may be large.
   *
   * @param read its query runs once the replica has applied everything that the read must see
   * @param bytes the memory needed for the response and for the data that it is built from
   */
  CompletionStage<HttpResponse> large(
      HttpRequest request,
      Operation read,
      long bytes,
      Duration timeout,
      Function<Outcome, CompletionStage<HttpResponse>> answer) {
    Query query = ((Operation.Read) read).query();
    Operation first =
        read instanceof Operation.StaleRead stale
            ? new Operation.StaleRead(new Query.Revisions(), stale.minRevision())
            : new Operation.LinearizableRead(new Query.Revisions());
    return small(request, Principal.NODE, first, timeout)
        .thenCompose(
            outcome ->
                outcome instanceof Outcome.Answered answered
                    ? from(request, query, answered.answer().revision(), bytes, timeout, answer)
                    : answer.apply(outcome));
  }

  /** Like {@link #large}, for a read that only needs the replica to have applied this revision. */
  CompletionStage<HttpResponse> from(
      HttpRequest request,
      Query query,
      long revision,
      long bytes,
      Duration timeout,
      Function<Outcome, CompletionStage<HttpResponse>> answer) {
    Operation read = new Operation.StaleRead(query, revision);
    return HttpResponse.within(
        budget,
        request,
        bytes,
        timeout,
        () -> gateway.submit(request.principal(), read, null, timeout).thenCompose(answer));
  }
}
