package synod.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.platform.concurrent.Causes;

/**
 * One request in a {@link LockQueue}. A waiting request that loses its place in the queue, as in an
 * outage, joins the queue again.
 *
 * <p>A waiting request watches only its predecessors. The creator must either take the ownership
 * from {@link #granted} or call {@link #withdraw}. Thread-safe.
 */
final class LockRequest {

  /** The timeout of a request that waits without a limit. */
  static final long FOREVER = Long.MAX_VALUE;

  /** The time that a request with a shorter timeout gets to find out whether the lock is free. */
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(2);

  private final SynodClient client;
  private final LockQueue queue;
  private final byte[] value;
  private final boolean waits;
  private final RetryLogger retries;
  private final CompletableFuture<Optional<Ownership>> granted = new CompletableFuture<>();

  /** Completes when the request has to wait for another holder or for the store. */
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();

  /** This request's latest key in the queue; null until the request has joined the queue. */
  private volatile @Nullable Ownership queueEntry;

  /** Whether work may rely on a key that has not reached the front of the queue. */
  private volatile boolean isPlaceUsed;

  /** The thread that blocks for this request and then works under the lock, if there is one. */
  private final @Nullable Thread caller;

  private LockRequest(
      LockQueue queue, byte[] value, boolean waits, RetryLogger retries, @Nullable Thread caller) {
    this.caller = caller;
    this.client = queue.client();
    this.queue = queue;
    this.value = value;
    this.waits = waits;
    this.retries = retries;
  }

  /**
   * @param nanos how long to wait for other holders and for an unavailable store; zero or less not
   *     to wait, or {@link #FOREVER}
   */
  static LockRequest start(LockQueue queue, byte[] value, long nanos) {
    return start(queue, value, nanos, retryLogger(queue));
  }

  /**
   * @param retries the log of a recipe that repeats a request that the store has rejected
   */
  static LockRequest start(LockQueue queue, byte[] value, long nanos, RetryLogger retries) {
    return start(queue, value, nanos, retries, null);
  }

  private static LockRequest start(
      LockQueue queue, byte[] value, long nanos, RetryLogger retries, @Nullable Thread caller) {
    LockRequest request = new LockRequest(queue, value, nanos > 0, retries, caller);
    if (nanos > 0 && nanos != FOREVER) {
      request.after(nanos, () -> request.blocked.thenRun(request::abort));
      request.after(Math.max(nanos, FIRST_ATTEMPT.toNanos()), request::abort);
    }
    request.attempt();
    return request;
  }

  private static LockRequest startForThisThread(LockQueue queue, long nanos) {
    return start(queue, queue.value(), nanos, retryLogger(queue), Thread.currentThread());
  }

  private static RetryLogger retryLogger(LockQueue queue) {
    return new RetryLogger(Internals.context(queue.client()), "acquire " + queue.name());
  }

  private void after(long nanos, Runnable task) {
    Future<?> timer = Retries.after(client, Duration.ofNanos(nanos), task);
    granted.whenComplete((result, failure) -> timer.cancel(false));
  }

  private void abort() {
    if (client.isClosed()
        ? granted.completeExceptionally(closed())
        : granted.complete(Optional.empty())) {
      withdraw();
    }
  }

  /** Makes a request and blocks. A call that returns no ownership has withdrawn the request. */
  static Optional<Ownership> await(LockQueue queue, long nanos) throws InterruptedException {
    checkInterrupt();
    LockRequest request = startForThisThread(queue, nanos);
    try {
      return request.granted.get();
    } catch (InterruptedException | RuntimeException | Error e) {
      request.withdraw();
      throw e;
    } catch (ExecutionException e) {
      throw refusal(queue.name(), requireNonNull(e.getCause()));
    }
  }

  static Optional<Ownership> awaitUninterruptibly(LockQueue queue, long nanos) {
    LockRequest request = startForThisThread(queue, nanos);
    try {
      return request.granted.join();
    } catch (CompletionException e) {
      throw refusal(queue.name(), e);
    } catch (RuntimeException | Error e) {
      // The wait itself fails in a ForkJoinPool that has no spare thread.
      request.withdraw();
      throw e;
    }
  }

  /** Makes a request without blocking. A caller that gives up the result withdraws it. */
  static <T> Pending<T> submit(
      LockQueue queue, long nanos, Function<Optional<Ownership>, T> converter) {
    LockRequest request = start(queue, queue.value(), nanos);
    return Pending.owning(
        request.granted.handleAsync(
            (ownership, failure) -> {
              if (failure != null) {
                throw refusal(queue.name(), failure);
              }
              return converter.apply(ownership);
            },
            Internals.scheduler(queue.client()).callbacks()),
        request::withdraw);
  }

  /** Makes a request, and runs a task as {@link SynodLock#withLockAsync} describes. */
  static <T> Pending<T> scoped(
      LockQueue queue, Function<Ownership, ? extends CompletionStage<T>> task) {
    Pending<Ownership> granted = submit(queue, FOREVER, Optional::orElseThrow);
    // The caller never gets this stage, so nobody can keep it from releasing a grant.
    CompletionStage<T> done =
        granted.thenComposeAsync(
            held -> held.releaseAfter(task), Internals.scheduler(queue.client()).callbacks());
    return Pending.owning(done, () -> granted.cancel(false));
  }

  static void checkInterrupt() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  /**
   * Completes with the ownership, or with an empty result if the lock is taken and the timeout has
   * expired. Fails if retrying would not help.
   */
  CompletableFuture<Optional<Ownership>> granted() {
    return granted;
  }

