package synod.client.internal;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Worker;

/**
 * Submits operations to a {@link Worker}, and guarantees that each gets exactly one outcome, even
 * if the worker stops. Outcomes arrive on an I/O thread or on a replica's thread, so the callbacks
 * and futures of this class must never be exposed to application code. Thread-safe.
 */
public final class Operations implements ConnectionException.Source {
  /** Replaces any longer timeout, which would overflow a deadline in nanoseconds. */
  private static final Duration ENDLESS = Duration.ofDays(100 * 365);

  private static final Outcome CLOSED = new Outcome.Refused(Reason.CLOSED, "the client is closed");
  private static final Outcome ABANDONED = new Outcome.Unknown("the client is closed");

  /** Receives the outcome and duration of each operation. Must not block. */
  public interface Observer {
    void completed(Operation operation, Outcome outcome, long nanos);
  }

  private final Worker worker;
  private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();
  private final List<Observer> observers = new CopyOnWriteArrayList<>();
  private final CompletableFuture<?> stopped;

  public Operations(Worker worker) {
    this.worker = worker;
    stopped = worker.stopped().toCompletableFuture();
    stopped.whenComplete((done, failure) -> abandonWaiting());
  }

  /** Returns whether the worker has stopped, after which every new operation is refused. */
  public boolean isStopped() {
    return stopped.isDone();
  }

  public void observe(Observer observer) {
    observers.add(observer);
  }

  /** See {@link Worker#onStoreReplaced}. */
  public void onStoreReplaced(Runnable listener) {
    worker.onStoreReplaced(listener);
  }

  /** See {@link Worker#onAnswer}. */
  public void onAnswer(Consumer<String> listener) {
    worker.onAnswer(listener);
  }

  /** See {@link Worker#useOnly}. */
  public void useOnly(Worker.@Nullable Target node) {
    worker.useOnly(node);
  }

  @Override
  public @Nullable ConnectionException connectionFailures() {
    return worker instanceof ConnectionException.Source source && !isStopped()
        ? source.connectionFailures()
        : null;
  }

  /** Returns the number of unfinished operations, including the long poll of the watches. */
  public int active() {
    return waiting.size();
  }

  /**
   * Executes an operation.
   *
   * @param timeout the timeout, or null for the client's default
   * @param whenDone called once; must not block
   */
  public void execute(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    Duration limit = timeout != null && timeout.compareTo(ENDLESS) > 0 ? ENDLESS : timeout;
    submit(
        operation,
        observers.isEmpty() ? whenDone : observed(operation, whenDone),
        caller -> worker.submit(operation, limit, caller));
  }

  /** Like {@link #execute}, but returns a future, which never fails. */
  public CompletableFuture<Outcome> outcome(Operation operation, @Nullable Duration timeout) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    execute(operation, timeout, outcome::complete);
    return outcome;
  }

  private Consumer<Outcome> observed(Operation operation, Consumer<Outcome> whenDone) {
    long start = System.nanoTime();
    return outcome -> {
      long nanos = System.nanoTime() - start;
      try {
        observers.forEach(observer -> observer.completed(operation, outcome, nanos));
      } finally {
        whenDone.accept(outcome);
      }
    };
  }

  /** Long-polls until a node reaches the read's revision; see {@link Worker#await}. */
  public void await(Operation.StaleRead read, Duration timeout, Consumer<Outcome> whenDone) {
    submit(read, whenDone, caller -> worker.await(read, timeout, caller));
  }

  /** Like {@link #await}, but returns the answer, and fails as {@link #read} does. */
  public CompletableFuture<Query.Answer> poll(Operation.StaleRead read, Duration timeout) {
    CompletableFuture<Query.Answer> result = new CompletableFuture<>();
    await(
        read,
        timeout,
        outcome -> complete(result, outcome, done -> ((Outcome.Answered) done).answer()));
    return result;
  }

  /**
   * Executes a command.
   *
   * @param timeout the timeout, or null for the client's default
   * @param reader converts the outcome, or throws if its result is an error
   */
  public <T> CompletableFuture<T> write(
      Command command, @Nullable Duration timeout, Function<Outcome.Written, T> reader) {
    return result(
        new Operation.Write(command), timeout, outcome -> reader.apply((Outcome.Written) outcome));
  }

  /**
   * Executes a read.
   *
   * @param timeout the timeout, or null for the client's default
   * @param reader converts the answer, or throws if it is an error
   */
  public <T> CompletableFuture<T> read(
      Operation read, @Nullable Duration timeout, Function<Query.Answer, T> reader) {
    return result(read, timeout, outcome -> reader.apply(((Outcome.Answered) outcome).answer()));
  }

  private <T> CompletableFuture<T> result(
      Operation operation, @Nullable Duration timeout, Function<Outcome, T> reader) {
    CompletableFuture<T> result = new CompletableFuture<>();
    execute(operation, timeout, outcome -> complete(result, outcome, reader));
    return result;
  }

  private <T> void complete(
      CompletableFuture<T> result, Outcome outcome, Function<Outcome, T> reader) {
    if (outcome instanceof Outcome.Refused refused) {
      Throwable cause = refused.reason() == Reason.UNAVAILABLE ? connectionFailures() : null;
      result.completeExceptionally(new RefusedException(refused.reason(), refused.detail(), cause));
    } else if (outcome instanceof Outcome.Unknown unknown) {
      result.completeExceptionally(
          new UnknownOutcomeException(unknown.detail(), connectionFailures()));
    } else {
      try {
        result.complete(reader.apply(outcome));
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }
  }

  private void submit(Operation operation, Consumer<Outcome> whenDone, Consumer<Waiting> send) {
    if (isStopped()) {
      whenDone.accept(CLOSED);
      return;
    }
    Waiting caller = new Waiting(operation instanceof Operation.Write, whenDone);
    waiting.add(caller);
    send.accept(caller);
    if (isStopped()) {
      abandonWaiting();
    }
  }

  /**
   * Ends the operations that the worker left unanswered. Only the worker could know that a write
   * was never sent, so writes must not be reported as refused.
   */
  private void abandonWaiting() {
    waiting.forEach(caller -> caller.accept(caller.isWrite ? ABANDONED : CLOSED));
  }

  /** Forwards the first outcome reported for an operation and ignores later outcomes. */
  private final class Waiting implements Consumer<Outcome> {
    private final boolean isWrite;
    private final Consumer<Outcome> whenDone;

    Waiting(boolean isWrite, Consumer<Outcome> whenDone) {
      this.isWrite = isWrite;
      this.whenDone = whenDone;
    }

    @Override
    public void accept(Outcome outcome) {
      if (waiting.remove(this)) {
        whenDone.accept(outcome);
      }
    }
  }
}
