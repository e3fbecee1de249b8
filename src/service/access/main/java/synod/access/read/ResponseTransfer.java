package synod.access.read;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.access.memory.MemoryBudget;
import synod.model.internal.AccessControl;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.NotPermittedException;
import synod.store.ReadView;
import synod.store.backend.NotInMemoryException;
import synod.store.mvcc.StepBudget;

/**
 * One response that is being sent from a read view to a client. A transfer is owned by a reader
 * thread during {@link #step}, and by the event loop at all other times. It moves through these
 * states, and can end in each of them except during a step:
 *
 * <pre>
 * READER → (CLIENT, if the step has read a slice) → (PERMIT) → (MEMORY) → READER → … → ENDED
 * </pre>
 *
 * <p>Invariant: every slice is read from {@link #view}. The view is replaced only before the first
 * slice has been read, and is never closed during a step.
 */
final class ResponseTransfer<T> {
  /** What a transfer is waiting for. */
  private enum WaitingFor {
    /** A permit among the {@link PinnedViews}. */
    PERMIT,
    /** Its step, which is queued or running. */
    READER,
    /** The memory for its next step. */
    MEMORY,
    /** The client, which must take a slice before the next one is read. */
    CLIENT,
    ENDED
  }

  /**
   * What all transfers share.
   *
   * @param responses the memory of slices
   * @param sorts the memory of large sorts
   * @param whyNotServing returns the reason why reads must end now; empty if they may continue
   * @param readers calls {@link #step} on a reader thread, and then {@link #stepped} on the loop
   */
  record Shared(
      Loop loop,
      PinnedViews pinned,
      MemoryBudget responses,
      MemoryBudget sorts,
      Supplier<Optional<String>> whyNotServing,
      Consumer<ResponseTransfer<?>> readers) {}

  private final Shared shared;
  private final SliceSink<T> sink;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  /** The {@link Loop#now} at which the transfer was created. */
  private final long startedAt;

  /** Pins a new view; null if the response must be read from its original view. */
  private final @Nullable Supplier<ReadView> pin;

  private final Function<ReadView, Slices<T>> open;

  /** Decides with the latest users whether a response that has begun may continue. */
  private final Supplier<AccessControl.Verdict> permission;

  /** Divides the scans of a long read into steps; null for a short read. */
  private final @Nullable StepBudget stepBudget;

  private @Nullable ReadView view;
  private @Nullable Slices<T> slices;

  private WaitingFor state = WaitingFor.PERMIT;

  /** Whether the response must release its view because of its age. Confined to the event loop. */
  private boolean isTooOld;

  /** The memory that the planned slice needs. */
  private long needed = Slices.UNPLANNED;

  private @Nullable CompletableFuture<MemoryBudget.Reservation> awaitedMemory;
  private MemoryBudget.@Nullable Reservation memory;

  /** The memory for sorting, which is kept until the view is released, and its size. */
  private MemoryBudget.@Nullable Reservation sortMemory;

  private long sortBytes;

  /** Whether the sink has been given a slice, so that the response cannot start over. */
  private boolean hasBegun;

  /** Tells the reader thread that the sink has ended, which only the event loop may ask. */
  private volatile boolean isAbandoned;

  // The outcome of the latest step
  private @Nullable T slice;
  private boolean hasSlice;
  private boolean isComplete;
  private @Nullable Throwable failure;

  ResponseTransfer(
      Shared shared,
      @Nullable Supplier<ReadView> pin,
      boolean isShort,
      Function<ReadView, Slices<T>> open,
      Supplier<AccessControl.Verdict> permission,
      SliceSink<T> sink) {
    this.shared = shared;
    this.pin = pin;
    this.open = open;
    this.permission = permission;
    this.sink = sink;
    stepBudget = isShort ? null : new StepBudget(shared.sorts().size());
    startedAt = shared.loop().now();
  }

  /** Completes when the transfer has ended. */
  CompletionStage<Void> done() {
    return done;
  }

  boolean isShort() {
    return stepBudget == null;
  }

  String client() {
    return sink.client();
  }

  ReadView view() {
    return requireNonNull(view, "the transfer has no view");
  }

  /** The size of the slice that the next step reads; 0 if it has not been planned. */
  long plannedBytes() {
    return Math.max(0, needed);
  }

  long sortBytes() {
    return sortBytes;
  }

  // Transitions, on the event loop

