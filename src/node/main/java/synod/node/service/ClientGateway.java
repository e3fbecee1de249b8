package synod.node.service;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.status.NodeStatus;
import synod.store.ReadView;

/**
 * Authorizes client requests from all APIs, and passes them to the node's gateway. Thread-safe.
 *
 * <p>Invariant: a client receives only data that it is permitted to read. The permissions checked
 * are at least as recent as the data. A read is therefore authorized again when it is answered, by
 * which time this node has applied all permission changes that precede the data. Writes are
 * authorized again when they are applied: see {@link AccessControl}.
 */
public final class ClientGateway {

  private static final Query REVISIONS = new Query.Revisions();

  private final LocalGateway gateway;
  private final NodeStatus status;

  public ClientGateway(LocalGateway gateway, NodeStatus status) {
    this.gateway = gateway;
    this.status = status;
  }

  /**
   * @param session null to use the gateway's own session
   * @return the outcome; fails with a {@link NotPermittedException} if the client lacks permission
   */
  public CompletionStage<Outcome> submit(
      Principal client, Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    AccessControl access = status.access();
    if (!(operation instanceof Operation.Write write)) {
      Query query = ((Operation.Read) operation).query();
      AccessControl.Verdict verdict = access.judge(client, query);
      return verdict == AccessControl.Verdict.ALLOWED
          ? gateway
              .submit(operation, session, timeout)
              .thenApply(outcome -> checked(client, query, outcome))
          : CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    AccessControl.Verdict verdict = access.judge(client, write.command());
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    Operation authorized =
        new Operation.Write(access.authorized(client, session != null, write.command()));
    return gateway
        .submitForClient(authorized, session, timeout)
        .thenApply(outcome -> checked(client, outcome));
  }

  /**
   * Waits until this node's latest view is recent enough for a read. The caller then reads from a
   * view that includes the answer's slot, and checks the permissions in that view.
   *
   * @return an answer to {@link Query.Revisions}, or a refusal; fails as {@link #submit} does
   */
  public CompletionStage<Outcome> awaitView(
      Principal client, Operation.Read read, Duration timeout) {
    Operation barrier =
        read instanceof Operation.StaleRead stale
            ? new Operation.StaleRead(REVISIONS, stale.minRevision())
            : new Operation.LinearizableRead(REVISIONS);
    return awaitView(
        access -> access.judge(client, read.query()),
        KvLimits.check(read.query()),
        barrier,
        timeout);
  }

  /** Waits until this node's latest view is recent enough for a read-only transaction. */
  public CompletionStage<Outcome> awaitView(
      Principal client, Command.Transact readOnly, boolean isStale, Duration timeout) {
    Operation barrier =
        isStale ? new Operation.StaleRead(REVISIONS, 0) : new Operation.LinearizableRead(REVISIONS);
    return awaitView(
        access -> access.judge(client, readOnly), KvLimits.check(readOnly), barrier, timeout);
  }

  private CompletionStage<Outcome> awaitView(
      Function<AccessControl, AccessControl.Verdict> permission,
      Optional<String> problem,
      Operation barrier,
      Duration timeout) {
    AccessControl.Verdict verdict = permission.apply(status.access());
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    if (problem.isPresent()) {
      return CompletableFuture.completedFuture(new Outcome.Refused(Reason.INVALID, problem.get()));
    }
    return gateway
        .submit(barrier, null, timeout)
        .thenApply(
            outcome -> {
              NotPermittedException.require(permission.apply(status.access()));
              return outcome;
            });
  }

  /**
   * Returns the users and roles from the latest view. The view is published before the node's
   * status is updated.
   */
  private AccessControl latestAccess() {
    AccessControl shown = status.access();
    try (ReadView view = status.views().pin()) {
      return view == null || view.access().revision() <= shown.revision() ? shown : view.access();
    }
  }

  private Outcome checked(Principal client, Query query, Outcome outcome) {
    AccessControl access = latestAccess();
    NotPermittedException.require(access.judge(client, query));
    if (outcome instanceof Outcome.Answered answered) {
      if (answered.answer() instanceof Query.LeaseAnswer lease) {
        requireReadable(client, lease.keys());
      }
      // A restricted user may list only leases whose keys the user may read. That check needs a
      // view, so such a user must list the leases through the etcd API.
      if (answered.answer() instanceof Query.LeasesAnswer && !access.isUnrestricted(client)) {
        throw new NotPermittedException(AccessControl.Verdict.DENIED);
      }
    }
    return outcome;
  }

  private Outcome checked(Principal client, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      if (written.result() instanceof Result.NotPermitted refusal) {
        throw new NotPermittedException(refusal.verdict());
      }
      if (written.result() instanceof Result.Applied applied && applied.previous() != null) {
        // The result may belong to another user's command in the same session.
        requireReadable(client, List.of(applied.previous().key()));
      }
    }
    return outcome;
  }

  private void requireReadable(Principal client, List<byte[]> keys) {
    AccessControl access = latestAccess();
    if (!access.isUnrestricted(client)) {
      keys.forEach(
          key -> NotPermittedException.require(access.judge(client, KeyRange.of(key), false)));
    }
  }
}
