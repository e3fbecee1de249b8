package synod.node.state;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The reasons for which a node asks the process that runs it to stop it. Thread-safe. */
public final class StopReasons {
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final CompletableFuture<Void> damaged = new CompletableFuture<>();

  /**
   * Completes when this node has been removed and the remaining members have a leader, so that they
   * no longer need this node. Callbacks must not block.
   */
  public CompletionStage<Void> whenReleased() {
    return released;
  }

  /** Completes {@link #whenReleased}. */
  public void release() {
    released.complete(null);
  }

  /**
   * Completes when this node's replica has been found to be damaged. The node's next start can
   * repair it. Callbacks must not block.
   */
  public CompletionStage<Void> whenDamaged() {
    return damaged;
  }

  /** Completes {@link #whenDamaged}. */
  public void reportDamage() {
    damaged.complete(null);
  }
}
