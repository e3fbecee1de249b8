package synod.net;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.loop.EventLoop;
import synod.access.memory.RequestMemory;
import synod.logging.Log;
import synod.node.health.Refusal;

/**
 * The memory and the pending work of one request. Confined to the event loop.
 *
 * <p>Invariant: the memory is released when the scope is {@linkplain #close closed} and its {@link
 * #work} is done, and never earlier. A client that disconnects therefore cannot leave unlimited
 * work behind, and an API releases nothing by hand.
 */
public final class RequestScope {
  private static final Log LOG = Log.of(RequestScope.class);

  private final Exchange exchange;
  private final ConnectionManager connections;
  private RequestMemory.@Nullable Account account;

  /** Null if the request may wait for memory indefinitely. */
  private @Nullable Duration timeout;

  /** The memory that the request holds in the connection memory pool. */
  private long heldOpen;

  /** Whether the request may wait indefinitely, for example for another client's lock. */
  private boolean isOpenEnded;

  /** The total duration of the waits for memory that have ended. */
  private long waitedNanos;

  /** The latest wait of a parsed message; null if no message has waited. */
  private @Nullable Wait execution;

  private int pendingWork;
  private boolean isClosed;

  RequestScope(Exchange exchange) {
    this.exchange = exchange;
    connections = exchange.connection.connections;
  }

  void open(RequestMemory memory, boolean isClient) {
    account = memory.account(exchange.client(), isClient);
    account.setUrgent(isClient && exchange.isForOperator());
  }

  RequestMemory.Account account() {
    return Objects.requireNonNull(account, "the request has not been admitted");
  }

  /** Sets whether the request may use all of the reserve, as lease renewals and probes may. */
  public void setUrgent(boolean isUrgent) {
    account().setUrgent(isUrgent);
  }

  /** Acquires memory for the rest of the scope, or returns false. */
  public boolean hold(long bytes) {
    return account().hold(bytes);
  }

  /**
   * Like {@link #hold}, for a request that may wait indefinitely. It counts in the connection
   * memory pool, so that no other request has to wait for its memory.
   */
  public boolean holdOpen(long bytes) {
    boolean isHeld = connections.pools.open().hold(bytes);
    heldOpen += isHeld ? bytes : 0;
    isOpenEnded = true;
    return isHeld;
  }

  boolean isOpenEnded() {
    return isOpenEnded;
  }

  /**
   * See {@link RequestMemory.Account#beginExecution}.
   *
   * @param abort runs instead of {@code resume} if the wait takes too long or the scope is closed
   */
  RequestMemory.AdmissionDecision beginExecution(long bytes, Runnable resume, Runnable abort) {
    // A batch states its timeouts in its body, so they were unknown while its upload waited.
    if (refusesWait(0)) {
      return RequestMemory.AdmissionDecision.REFUSED;
    }
    RequestMemory.AdmissionDecision decision =
        account()
            .beginExecution(
                bytes,
                () -> {
                  if (Objects.requireNonNull(execution).end()) {
                    resume.run();
                  }
                });
    if (decision == RequestMemory.AdmissionDecision.LATER) {
      execution = beginWait(abort);
    }
    return decision;
  }

  /**
   * Refuses the request if it has to wait for memory for more than half of its client's timeout. An
   * overloaded node would otherwise begin every request just before its client gives up.
   */
  public void setTimeout(Duration timeout) {
    this.timeout = timeout;
  }

  /** Whether an expected further wait is too long. If so, the caller must refuse the request. */
  boolean refusesWait(long nanos) {
    // The estimate is doubled, because the queues grow during an overload.
    boolean isLate = timeout != null && waitedNanos + 2 * nanos > timeout.toNanos() / 2;
    if (isLate) {
      connections.pools.limits().refused(Refusal.LATE_REQUEST);
    }
    return isLate;
  }

  /** Starts the clock of a wait for memory. The task runs if the wait takes too long. */
  Wait beginWait(Runnable abort) {
    return new Wait(abort);
  }

  /** A wait for memory. Only such waits count against the timeout, so an upload may be slow. */
  final class Wait {
    private final long since = connections.loop.now();
    private final Runnable abort;
    private final EventLoop.@Nullable Timer timer;
    private boolean isDone;

    private Wait(Runnable abort) {
      this.abort = abort;
      timer =
          timeout == null
              ? null
              : connections.loop.after(timeout.dividedBy(2).minusNanos(waitedNanos), this::expire);
    }

    private void expire() {
      connections.pools.limits().refused(Refusal.LATE_REQUEST);
      abandon();
    }

    private void abandon() {
      if (end()) {
        abort.run();
      }
    }

    /** Stops the clock. Returns false if the wait had already ended. */
    boolean end() {
      if (isDone) {
        return false;
      }
      isDone = true;
      waitedNanos += connections.loop.now() - since;
      if (timer != null) {
        timer.cancel();
      }
      return true;
    }
  }

  /**
   * Starts asynchronous work for this request. The request's memory stays counted until {@code
   * then} has returned, even if the client disconnects.
   *
   * @param start runs immediately, and already counts as work
   * @param then receives the result on the event loop, or any failure of {@code start}. If it
   *     throws, the exchange is aborted
   */
  public <T> void work(
      Supplier<CompletionStage<? extends T>> start, BiConsumer<T, @Nullable Throwable> then) {
    pendingWork++;
    CompletionStage<? extends T> started;
    try {
      started = start.get();
    } catch (RuntimeException e) {
      finish(then, null, e);
      return;
    }
    started.whenComplete(
        (result, failure) -> connections.loop.execute(() -> finish(then, result, failure)));
  }

  @SuppressWarnings("NullAway") // the result is null only after a failure
  private <T> void finish(
      BiConsumer<T, @Nullable Throwable> then, @Nullable T result, @Nullable Throwable failure) {
    try {
      then.accept(result, failure);
    } catch (RuntimeException e) {
      LOG.error("aborted a request of {} after an internal error", exchange.client(), e);
      exchange.abort();
    } finally {
      pendingWork--;
      releaseIfDone();
    }
  }

  boolean isWorking() {
    return pendingWork > 0;
  }

  /** Releases the request's memory once its work is done. Further calls are harmless. */
  public void close() {
    isClosed = true;
    if (execution != null) {
      execution.abandon();
    }
    releaseIfDone();
  }

  boolean isClosed() {
    return isClosed;
  }

  void exchangeClosed() {
    if (isWorking() && account != null) {
      // The unfinished work still refers to the exchange and to its connection.
      account.count(exchange.bytes + (exchange.connection.isClosed() ? Connection.BYTES : 0));
    }
    close();
  }

  private void releaseIfDone() {
    if (isClosed && !isWorking() && account != null) {
      exchange.body().discard();
      account.close();
      connections.pools.open().count(-heldOpen);
      heldOpen = 0;
    }
  }
}
