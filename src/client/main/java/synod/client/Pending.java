package synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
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

/**
 * A result that the store is still to give: {@link #await} waits for it, and the methods of {@link
 * java.util.concurrent.CompletionStage} go on with it later.
 *
 * <p><b>Threads.</b> Callbacks of {@code thenApply}, {@code thenCompose} and the like run on the
 * client's only thread, which also receives all results. So they must not wait for another result;
 * one that tries gets an {@link IllegalStateException} at once, unless it waits in a way that can't
 * be recognized, such as {@code CompletableFuture.allOf(...).join()}. Callbacks of the {@code
 * Async} methods, such as {@code thenApplyAsync}, run on threads of their own and may wait.
 */
public final class Pending<T> extends CompletableFuture<T> {
  private static final ThreadLocal<Boolean> ON_CLIENTS_THREAD = new ThreadLocal<>();
  private static final AtomicInteger THREADS = new AtomicInteger();

  /**
   * Runs the application's code that may wait. It has as many threads as are needed, so that none
   * of them waits for another's end; they end when idle, and never keep the process from ending.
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

  /** One that its maker completes, as the recipes do. */
  public Pending() {}

  /** Runs callbacks on the client's thread. */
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
   * @throws RefusedException if the operation was certainly not applied and won't be
   * @throws UnknownOutcomeException if it may or may not be applied; also if this thread is
   *     interrupted, and remains so. Then the result is given up, as by {@link #cancel}
   * @throws IllegalStateException in a callback on the client's thread
   */
  public T await() {
    try {
      return get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      cancel(false);
      throw new UnknownOutcomeException("the thread was interrupted while it waited", e);
    } catch (ExecutionException e) {
      throw asSeenHere(e.getCause());
    }
  }

  /** The failure, with the stack trace of the thread that waits for it. */
  private static RuntimeException asSeenHere(Throwable failure) {
    if (failure instanceof CompactedException compacted) {
      return new CompactedException(compacted.getMessage(), compacted.compacted(), compacted);
    } else if (failure instanceof LeaseEndedException) {
      return new LeaseEndedException(failure.getMessage(), failure);
    } else if (failure instanceof RefusedException refused) {
      return new RefusedException(refused.reason(), refused.getMessage(), refused);
    } else if (failure instanceof UnknownOutcomeException) {
      return new UnknownOutcomeException(failure.getMessage(), failure);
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
          "this callback runs on the client's thread, which has to receive the result that it waits"
              + " for: go on with thenCompose, or use thenApplyAsync, thenAcceptAsync or"
              + " thenRunAsync for callbacks that wait");
    }
  }

  /** Stages made from this one know of the client's thread as well. */
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new Pending<>();
  }

  @Override
  public Executor defaultExecutor() {
    return CALLBACKS;
  }
}
