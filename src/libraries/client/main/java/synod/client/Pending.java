package synod.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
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
import synod.client.thread.CallerTimeouts;
import synod.client.thread.SystemScheduler;
import synod.platform.concurrent.Causes;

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
 * <p><b>Dependent stages.</b> A waiting request for a lock, a permit or a lease is also cancelled
 * when its grant might reach nobody:
 *
 * <ul>
 *   <li>A stage that is chained to it, such as the result of {@code thenApply}, is given up.
 *   <li>No stage needs it any longer, and no thread has waited for it. For example, it has lost in
 *       {@code applyToEither}, the other input of {@code thenCombine} has failed, or a function has
 *       returned it to a {@code thenCompose} that is given up.
 * </ul>
 *
 * <p>A {@link #copy} keeps the request, whatever happens to the copy. Futures of other classes,
 * such as the result of {@link #anyOf}, neither keep nor withdraw it. A grant that has been
 * delivered is never released, even if a timeout skips the next stage, so prefer {@link
 * SynodLock#withLockAsync}. A cache can have many users, so its dependent stages never end it.
 *
 * <p><b>Threads.</b> Callbacks run on the client's callback threads, also after a timeout, or on a
 * thread of the application that registers them, waits for this result or completes one of their
 * inputs. They never run on an I/O thread or on a thread of an embedded replica, so they may block.
 * A callback that blocks delays the callbacks of other operations by several milliseconds, until
 * the client has added a thread. The {@code Async} methods, such as {@code thenApplyAsync}, avoid
 * this delay.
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
   * Null if this stage cannot lead to a request that must be released. Set before the caller gets
   * this stage.
   */
  private volatile @Nullable Demand demand;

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

  /**
   * Like {@link #of}, for a result that somebody must release.
   *
   * @param abandon runs once if the result completes with anything but the stage's value. It must
   *     also release a value that arrives later
   */
  static <T> Pending<T> owning(CompletionStage<T> stage, Runnable abandon) {
    Pending<T> pending = new Pending<>(null);
    pending.demand = Demand.ofRequest(pending);
    return offer(pending, stage, abandon);
  }

  /** Like {@link #owning}, for a value with many users, which no dependent stage gives up. */
  static <T> Pending<T> shared(CompletionStage<T> stage, Runnable abandon) {
    return offer(new Pending<>(null), stage, abandon);
  }

  @SuppressWarnings("ReferenceEquality") // A value that a caller supplies is never the stage's own.
  private static <T> Pending<T> offer(
      Pending<T> pending, CompletionStage<T> stage, Runnable abandon) {
    CompletableFuture<Void> abandoned = new CompletableFuture<>();
    abandoned.thenRun(abandon);
    AtomicReference<@Nullable Object> offered = new AtomicReference<>(new Object());
    pending.observe(
        (result, failure) -> {
          if (failure != null || result != offered.get()) {
            abandoned.complete(null);
          }
        });
    stage.whenComplete(
        (result, failure) -> {
          offered.set(result);
          // A caller's callback can delay the check above, and may be waiting for the same lock.
          if (!pending.grant() || !pending.completeWith(result, failure)) {
            abandoned.complete(null);
          }
        });
    return pending;
  }

  /** Returns whether the outcome of this request may be delivered. */
  private boolean grant() {
    Demand own = demand;
    Optional<List<Future<?>>> rivals = own == null ? Optional.of(List.of()) : own.grant();
    rivals.ifPresent(this::cancelWhenDone);
    return rivals.isPresent();
  }

  /** Unlike {@link #complete}, does not count as giving up. */
  private boolean completeWith(T result, @Nullable Throwable failure) {
    return failure == null
        ? super.complete(result)
        : super.completeExceptionally(Causes.unwrap(failure));
  }

  /** Like {@link #whenComplete}, but does not count as wanting the outcome. */
  private void observe(BiConsumer<? super T, ? super @Nullable Throwable> observer) {
    minimalCompletionStage().whenComplete(observer);
  }

  /** Converts the result. The function must neither block nor call application code. */
  <U> Pending<U> map(Function<T, U> converter) {
    return of(thenApply(converter));
  }

  /** Like {@link #map}, but giving up the new result also gives up or releases this one. */
  <U> Pending<U> mapOwned(Function<T, U> converter, Consumer<T> release) {
    Runnable abandon =
        () -> {
          cancel(false);
          thenAccept(release);
        };
    CompletionStage<U> converted = thenApply(converter);
    return demand == null ? shared(converted, abandon) : owning(converted, abandon);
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
    Demand own = demand;
    if (own != null && !isDone()) {
      own.keep();
    }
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

  /**
   * Gives up this result with a {@link TimeoutException} unless it completes in time. Its callbacks
   * then run on a callback thread, so they may block.
   *
   * @return this result
   */
  @Override
  public Pending<T> orTimeout(long timeout, TimeUnit unit) {
    return onTimeout(unit.toNanos(timeout), () -> completeExceptionally(new TimeoutException()));
  }

  /** Like {@link #orTimeout}, but completes this result with a value. */
  @Override
  public Pending<T> completeOnTimeout(T value, long timeout, TimeUnit unit) {
    return onTimeout(unit.toNanos(timeout), () -> complete(value));
  }

  private Pending<T> onTimeout(long nanos, Runnable expiry) {
    if (!isDone()) {
      Future<?> timer = CallerTimeouts.schedule(Duration.ofNanos(nanos), expiry);
      observe((_, _) -> timer.cancel(false));
    }
    return this;
  }

  @Override
  public boolean complete(T value) {
    giveUp();
    return super.complete(value);
  }

  @Override
  public boolean completeExceptionally(Throwable failure) {
    requireNonNull(failure, "failure");
    giveUp();
    return super.completeExceptionally(failure);
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    giveUp();
    return super.cancel(mayInterrupt);
  }

  private void giveUp() {
    Demand own = demand;
    if (own != null && !isDone()) {
      cancelWhenDone(own.giveUp());
    }
  }

  /** An earlier cancellation could reach this stage, and replace its outcome. */
  private void cancelWhenDone(List<Future<?>> withdrawn) {
    if (!withdrawn.isEmpty()) {
      observe((_, _) -> cancelAll(withdrawn));
    }
  }

  private static void cancelAll(List<Future<?>> withdrawn) {
    withdrawn.forEach(request -> request.cancel(false));
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    Pending<U> dependent = new Pending<>(null);
    Demand own = demand;
    if (own != null && !isDone()) {
      dependent.track(own.chain());
    }
    return dependent;
  }

  private Demand track(Demand own) {
    demand = own;
    observe((_, _) -> cancelAll(own.end()));
    return own;
  }

  @Override
  public CompletableFuture<T> copy() {
    return demand == null ? super.copy() : of(this).copy();
  }

  @Override
  public Executor defaultExecutor() {
    return SystemScheduler.CALLBACKS;
  }

  private static @Nullable Demand demandOf(CompletionStage<?> stage) {
    return stage instanceof Pending<?> pending ? pending.demand : null;
  }

  /** Records a further input of a dependent stage. */
  private static <U> CompletableFuture<U> consuming(
      CompletableFuture<U> stage, @Nullable Demand input) {
    if (input != null && stage instanceof Pending<U> dependent && !dependent.isDone()) {
      Demand own = dependent.demand;
      cancelAll((own == null ? dependent.track(new Demand()) : own).consume(input));
    }
    return stage;
  }

  /** Makes the stage that a function returns an input of {@code inner}. */
  private static <A, U> Function<A, CompletionStage<U>> tracked(
      Function<? super A, ? extends CompletionStage<U>> function, Demand inner) {
    requireNonNull(function, "function");
    return argument -> {
      CompletionStage<U> returned = function.apply(argument);
      Demand input = demandOf(returned);
      if (input != null) {
        cancelAll(inner.consume(input));
      }
      return returned;
    };
  }

  /** Returns a stage with the first of two outcomes. It stops wanting the other outcome. */
  private static <U> Pending<U> first(
      Pending<? extends U> one, CompletionStage<? extends U> other) {
    CompletableFuture<? extends U> two = other.toCompletableFuture();
    Demand ofOne = requireNonNullElseGet(one.demand, Demand::new);
    Demand ofTwo = requireNonNullElseGet(demandOf(two), Demand::new);
    Pending<U> first = new Pending<>(null);
    Demand race = first.track(ofOne.race(ofTwo));
    anyOf(one, two)
        .whenComplete(
            (_, _) -> {
              first.cancelWhenDone(race.finish(one.isDone() ? ofOne : ofTwo));
              CompletableFuture<? extends U> winner = race.isWonBy(ofOne) ? one : two;
              winner.whenComplete(first::completeWith);
            });
    return first;
  }

  /**
   * Records the other input of a stage that needs two. If one input fails, the stage's function
   * will not run, so the stage fails at once instead of waiting for a grant.
   */
  private <U> CompletableFuture<U> both(CompletableFuture<U> stage, CompletionStage<?> other) {
    if (consuming(stage, demandOf(other)) instanceof Pending<U> dependent
        && dependent.demand != null) {
      for (CompletableFuture<?> input : List.of(this, other.toCompletableFuture())) {
        input.minimalCompletionStage().whenComplete((_, failure) -> dependent.inputEnded(failure));
      }
    }
    return stage;
  }

  private void inputEnded(@Nullable Throwable failure) {
    List<Future<?>> withdrawn = failure == null ? List.of() : requireNonNull(demand).end();
    if (!withdrawn.isEmpty()) {
      cancelWhenDone(withdrawn);
      super.completeExceptionally(failure);
    }
  }

  // A future does not reveal its further inputs, so each method that adds one is overridden.

  @Override
  public <U> CompletableFuture<U> thenCompose(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    Demand inner = new Demand();
    return consuming(super.thenCompose(tracked(fn, inner)), inner);
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn) {
    return thenComposeAsync(fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> thenComposeAsync(
      Function<? super T, ? extends CompletionStage<U>> fn, Executor executor) {
    Demand inner = new Demand();
    return consuming(super.thenComposeAsync(tracked(fn, inner), executor), inner);
  }

  @Override
  public CompletableFuture<T> exceptionallyCompose(
      Function<Throwable, ? extends CompletionStage<T>> fn) {
    Demand inner = new Demand();
    return consuming(super.exceptionallyCompose(tracked(fn, inner)), inner);
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> fn) {
    return exceptionallyComposeAsync(fn, defaultExecutor());
  }

  @Override
  public CompletableFuture<T> exceptionallyComposeAsync(
      Function<Throwable, ? extends CompletionStage<T>> fn, Executor executor) {
    Demand inner = new Demand();
    return consuming(super.exceptionallyComposeAsync(tracked(fn, inner), executor), inner);
  }

  @Override
  public <U> CompletableFuture<U> applyToEither(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return Pending.<T>first(this, other).thenApply(fn);
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn) {
    return applyToEitherAsync(other, fn, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<U> applyToEitherAsync(
      CompletionStage<? extends T> other, Function<? super T, U> fn, Executor executor) {
    return Pending.<T>first(this, other).thenApplyAsync(fn, executor);
  }

  @Override
  public CompletableFuture<Void> acceptEither(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return Pending.<T>first(this, other).thenAccept(action);
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action) {
    return acceptEitherAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> acceptEitherAsync(
      CompletionStage<? extends T> other, Consumer<? super T> action, Executor executor) {
    return Pending.<T>first(this, other).thenAcceptAsync(action, executor);
  }

  @Override
  public CompletableFuture<Void> runAfterEither(CompletionStage<?> other, Runnable action) {
    return Pending.<Object>first(this, other).thenRun(action);
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(CompletionStage<?> other, Runnable action) {
    return runAfterEitherAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterEitherAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return Pending.<Object>first(this, other).thenRunAsync(action, executor);
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombine(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return both(super.thenCombine(other, fn), other);
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other, BiFunction<? super T, ? super U, ? extends V> fn) {
    return thenCombineAsync(other, fn, defaultExecutor());
  }

  @Override
  public <U, V> CompletableFuture<V> thenCombineAsync(
      CompletionStage<? extends U> other,
      BiFunction<? super T, ? super U, ? extends V> fn,
      Executor executor) {
    return both(super.thenCombineAsync(other, fn, executor), other);
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBoth(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return both(super.thenAcceptBoth(other, action), other);
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other, BiConsumer<? super T, ? super U> action) {
    return thenAcceptBothAsync(other, action, defaultExecutor());
  }

  @Override
  public <U> CompletableFuture<Void> thenAcceptBothAsync(
      CompletionStage<? extends U> other,
      BiConsumer<? super T, ? super U> action,
      Executor executor) {
    return both(super.thenAcceptBothAsync(other, action, executor), other);
  }

  @Override
  public CompletableFuture<Void> runAfterBoth(CompletionStage<?> other, Runnable action) {
    return both(super.runAfterBoth(other, action), other);
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(CompletionStage<?> other, Runnable action) {
    return runAfterBothAsync(other, action, defaultExecutor());
  }

  @Override
  public CompletableFuture<Void> runAfterBothAsync(
      CompletionStage<?> other, Runnable action, Executor executor) {
    return both(super.runAfterBothAsync(other, action, executor), other);
  }
}