  /**
   * Begins the response, and takes ownership of its view.
   *
   * @param pinned null if the replica is not open, which fails the transfer
   * @param mayBeInMemory whether to try the first step without a reader thread
   */
  void start(@Nullable ReadView pinned, boolean mayBeInMemory) {
    use(pinned);
    if (pinned == null || (mayBeInMemory && stepInMemory())) {
      stepped();
    } else {
      if (!isShort()) {
        shared.pinned().add(this);
      }
      awaitReader();
    }
  }

  /** Queues the next step. If the transfer has no view yet, that step pins one. */
  void awaitReader() {
    state = WaitingFor.READER;
    shared.readers().accept(this);
  }

  /** Continues with the outcome of a step. */
  void stepped() {
    // A node that has stopped serving still responds to a write, because it has been applied.
    Optional<String> obstacle =
        pin == null || sink.isSalvage() ? Optional.empty() : shared.whyNotServing().get();
    AccessControl.Verdict verdict = hasBegun ? permission.get() : AccessControl.Verdict.ALLOWED;
    if (failure != null || sink.isClosed()) {
      end(failure);
    } else if (verdict != AccessControl.Verdict.ALLOWED) {
      // A refusal would tell the client that its write was not applied.
      end(
          pin == null
              ? new ViewLostException("the user may no longer read this response")
              : new NotPermittedException(verdict));
    } else if (obstacle.isPresent()) {
      end(new ViewLostException(obstacle.get()));
    } else if (isComplete) {
      release();
      deliver().whenComplete((taken, thrown) -> end(thrown));
    } else if (pin != null && !shared.pinned().tryAcquire(this)) {
      restartLater(pin);
    } else {
      shared.pinned().add(this);
      if (hasSlice) {
        state = WaitingFor.CLIENT;
        deliver().whenComplete((taken, thrown) -> proceed(thrown));
      } else {
        proceed(null);
      }
    }
  }

  /** Obtains what the next step needs, and then queues that step. */
  private void proceed(@Nullable Throwable thrown) {
    if (state == WaitingFor.ENDED) {
      return;
    }
    if (thrown != null || sink.isClosed()) {
      end(thrown);
    } else if (isTooOld) {
      end(new ViewLostException("the response took too long"));
    } else if (!shared.pinned().tryAcquire(this)) {
      continueLater();
    } else if (needed != Slices.UNPLANNED) {
      awaitMemory(shared.responses(), needed, reserved -> memory = reserved);
    } else if (stepBudget != null && stepBudget.wanted() > 0) {
      long bytes = stepBudget.wanted();
      sortIn(null, 0);
      awaitMemory(shared.sorts(), bytes, reserved -> sortIn(reserved, bytes));
    } else {
      awaitReader();
    }
  }

  private void awaitMemory(MemoryBudget from, long bytes, Consumer<MemoryBudget.Reservation> keep) {
    state = WaitingFor.MEMORY;
    awaitedMemory = from.reserve(client(), bytes);
    awaitedMemory.thenAccept(
        reserved -> {
          keep.accept(reserved);
          awaitReader();
        });
  }

  /**
   * Makes the response to a write wait for a permit. It keeps only its view, if it can start over.
   */
  private void continueLater() {
    state = WaitingFor.PERMIT;
    if (!hasBegun) {
      discardPlan();
    }
    shared.pinned().awaitPermit(sink).whenComplete((free, thrown) -> proceed(thrown));
  }

  /** Makes a read wait for a permit without its view, and then start over with the latest view. */
  private void restartLater(Supplier<ReadView> latest) {
    state = WaitingFor.PERMIT;
    unpin();
    shared
        .pinned()
        .awaitPermit(sink)
        .whenComplete(
            (free, thrown) -> {
              if (thrown != null || sink.isClosed()) {
                end(thrown);
              } else {
                shared.pinned().tryAcquire(this);
                start(latest.get(), false);
              }
            });
  }

  /** Makes the transfer end at its next chance, because its view retains too much heap. */
  void expire() {
    isTooOld = true;
  }

  /**
   * Ends a transfer whose client has gone or is too slow, unless its step is queued or running.
   *
   * @param arePermitsWanted whether other responses are waiting for a permit
   * @param areSortsWaiting whether other responses are waiting for memory to sort in
   */
  void checkProgress(boolean arePermitsWanted, boolean areSortsWaiting) {
    isTooOld |= shared.loop().hasPassed(sink.maxAge(), startedAt);
    if (state == WaitingFor.READER || state == WaitingFor.ENDED) {
      return;
    }
    Duration timeout = sink.maxPause(arePermitsWanted || (areSortsWaiting && sortBytes > 0));
    if (sink.isClosed()) {
      end(null);
    } else if (isTooOld || (state == WaitingFor.CLIENT && sink.isStalledFor(timeout))) {
      shared.responses().reportEviction();
      end(new ViewLostException("the client read its response too slowly"));
    }
  }

