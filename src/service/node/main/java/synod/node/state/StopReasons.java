package synod.node.state;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.membership.MembershipEffect;

/** The reasons for which a node must be stopped. Callbacks must not block. Thread-safe. */
public final class StopReasons {
  private final CompletableFuture<Void> decommissioned = new CompletableFuture<>();
  private final CompletableFuture<MembershipEffect.Discard> discarded = new CompletableFuture<>();
  private final CompletableFuture<String> failed = new CompletableFuture<>();

  /**
   * Completes when this node has been removed and the remaining members have a leader, so that they
   * no longer need this node.
   */
  public CompletionStage<Void> whenDecommissioned() {
    return decommissioned;
  }

  /** Completes {@link #whenDecommissioned}. */
  public void release() {
    decommissioned.complete(null);
  }

  /** Completes when the node must move its data aside and start again. */
  public CompletionStage<MembershipEffect.Discard> whenDiscarded() {
    return discarded;
  }

  /** Completes {@link #whenDiscarded}. */
  public void discard(MembershipEffect.Discard repair) {
    discarded.complete(repair);
  }

  /** Completes with the reason when the node begins to stop because of a bug. */
  public CompletionStage<String> whenFailed() {
    return failed;
  }

  /** Completes {@link #whenFailed}. Only the first reason is kept. */
  public void fail(String reason) {
    failed.complete(reason);
  }
}
