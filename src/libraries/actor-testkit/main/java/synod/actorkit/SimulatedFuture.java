package synod.actorkit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * A future that refuses to block, as do its dependent futures. The roles run on the test's thread,
 * so nothing could complete the future while that thread waits.
 */
final class SimulatedFuture<T> extends CompletableFuture<T> {
  /** Returns a future that completes as the stage does. */
  static <T> CompletableFuture<T> of(CompletionStage<T> stage) {
    SimulatedFuture<Boolean> start = new SimulatedFuture<>();
    start.complete(true);
    return start.thenCompose(started -> stage);
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new SimulatedFuture<>();
  }

  @Override
  public T join() {
    requireDone();
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    requireDone();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException {
    return get();
  }

  private void requireDone() {
    if (!isDone()) {
      throw new IllegalStateException(
          "the request cannot end while the test's thread waits, because the cluster runs on that"
              + " thread; call paxos.await(future) instead of join or get");
    }
  }
}