  /**
   * Returns this request's key, wherever it is in the queue. From then on, the key stays until it
   * is lost or withdrawn, and its deletion is reported as a loss.
   */
  Optional<Ownership> place() {
    isPlaceUsed = true;
    Optional<Ownership> place = Optional.ofNullable(queueEntry).filter(Ownership::isHeld);
    place.ifPresent(Ownership::watchKeyLater);
    return place;
  }

  /** Leaves the queue, and releases the ownership if it has already been granted. */
  CompletionStage<?> withdraw() {
    // A key that is created after this line is released by queued().
    granted.cancel(false);
    Ownership last = queueEntry;
    return last == null ? CompletableFuture.completedStage(null) : last.leave();
  }

  private void attempt() {
    if (client.isClosed()) {
      granted.completeExceptionally(closed());
    } else if (!granted.isDone()) {
      Internals.borrowLease(client, queue.ttl())
          .whenComplete(
              (lease, failure) -> {
                if (failure == null) {
                  join(lease);
                } else {
                  failed(failure);
                }
              });
    }
  }

  private void join(Lease lease) {
    if (granted.isDone() || client.isClosed()) {
      Internals.returnToPool(lease);
      attempt();
      return;
    }
    client
        .transact(queue.join(lease, value, waits))
        .whenComplete(
            (joined, failure) -> {
              if (failure != null) {
                // The key may have been created. Revoking the lease deletes it.
                Retries.revoke(client, lease);
                if (failure instanceof LeaseEndedException) {
                  attempt();
                } else {
                  failed(failure);
                }
              } else if (!joined.steps().isEmpty()) {
                Ownership own = new Ownership(queue, lease, joined.revision());
                queued(own, joined.succeeded());
              } else {
                Internals.returnToPool(lease);
                granted.complete(Optional.empty());
              }
            });
  }

  private void queued(Ownership own, boolean isFirst) {
    queueEntry = own;
    if (caller != null) {
      // This precedes the grant, so that a concurrent close cannot miss the holder.
      own.keepFor(caller);
    }
    // Completes with false if the request would have to wait, but does not.
    CompletableFuture<Boolean> atFront = new CompletableFuture<>();
    own.ended().thenAccept(why -> atFront.completeExceptionally(unavailable(why.detail())));
    atFront.whenComplete(
        (reached, failure) -> {
          if (failure == null && !reached) {
            // The caller's next request must not find this key in the queue.
            own.leave().whenComplete((done, unreleased) -> granted.complete(Optional.empty()));
          } else if (failure == null && own.isHeld() && granted.complete(Optional.of(own))) {
            own.watchKeyLater();
          } else {
            own.leave();
            failed(failure != null ? failure : unavailable("the lease was not renewed in time"));
          }
        });
    if (granted.isDone()) {
      own.leave();
    } else if (isFirst) {
      retries.succeeded();
      atFront.complete(true);
    } else {
      findPredecessors(own, atFront);
    }
  }

  private void findPredecessors(Ownership own, CompletableFuture<Boolean> atFront) {
    if (atFront.isDone()) {
      return;
    }
    // No new predecessor can appear, so the order of the two reads does not matter.
    CompletableFuture<RangeResult> previous = client.range(queue.predecessors(own));
    client
        .get(own.key())
        .thenAcceptBoth(
            previous,
            (read, found) -> {
              retries.succeeded();
              if (!own.isOwnKey(read)) {
                atFront.completeExceptionally(unavailable("the request's key was deleted"));
              } else if (queue.rule().admits(found.entries())) {
                atFront.complete(true);
              } else if (waits) {
                awaitChange(found, own, atFront);
              } else {
                atFront.complete(false);
              }
            })
        .exceptionally(
            failure -> {
              if (waits && (isPlaceUsed || Retries.isTransient(client, failure))) {
                retries.failed(failure);
                Retries.later(client, () -> findPredecessors(own, atFront));
              } else {
                atFront.completeExceptionally(failure);
              }
              return null;
            });
  }

  private void awaitChange(
      RangeResult previous, Ownership own, CompletableFuture<Boolean> atFront) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    previous.entries().forEach(entry -> keys.add(entry.key()));
    KeyRange span = new KeyRange(keys.first(), Arrays.copyOf(keys.last(), keys.last().length + 1));
    Watch watch =
        client.watchEach(
            WatchQuery.of(span).from(previous.revision() + 1),
            change -> {
              if (keys.contains(change.key())) {
                changed.complete(null);
              }
            });
    watch.ended().whenComplete((end, failure) -> findPredecessors(own, atFront));
    changed.thenRun(watch::close);
    atFront.whenComplete((reached, failure) -> watch.close());
    blocked.complete(null);
  }

  private void failed(Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    if (client.isClosed()) {
      granted.completeExceptionally(closed());
    } else if (!waits || !Retries.isTransient(client, cause)) {
      granted.completeExceptionally(cause);
    } else if (!granted.isDone()) {
      retries.failed(cause);
      blocked.complete(null);
      Retries.later(client, this::attempt);
    }
  }

  private static RefusedException closed() {
    return new RefusedException(Reason.CLOSED, "the client is closed");
  }

  private static RefusedException unavailable(String why) {
    return new RefusedException(Reason.UNAVAILABLE, why);
  }

  /** Returns the exception that a blocked caller throws for a failure of {@link #granted}. */
  static RefusedException refusal(String name, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    Reason reason =
        cause instanceof RefusedException refused ? refused.reason() : Reason.UNAVAILABLE;
    return new RefusedException(
        reason, "could not acquire " + name + ": " + cause.getMessage(), cause);
  }
}
