package synod.client;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import synod.client.exception.CompactedException;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.concurrent.Causes;

/**
 * The future result of an operation. Block on it with {@link #await}, or chain callbacks with the
 * methods of {@link CompletionStage}.
 *
 * <p><b>Threads.</b> Callbacks of {@code thenApply}, {@code thenCompose} and similar methods run on
 * the client's single thread. That thread also receives all results, so these callbacks must not
 * block on another result. Blocking throws an {@link IllegalStateException}, except in cases that
 * cannot be detected, such as {@code CompletableFuture.allOf(...).join()}. Callbacks of the {@code
 * Async} methods, such as {@code thenApplyAsync}, run on separate threads and may block.
 */
public final class Pending<T> extends CompletableFuture<T> {
  private static final ThreadLocal<Boolean> ON_CLIENTS_THREAD = new ThreadLocal<>();
  private static final AtomicInteger THREADS = new AtomicInteger();

  /**
   * Runs application callbacks that may block. The pool is unbounded, so callbacks never queue. Its
   * threads are daemons and exit when idle.
   */
  static final Executor CALLBACKS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          task -> {
            Thread thread = new Thread(task, "synod-callbacks-" + THREADS.incrementAndGet());
            thread.setDaemon(true);
            return thread;
          });

  /**
   * Creates an incomplete result that the caller completes. Recipes such as locks use this
   * constructor.
   */
  public Pending() {}

  /** Returns a result that completes like the given stage, but with the unwrapped exception. */
  public static <T> Pending<T> of(CompletionStage<T> stage) {
    Pending<T> pending = new Pending<>();
    stage.whenComplete(
        (result, failure) -> {
          if (failure == null) {
            pending.complete(result);
          } else {
            pending.completeExceptionally(Causes.unwrap(failure));
          }
        });
    return pending;
  }

  /** Runs callbacks with the current thread marked as the client's thread. */
  static void onClientsThread(Runnable callbacks) {
    Boolean before = ON_CLIENTS_THREAD.get();
    ON_CLIENTS_THREAD.set(true);
    try {
      callbacks.run();
    } finally {
      ON_CLIENTS_THREAD.set(before);
    }
  }

  /**
   * Waits for the result.
   *
   * @throws RefusedException if the operation was not applied and never will be
   * @throws UnknownOutcomeException if the operation may or may not be applied, or if this thread
   *     is interrupted. An interrupt also {@link #cancel cancels} this result, and the thread's
   *     interrupt status stays set
   * @throws IllegalStateException if called from a callback on the client's thread
   */
  public T await() {
    try {
      return get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      cancel(false);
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
    } else if (failure instanceof UnknownOutcomeException) {
      return new UnknownOutcomeException(detail, failure);
    }
    return new CompletionException(failure);
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    checkThread();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    checkThread();
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    checkThread();
    return super.join();
  }

  private void checkThread() {
    if (!isDone() && ON_CLIENTS_THREAD.get() != null) {
      throw new IllegalStateException(
          "this callback runs on the client's thread, so it cannot wait for another result: chain"
              + " the operation with thenCompose, or use thenApplyAsync, thenAcceptAsync or"
              + " thenRunAsync for callbacks that wait");
    }
  }

  /** Ensures that dependent stages also detect attempts to block the client's thread. */
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new Pending<>();
  }

  @Override
  public Executor defaultExecutor() {
    return CALLBACKS;
  }
}