  /**
   * Turns further steps into no-ops if the sink has ended. A cancelled call counts against the
   * memory of all requests until its transfer ends, so it must pass through the queue quickly.
   */
  void cancelIfClosed() {
    isAbandoned = sink.isClosed();
  }

  /** Ends the transfer and releases its resources. Must not be called during a step. */
  private void end(@Nullable Throwable thrown) {
    if (state == WaitingFor.MEMORY) {
      requireNonNull(awaitedMemory).cancel(false);
    }
    state = WaitingFor.ENDED;
    if (memory != null) {
      memory.release();
    }
    release();
    if (thrown == null) {
      done.complete(null);
    } else {
      done.completeExceptionally(
          thrown instanceof StorageFailure || thrown instanceof TransientStorageFailure
              ? new ViewLostException("this node's replica cannot be read: " + thrown.getMessage())
              : thrown);
    }
  }

  private void release() {
    unpin();
    shared.pinned().remove(this);
  }

  // Steps

  /**
   * Takes ownership of a view.
   *
   * @param pinned null if the replica is not open, which fails the transfer
   */
  private void use(@Nullable ReadView pinned) {
    if (pinned == null) {
      failure =
          new ViewLostException(
              "this node cannot read its keys while its learner restarts or repairs its data. Try again, or use another node");
    } else if (stepBudget == null) {
      view = pinned;
    } else {
      try (pinned) {
        view = pinned.withBudget(stepBudget);
      }
    }
  }

  /**
   * Reads the planned slice if its memory is reserved or not needed, and then plans the next slice.
   * Pins the latest view first if the transfer has none.
   */
  void step() {
    if (isAbandoned) {
      return;
    }
    if (view == null) {
      use(requireNonNull(pin).get());
    }
    if (stepBudget != null) {
      stepBudget.beginStep(sortBytes);
    }
    if (view != null) {
      step(view);
    }
  }

  /** Replaces the memory for sorting. */
  private void sortIn(MemoryBudget.@Nullable Reservation reserved, long bytes) {
    if (sortMemory != null) {
      sortMemory.release();
    }
    sortMemory = reserved;
    sortBytes = bytes;
  }

  /**
   * Tries to take the first step without blocking, which reads a small response and plans a large
   * one. If that is impossible, returns false and leaves the transfer as it was before.
   */
  private boolean stepInMemory() {
    step(view().inMemory());
    if (failure == null ? isComplete : !(failure instanceof NotInMemoryException)) {
      return true;
    }
    // These slices cannot read from the disk. The next step repeats their plan with the same data.
    slices = null;
    if (failure == null && !hasSlice && needed != Slices.UNPLANNED) {
      return true;
    }
    needed = Slices.UNPLANNED;
    slice = null;
    hasSlice = false;
    isComplete = false;
    failure = null;
    return false;
  }

  private void step(ReadView from) {
    try {
      if (slices == null) {
        slices = open.apply(from);
        needed = Slices.UNPLANNED;
      }
      if (needed == Slices.UNPLANNED) {
        needed = slices.plan();
      }
      if (needed != Slices.UNPLANNED && (memory != null || needsNoReservation(slices))) {
        isComplete = slices.isLast();
        slice = slices.read();
        hasSlice = true;
        if (stepBudget != null) {
          stepBudget.beginStep(sortBytes); // The work of reading a slice is bounded by its size.
        }
        needed = isComplete ? 0 : slices.plan();
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /** A transfer that may still be restarted must not read any slice but its last. */
  private boolean needsNoReservation(Slices<T> planned) {
    return planned.isLast() ? needed <= Slices.SMALL_BYTES : needed == 0 && pin == null;
  }

  /**
   * Passes the slice and its memory to the sink. The returned future completes when the next slice
   * may be read.
   */
  private CompletableFuture<Void> deliver() {
    T taken = requireNonNull(slice);
    hasBegun = true;
    MemoryBudget.Reservation reserved = memory;
    slice = null;
    memory = null;
    hasSlice = false;
    try {
      return sink.accept(taken, reserved, isComplete).toCompletableFuture();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Releases the view, and discards the slices that were planned from it. */
  private void unpin() {
    if (view != null) {
      view.close();
    }
    view = null;
    discardPlan();
  }

  private void discardPlan() {
    slices = null;
    needed = Slices.UNPLANNED;
    sortIn(null, 0);
  }
}
