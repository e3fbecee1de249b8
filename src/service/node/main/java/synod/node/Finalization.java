package synod.node;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.membership.Members;
import synod.membership.PollResult;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.FeatureSupport;

/**
 * The outcome of an operator's request to finalize an upgrade, which is the only way to raise the
 * cluster's feature level.
 *
 * <p>Invariant: the version is raised only in an epoch all of whose members have reported that they
 * support it. The command names that epoch, so it has no effect if a member has been added since. A
 * member that is restarted with an older release meanwhile stops its learner, and loses no data.
 *
 * @param level the cluster's feature level; 0 if the request has failed
 * @param problem why the request has failed, and what to do; empty if it has not
 */
public record Finalization(Status status, int level, String problem) {
  /** What has happened to the feature level. */
  public enum Status {
    RAISED,
    /** No member supports a later version. */
    UNCHANGED,
    /** The members are not ready for the later version. */
    REFUSED,
    /** This node cannot write now, but another node may. */
    UNAVAILABLE,
    /** The version may still be raised. */
    UNKNOWN
  }

  /**
   * Polls the members, and raises the version to the highest one that they support. Does not block
   * or check permissions. The result never fails, and completes on any thread.
   *
   * @param timeout the timeout of the write, which follows the poll
   */
  public static CompletionStage<Finalization> run(NodeApi node, Duration timeout) {
    Optional<String> notServing = node.requests().whyNotServing();
    if (notServing.isPresent()) {
      return CompletableFuture.completedFuture(failed(Status.UNAVAILABLE, notServing.get()));
    }
    return node.admin()
        .poll()
        .thenApply(seen -> raise(node, seen, timeout))
        .exceptionally(
            failure ->
                CompletableFuture.completedFuture(
                    failed(
                        Status.UNAVAILABLE,
                        "this node did not poll the members in time. Try again, or ask another node")))
        .thenCompose(raising -> raising);
  }

  private static CompletionStage<Finalization> raise(
      NodeApi node, PollResult seen, Duration timeout) {
    Members members = seen.members();
    if (members == null) {
      return CompletableFuture.completedFuture(
          failed(Status.UNAVAILABLE, "this node has not joined a cluster yet"));
    }
    FeatureSupport support = FeatureSupport.of(members, seen.reports());
    if (!support.obstacles().isEmpty()) {
      return CompletableFuture.completedFuture(
          refused(
              String.join("; ", support.obstacles())
                  + ". Run the new release on each of these members, or remove it"));
    } else if (!support.isDue()) {
      return CompletableFuture.completedFuture(
          new Finalization(Status.UNCHANGED, support.current(), ""));
    }
    Command raise = new Command.RaiseVersion(support.target(), members.epoch());
    return node.requests()
        .submitAsNode(new Operation.Write(raise), null, timeout)
        .handle((outcome, failure) -> of(outcome, support.target()));
  }

  /**
   * @param outcome null if the write has failed with an exception, so that it may still be applied
   */
  private static Finalization of(@Nullable Outcome outcome, int level) {
    if (outcome instanceof Outcome.Written written) {
      return written.result() instanceof Result.Done
          ? new Finalization(Status.RAISED, level, "")
          : refused("the members have just changed. Try again");
    }
    return outcome instanceof Outcome.Refused refusal
        ? failed(Status.UNAVAILABLE, refusal.detail())
        : failed(
            Status.UNKNOWN,
            "the upgrade may or may not be finalized. Do not roll back, and finalize again");
  }

  private static Finalization refused(String why) {
    return failed(Status.REFUSED, "the upgrade was not finalized: " + why);
  }

  private static Finalization failed(Status status, String problem) {
    return new Finalization(status, 0, problem);
  }
}
