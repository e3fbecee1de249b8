package synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import synod.client.thread.SystemScheduler;

/**
 * A stage that depends on a {@link Pending}, directly or through other stages. It has the same
 * {@link #defaultExecutor}.
 *
 * <p>A future never runs the function of a stage that its caller has completed. A later grant would
 * then reach nobody, so completing a stage from outside also cancels the request that it waits for.
 */
final class DependentStage<T> extends CompletableFuture<T> {
  /**
   * A request for something that must be released.
   *
   * @param isDecided set once, either to deliver the grant or to cancel the result
   */
  record Request(Future<?> result, AtomicBoolean isDecided) {}

  private final @Nullable Request request;

  DependentStage(@Nullable Request request) {
    this.request = request;
  }

  @Override
  public boolean complete(T value) {
    giveUpRequest();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    giveUpRequest();
    return super.completeExceptionally(failure);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    giveUpRequest();
    return super.cancel(mayInterrupt);
  }

  /**
   * Stops the grant now, but cancels only when this stage has the outcome that its caller chose.
   */
  private void giveUpRequest() {
    Request waiting = request;
    if (waiting != null && !waiting.isDecided().getAndSet(true)) {
      whenComplete((_, _) -> waiting.result().cancel(false));
    }
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new DependentStage<>(request);
  }

  @Override
  public CompletableFuture<T> copy() {
    return request == null ? super.copy() : Pending.of(this).copy();
  }

  @Override
  public Executor defaultExecutor() {
    return SystemScheduler.CALLBACKS;
  }
}
