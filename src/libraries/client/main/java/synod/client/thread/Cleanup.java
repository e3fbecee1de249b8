package synod.client.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/** Waits for a step that a caller cannot undo, such as a release or a shutdown. */
public final class Cleanup {
  private Cleanup() {}

  /** Like {@link CompletableFuture#join}, but also waits in a pool that has no spare thread. */
  public static void await(CompletionStage<?> step) {
    // A failed wait would give up a result of the client, so this method waits for a plain future.
    CompletableFuture<?> done =
        step.toCompletableFuture().minimalCompletionStage().toCompletableFuture();
    try {
      done.join();
    } catch (RejectedExecutionException noSpareThread) {
      // Unlike a future, a semaphore does not ask a ForkJoinPool to replace the blocked thread.
      Semaphore finished = new Semaphore(0);
      done.whenComplete((result, failure) -> finished.release());
      finished.acquireUninterruptibly();
      done.join();
    }
  }
}
