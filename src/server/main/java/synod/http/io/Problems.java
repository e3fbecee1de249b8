package synod.http.io;

import java.util.List;
import java.util.Locale;
import synod.model.KvLimits;
import synod.model.Query;
import synod.model.Result;
import synod.model.request.Outcome;
import synod.node.status.NodeStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Maps failed operations to the problems that are reported to the client. */
public final class Problems {
  private Problems() {}

  /** The problem for an outcome without an answer or result. */
  public static Problem of(Outcome outcome) {
    if (outcome instanceof Outcome.Unknown unknown) {
      return new Problem(Problem.Type.OUTCOME_UNKNOWN, unknown.detail());
    }
    if (outcome instanceof Outcome.Refused refused) {
      return new Problem(
          switch (refused.reason()) {
            case INVALID -> Problem.Type.INVALID_REQUEST;
            case OVERLOADED -> Problem.Type.OVERLOADED;
            case QUOTA_EXCEEDED -> Problem.Type.QUOTA_EXCEEDED;
            case UNAVAILABLE -> Problem.Type.UNAVAILABLE;
          },
          refused.detail());
    }
    throw new IllegalStateException("the gateway gave an outcome of another kind: " + outcome);
  }

  /**
   * The problem for a failed read.
   *
   * @param revision the requested revision
   */
  public static Problem of(Outcome outcome, long revision) {
    if (outcome instanceof Outcome.Answered answered
        && answered.answer() instanceof Query.Unreadable unreadable) {
      return revision < unreadable.oldest()
          ? new Problem(
                  Problem.Type.COMPACTED,
                  "revision "
                      + revision
                      + " can't be read any more; the oldest one is "
                      + unreadable.oldest())
              .with("oldest", unreadable.oldest())
              .with("revision", unreadable.revision())
          : future(unreadable.revision());
    }
    return of(outcome);
  }

  private static Problem future(long revision) {
    return new Problem(
            Problem.Type.CONFLICT, "the store is at revision " + revision + "; nothing was changed")
        .with("revision", revision);
  }

  /**
   * Returns the outcome of a completed write.
   *
   * @throws Problem if the write was refused or its outcome is unknown
   */
  public static Outcome.Written written(Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      return written;
    }
    throw of(outcome);
  }

  /** The problem for a lease that does not exist or has expired. */
  public static Problem leaseNotFound() {
    return new Problem(Problem.Type.LEASE_NOT_FOUND, "there is no such lease, or it has ended");
  }

  /** The problem for a result that changed nothing. */
  public static Problem of(Result result) {
    if (result instanceof Result.NotFound) {
      return new Problem(Problem.Type.KEY_NOT_FOUND, "there is nothing to delete");
    }
    if (result instanceof Result.ConditionFailed failed) {
      boolean exists = failed.modRevision() > 0;
      return new Problem(
              Problem.Type.CONDITION_FAILED,
              exists
                  ? "the key is at revision " + failed.modRevision() + "; nothing was changed"
                  : "the key does not exist; nothing was changed")
          .with("currentRevision", exists ? failed.modRevision() : null);
    }
    if (result instanceof Result.SessionExpired) {
      return new Problem(
          Problem.Type.SESSION_EXPIRED,
          "this attempt changed nothing; whether an earlier one did is not known any more");
    }
    if (result instanceof Result.AlreadyAcknowledged) {
      return new Problem(
          Problem.Type.ALREADY_ACKNOWLEDGED,
          "the session has acknowledged this sequence number before; nothing was changed now");
    }
    if (result instanceof Result.OutsideWindow) {
      return Problem.invalid(
          "the sequence number is outside the window after the acknowledged number");
    }
    if (result instanceof Result.TooManySessions) {
      return new Problem(
          Problem.Type.TOO_MANY_SESSIONS,
          "as many sessions are open as one client, or all together, may have: close some, or wait"
              + " until they have expired; GET /v1/sessions lists their owners");
    }
    if (result instanceof Result.FutureRevision future) {
      return future(future.revision());
    }
    if (result instanceof Result.RangeTooLarge) {
      return new Problem(
          Problem.Type.CONFLICT,
          "its ranges have more than "
              + KvLimits.MAX_TRANSACTION_KEYS
              + " keys, or more than 16 MiB of them; nothing was changed: take fewer at a time");
    }
    if (result instanceof Result.Unreadable unreadable) {
      return new Problem(
              Problem.Type.CONFLICT,
              "it reads a revision outside of those that can be read, which are "
                  + unreadable.oldest()
                  + " to "
                  + unreadable.revision()
                  + "; nothing was changed")
          .with("oldest", unreadable.oldest())
          .with("revision", unreadable.revision());
    }
    if (result instanceof Result.LeaseNotFound) {
      return leaseNotFound();
    }
    if (result instanceof Result.LeaseExists) {
      return new Problem(
          Problem.Type.CONFLICT, "there is a lease with this id already; nothing was changed");
    }
    if (result instanceof Result.TooManyLeases) {
      return new Problem(
          Problem.Type.TOO_MANY_LEASES,
          "as many leases are open as one client, or all together, may have: revoke some, or wait"
              + " until they have ended");
    }
    if (result instanceof Result.LeaseFull) {
      return new Problem(
          Problem.Type.CONFLICT,
          "the lease has as many keys as can be deleted together; nothing was changed: use another"
              + " one");
    }
    return new Problem(
        Problem.Type.CONFLICT,
        "the session used this sequence number for another command, whose result is unchanged");
  }

  /** Why the node can't serve linearizable requests; null if it can. */
  public static String whyNotReady(NodeStatus.View view) {
    if (view.ready()) {
      return null;
    }
    if (view.membership() == NodeStatus.Membership.FORMING && view.live()) {
      return "the cluster has not formed yet, or has not been found";
    }
    if (view.membership() == NodeStatus.Membership.REMOVED) {
      return "this node is no member any more: it may be switched off";
    }
    for (Role role : List.of(Role.GATEWAY, Role.LEARNER)) {
      if (!view.roles().containsKey(role)) {
        return "this node runs no " + role.label();
      }
      if (!view.isUp(role)) {
        NodeStatus.RoleView down = view.roles().get(role);
        String why = down.detail().isEmpty() ? "" : ": " + down.detail();
        return "the " + role.label() + " is " + down.state().name().toLowerCase(Locale.ROOT) + why;
      }
    }
    if (view.stopping()) {
      return "the node is stopping";
    }
    if (view.leader().equals(Ballot.NONE)) {
      return "no leader is known";
    }
    return view.leadership().isHeard()
        ? "the replica is catching up: it has applied slot "
            + view.appliedSlot()
            + " of "
            + view.progress().chosenSlot()
        : "no leader with a quorum is heard";
  }
}
