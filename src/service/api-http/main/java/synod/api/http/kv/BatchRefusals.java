package synod.api.http.kv;

import static synod.api.http.kv.BatchRequests.isWrite;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import synod.access.UnservedException;
import synod.access.read.ViewLostException;
import synod.access.serving.SharedResources;
import synod.api.http.io.Authorization;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.Problem;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.platform.concurrent.Causes;
import synod.store.NotPermittedException;

/** Decides which requests of a batch are refused, and with which reason. */
final class BatchRefusals {

  /** Names the cluster that a batch is meant for, and the cluster that has answered. */
  static final String CLUSTER = "Synod-Cluster";

  private final SharedResources shared;
  private final Authorization authorization;

  BatchRefusals(SharedResources shared, Authorization authorization) {
    this.shared = shared;
    this.authorization = authorization;
  }

  /** Returns the refusal of an operation that a Java client must not send. */
  Optional<Outcome> refusal(HttpRequest request, Request each) {
    Operation operation = each.operation();
    if (isWrite(each) && !request.caller().mayWrite()) {
      String why = "this needs a token with the permission write, which this one lacks";
      authorization.refused(request, why);
      return Optional.of(new Outcome.Refused(Reason.PERMISSION_DENIED, why));
    }
    if (operation instanceof Operation.Write write
        && (write.command() instanceof Command.Internal
            || write.command() instanceof Command.Authorized)) {
      String why = "only the cluster's nodes may send this command";
      return Optional.of(new Outcome.Refused(Reason.INVALID, why));
    }
    if (operation instanceof Operation.Write && isForAnotherCluster(request)) {
      String why = "the node does not belong to the cluster that the client has used so far";
      return Optional.of(new Outcome.Refused(Reason.UNAVAILABLE, why));
    }
    return shared.store().refusalOfTtl(operation);
  }

  /**
   * A new cluster reuses the IDs of sessions and leases, so a write that was meant for its
   * predecessor could act in the name of another client.
   */
  private boolean isForAnotherCluster(HttpRequest request) {
    Optional<String> meant = request.getHeader(CLUSTER);
    return meant.isPresent() && !meant.equals(shared.node().servedCluster());
  }

  /**
   * The outcome of an operation that failed because permission was denied, or because no memory
   * became available before the timeout.
   */
  Outcome refused(HttpRequest request, Request each, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (cause instanceof NotPermittedException refusal) {
      authorization.refused(request, refusal.getMessage());
      if (refusal.verdict() == AccessControl.Verdict.DENIED) {
        return new Outcome.Refused(Reason.PERMISSION_DENIED, refusal.getMessage());
      }
      // Users or roles changed while the read was waiting. A retryable error makes the client log
      // in again and keep its watches open.
      boolean mayRetry = !isWrite(each);
      return new Outcome.Refused(
          mayRetry ? Reason.UNAVAILABLE : Reason.UNAUTHENTICATED, refusal.getMessage());
    }
    if (cause instanceof UnservedException unserved) {
      return unserved.outcome();
    }
    if (cause instanceof ViewLostException lost) {
      return new Outcome.Refused(Reason.UNAVAILABLE, lost.getMessage());
    }
    if (cause instanceof Problem problem) {
      return new Outcome.Refused(Reason.OVERLOADED, problem.getMessage());
    }
    throw new CompletionException(cause);
  }
}
