package synod.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.client.exception.CompactedException;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.thread.SystemScheduler;
import synod.concurrent.Causes;

/**
 * The future result of an operation. Block on it with {@link #block}, or chain callbacks with the
 * methods of {@link CompletionStage}.
 *
 * <p>Only the operation completes its result. A caller can give up with {@link #cancel} or {@link
 * #orTimeout}, but the methods that set a result throw an {@link UnsupportedOperationException}.
 * Dependent stages are ordinary futures.
 *
 * <p><b>Threads.</b> Callbacks run on the client's callback threads, or on a thread that registers
 * them or waits for this result. They never run on an I/O thread or on a thread of an embedded
 * replica, so they may block. A callback that blocks delays the callbacks of other operations by
 * several milliseconds, until the client has added a thread. The {@code Async} methods, such as
 * {@code thenApplyAsync}, avoid this delay.
 */
public final class Pending<T> extends CompletableFuture<T> {
  /**
   * Completes when the store's response has arrived, or when this result was completed otherwise.
   * Null unless this result was created by {@link #delivered}.
   */
  private final @Nullable CompletableFuture<Void> arrived;

  /** Completes this result with the response; null until the response has arrived. */
  private volatile @Nullable Runnable completion;

  /** Whether a blocked thread will run {@link #completion}, which saves a thread switch. */
  private final AtomicBoolean hasWaiter = new AtomicBoolean();

  private Pending(@Nullable CompletableFuture<Void> arrived) {
    this.arrived = arrived;
  }

  /** Returns a result that completes like the given stage, but with the unwrapped exception. */
  public static <T> Pending<T> of(CompletionStage<T> stage) {
    Pending<T> pending = new Pending<>(null);
    stage.whenComplete(pending::completeWith);
    return pending;
  }

  /** Returns a result that has already failed, as a mock of the client needs it. */
  public static <T> Pending<T> failed(Throwable failure) {
    return of(failedFuture(failure));
  }

  /** Returns a result that is already complete, as a mock of the client needs it. */
  public static <T> Pending<T> completed(T result) {
    return of(completedFuture(result));
  }

  /** Like {@link #of}, but the thread that completes {@code response} runs no callbacks. */
  static <T> Pending<T> delivered(CompletionStage<T> response, Executor completions) {
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    Pending<T> pending = new Pending<>(arrived);
    response.whenComplete(
        (result, failure) -> {
          Runnable completion = () -> pending.completeWith(result, failure);
          pending.completion = completion;
          // A waiter clears its flag before it reads the completion, so one of the two runs it.
          if (!pending.hasWaiter.get()) {
            completions.execute(completion);
          }
          arrived.complete(null);
        });
    return pending;
  }

  private void completeWith(T result, @Nullable Throwable failure) {
    if (failure == null) {
      super.complete(result);
    } else {
      super.completeExceptionally(Causes.unwrap(failure));
    }
  }

  /** Converts the result. The function must neither block nor call application code. */
  <U> Pending<U> map(Function<T, U> converter) {
    return of(thenApply(converter));
  }

  @Override
  public CompletableFuture<T> orTimeout(long timeout, TimeUnit unit) {
    CompletableFuture<Void> timer = new CompletableFuture<Void>().orTimeout(timeout, unit);
    timer.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            super.completeExceptionally(failure);
          }
        });
    whenComplete((result, failure) -> timer.complete(null));
    return this;
  }

  @Override
  public boolean complete(T value) {
    throw readOnly();
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    throw readOnly();
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier, Executor executor) {
    throw readOnly();
  }

  @Override
  public CompletableFuture<T> completeAsync(Supplier<? extends T> supplier) {
    throw readOnly();
  }

  @Override
  public CompletableFuture<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    throw readOnly();
  }

  @Override
  public void obtrudeValue(T value) {
    throw readOnly();
  }

  @Override
  public void obtrudeException(Throwable failure) {
    throw readOnly();
  }

  private static UnsupportedOperationException readOnly() {
    return new UnsupportedOperationException(
        "only the operation completes its result: cancel it, or complete a copy()");
  }

  /**
   * Waits for the result.
   *
   * @throws RefusedException if the operation was not applied and never will be
   * @throws UnknownOutcomeException if the operation may or may not be applied, or if this thread
   *     is interrupted. An interrupt also {@link #cancel cancels} this result, and the thread's
   *     interrupt status stays set
   * @throws LockLostException if this is the release of an ownership that had been lost
   */
  public T block() {
    try {
      return get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      if (!cancel(false)) {
        // The result has just arrived. It may be a lock or a lease, which the caller must release.
        return block();
      }
      throw new UnknownOutcomeException("the thread was interrupted while it waited", e);
    } catch (ExecutionException e) {
      throw asSeenHere(requireNonNull(e.getCause()));
    }
  }

  /** Wraps the failure so that it has the stack trace of the waiting thread. */
  private static RuntimeException asSeenHere(Throwable failure) {
    String detail = String.valueOf(failure.getMessage());
    if (failure instanceof CompactedException compacted) {
      return new CompactedException(detail, compacted.compacted(), compacted);
    } else if (failure instanceof LeaseEndedException) {
      return new LeaseEndedException(detail, failure);
    } else if (failure instanceof RefusedException refused) {
      return new RefusedException(refused.reason(), detail, refused);
    } else if (failure instanceof LockLostException) {
      return new LockLostException(detail);
    } else if (failure instanceof UnknownOutcomeException) {
      return new UnknownOutcomeException(detail, failure);
    }
    return new CompletionException(failure);
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    CompletableFuture<Void> response = beginWaiting();
    if (response != null) {
      try {
        response.get();
      } finally {
        endWaiting();
      }
    }
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<Void> response = beginWaiting();
    if (response != null) {
      try {
        response.get(timeout, unit);
      } finally {
        endWaiting();
      }
    }
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    CompletableFuture<Void> response = beginWaiting();
    if (response != null) {
      response.join();
      endWaiting();
    }
    return super.join();
  }

  /**
   * Makes the current thread responsible for completing this result, unless the result has
   * callbacks, which might block the thread.
   *
   * @return the event to wait for before calling {@link #endWaiting}; null to wait normally
   */
  private @Nullable CompletableFuture<Void> beginWaiting() {
    CompletableFuture<Void> response = arrived;
    if (response == null
        || isDone()
        || getNumberOfDependents() > 0
        || !hasWaiter.compareAndSet(false, true)) {
      return null;
    }
    whenComplete((result, failure) -> response.complete(null));
    return response;
  }

  private void endWaiting() {
    hasWaiter.set(false);
    Runnable arrivedCompletion = completion;
    if (arrivedCompletion != null) {
      arrivedCompletion.run();
    }
  }

  /** Ensures that dependent stages have the same {@link #defaultExecutor}. */
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new Dependent<>();
  }

  @Override
  public Executor defaultExecutor() {
    return SystemScheduler.CALLBACKS;
  }

  private static final class Dependent<T> extends CompletableFuture<T> {
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new Dependent<>();
    }

    @Override
    public Executor defaultExecutor() {
      return SystemScheduler.CALLBACKS;
    }
  }
}
