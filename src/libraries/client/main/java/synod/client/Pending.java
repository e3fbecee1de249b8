package synod.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.client.exception.BadValueException;
import synod.client.exception.CompactedException;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.exception.StoreReplacedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.thread.SystemScheduler;
import synod.concurrent.Causes;

/**
 * The future result of an operation. Block on it with {@link #block}, or chain callbacks with the
 * methods of {@link CompletionStage}.
 *
 * <p>Each result is an ordinary {@link CompletableFuture} that belongs to its caller, and {@link
 * #toCompletableFuture} returns the result itself. A caller gives up by cancelling or completing
 * it, as {@link #orTimeout} does. That withdraws a request for a lock, a permit, a lease or a
 * cache, and releases one that is granted at the same moment. One that the result already holds is
 * not released. A write may still be applied.
 *
 * <p>A wait can itself fail, for example in a {@link java.util.concurrent.ForkJoinPool} that has no
 * spare thread. The result is then given up too, and fails with an {@link UnknownOutcomeException}.
 *
 * <p>Giving up a dependent stage, such as the result of {@code thenApply}, also cancels such a
 * request while it waits, because nobody might release its grant. A {@link #copy} is independent,
 * and so is another future that takes this result as its input, as in {@link #allOf}. Use {@link
 * SynodLock#withLockAsync} to chain work that releases a lock however it ends.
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

  /**
   * Set by whichever comes first: the delivery of the grant, or a dependent stage that is given up.
   * Null unless this result was created by {@link #owning}.
   */
  private final @Nullable AtomicBoolean isDecided;

  private Pending(@Nullable CompletableFuture<Void> arrived, @Nullable AtomicBoolean isDecided) {
    this.arrived = arrived;
    this.isDecided = isDecided;
  }

  /** Returns a result that completes like the given stage, but with the unwrapped exception. */
  public static <T> Pending<T> of(CompletionStage<T> stage) {
    Pending<T> pending = new Pending<>(null, null);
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
    Pending<T> pending = new Pending<>(arrived, null);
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

  /**
   * Like {@link #of}, for a result that somebody must release.
   *
   * @param abandon runs once if the result completes with anything but the stage's value. It must
   *     also release a value that arrives later
   */
  @SuppressWarnings("ReferenceEquality") // A value that a caller supplies is never the stage's own.
  static <T> Pending<T> owning(CompletionStage<T> stage, Runnable abandon) {
    AtomicBoolean isDecided = new AtomicBoolean();
    Pending<T> pending = new Pending<>(null, isDecided);
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    abandoned.thenRun(abandon);
    AtomicReference<@Nullable Object> offered = new AtomicReference<>(new Object());
    pending.whenComplete(
        (result, failure) -> {
          if (failure != null || result != offered.get()) {
            abandoned.complete(null);
          }
        });
    stage.whenComplete(
        (result, failure) -> {
          offered.set(result);
          // A caller's callback can delay the check above, and may be waiting for the same lock.
          if (isDecided.getAndSet(true) || !pending.completeWith(result, failure)) {
            abandoned.complete(null);
          }
        });
    return pending;
  }

  private boolean completeWith(T result, @Nullable Throwable failure) {
    return failure == null ? complete(result) : completeExceptionally(Causes.unwrap(failure));
  }

  /** Converts the result. The function must neither block nor call application code. */
  <U> Pending<U> map(Function<T, U> converter) {
    return of(thenApply(converter));
  }

  /** Like {@link #map}, but giving up the new result also gives up or releases this one. */
  <U> Pending<U> mapOwned(Function<T, U> converter, Consumer<T> release) {
    return owning(
        thenApply(converter),
        () -> {
          cancel(false);
          thenAccept(release);
        });
  }

  /**
   * Waits for the result. An unchecked exception of an application's function is thrown as it is.
   *
   * @throws RefusedException if the operation was not applied and never will be
   * @throws UnknownOutcomeException if the operation may or may not be applied, if the limit of
   *     {@link #orTimeout} expires, or if this thread cannot wait or is interrupted. An interrupt
   *     also {@link #cancel cancels} this result, and the thread's interrupt status stays set
   * @throws LockLostException if this is the release of an ownership that had been lost
   * @throws BadValueException if a typed value cannot be decoded or encoded
   * @throws CancellationException if this result was cancelled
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
      throw withCallerStack(requireNonNull(e.getCause()));
    }
  }

  /** Wraps the failure so that it has the stack trace of the waiting thread. */
  private static RuntimeException withCallerStack(Throwable failure) {
    String detail = String.valueOf(failure.getMessage());
    if (failure instanceof CompactedException compacted) {
      return new CompactedException(detail, compacted.compacted(), compacted);
    } else if (failure instanceof LeaseEndedException) {
      return new LeaseEndedException(detail, failure);
    } else if (failure instanceof StoreReplacedException) {
      return new StoreReplacedException(detail, failure);
    } else if (failure instanceof RefusedException refused) {
      return new RefusedException(refused.reason(), detail, refused);
    } else if (failure instanceof LockLostException lost) {
      return new LockLostException(lost.reason(), detail);
    } else if (failure instanceof BadValueException bad) {
      return new BadValueException(bad.key(), detail, bad.getCause());
    } else if (failure instanceof UnknownOutcomeException) {
      return new UnknownOutcomeException(detail, failure);
    } else if (failure instanceof TimeoutException) {
      return new UnknownOutcomeException("the caller's time limit has expired", failure);
    }
    return failure instanceof RuntimeException own ? own : new CompletionException(failure);
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    CompletableFuture<Void> response = beginWaiting();
    try {
      if (response != null) {
        try {
          response.get();
        } finally {
          endWaiting();
        }
      }
      return super.get();
    } catch (RuntimeException | Error e) {
      abort(e);
      return super.get();
    }
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    CompletableFuture<Void> response = beginWaiting();
    try {
      if (response != null) {
        try {
          response.get(timeout, unit);
        } finally {
          endWaiting();
        }
      }
      return super.get(timeout, unit);
    } catch (RuntimeException | Error e) {
      abort(e);
      return super.get(timeout, unit);
    }
  }

  @Override
  public T join() {
    CompletableFuture<Void> response = beginWaiting();
    try {
      if (response != null) {
        try {
          response.join();
        } finally {
          endWaiting();
        }
      }
      return super.join();
    } catch (RuntimeException | Error e) {
      abort(e);
      return super.join();
    }
  }

  /**
   * Fails this result after a wait has thrown, because the caller would never release a late grant.
   * A result that has already arrived is kept.
   */
  private void abort(Throwable cause) {
    if (!isDone()) {
      completeExceptionally(
          new UnknownOutcomeException(
              "the outcome is unknown, because the thread could not wait: " + cause, cause));
    }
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

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new DependentStage<>(
        isDecided == null ? null : new DependentStage.Request(this, isDecided));
  }

  @Override
  public CompletableFuture<T> copy() {
    return isDecided == null ? super.copy() : of(this).copy();
  }

  @Override
  public Executor defaultExecutor() {
    return SystemScheduler.CALLBACKS;
  }
}
