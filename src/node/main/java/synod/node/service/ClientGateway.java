package synod.node.service;

import java.time.Duration;
import java.util.Iterator;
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
import synod.model.internal.RequestLimits;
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
  /** The number of keys per lease that are checked for read permission when a user lists leases. */
  public static final int KEYS_CHECKED = 16;

  /** The additional memory, in bytes, needed to check the permissions for a list of leases. */
  public static final int LEASE_CHECK_MEMORY = KEYS_CHECKED * RequestLimits.KEY_ALLOWANCE;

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
              .thenCompose(outcome -> checked(client, query, outcome, timeout))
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

  private CompletionStage<Outcome> checked(
      Principal client, Query query, Outcome outcome, Duration timeout) {
    AccessControl access = latestAccess();
    NotPermittedException.require(access.judge(client, query));
    if (outcome instanceof Outcome.Answered answered) {
      if (answered.answer() instanceof Query.LeaseAnswer lease) {
        requireReadable(client, lease.keys());
      }
      if (answered.answer() instanceof Query.LeasesAnswer page && !access.isUnrestricted(client)) {
        return ifAllReadable(client, page.leases(), outcome, timeout);
      }
    }
    return CompletableFuture.completedFuture(outcome);
  }

  /** As in etcd, a user may list the leases only if the user may read the keys attached to them. */
  private CompletionStage<Outcome> ifAllReadable(
      Principal client, List<Query.OpenLease> leases, Outcome list, Duration timeout) {
    CompletableFuture<Outcome> refusal = new CompletableFuture<>();
    checkNext(client, leases.iterator(), System.nanoTime() + timeout.toNanos(), refusal);
    return refusal.thenApply(refused -> refused == null ? list : refused);
  }

  /**
   * Checks one lease at a time, so that memory use does not depend on the number of leases.
   *
   * @param refusal completed with null if all leases pass
   */
  private void checkNext(
      Principal client,
      Iterator<Query.OpenLease> leases,
      long deadline,
      CompletableFuture<Outcome> refusal) {
    Duration left = Duration.ofNanos(deadline - System.nanoTime());
    if (!leases.hasNext()) {
      refusal.complete(null);
    } else if (left.toMillis() < 1) {
      refusal.complete(
          new Outcome.Refused(
              Reason.UNAVAILABLE,
              "the permissions for the leases were not checked within the timeout"));
    } else {
      Query keys = new Query.GetLease(leases.next().id(), new byte[0], KEYS_CHECKED);
      submit(client, new Operation.StaleRead(keys, 0), null, left)
          .whenComplete(
              (outcome, failure) -> {
                if (failure != null) {
                  refusal.completeExceptionally(failure);
                } else if (outcome instanceof Outcome.Answered) {
                  checkNext(client, leases, deadline, refusal);
                } else {
                  refusal.complete(outcome);
                }
              });
    }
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
