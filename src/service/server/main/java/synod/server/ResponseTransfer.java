package synod.server;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.server.read.Slices;
import synod.server.read.ViewLostException;
import synod.store.ReadView;
import synod.store.backend.NotInMemoryException;
import synod.store.mvcc.ReadPace;

/**
 * One response that is being sent from a read view to a client. A transfer is owned by a reader
 * thread during {@link #step}, and by the event loop at all other times.
 *
 * <p>Invariant: every slice is read from {@link #view}. The view is replaced only before the first
 * slice has been read, and is never closed during a step.
 */
final class ResponseTransfer<T> {
  /** What a transfer is waiting for. */
  enum WaitingFor {
    PLACE,
    READER,
    MEMORY,
    CLIENT,
    ENDED
  }

  final SliceSink<T> receiver;
  final boolean isShort;
  final CompletableFuture<Void> done = new CompletableFuture<>();

  /** The {@link EventLoop#now} at which the transfer was created. */
  final long startedAt;

  /** Pins a new view; null if the response must be read from its original view. */
  final @Nullable Supplier<ReadView> pin;

  private final Function<ReadView, Slices<T>> open;

  /** Divides the scans of a long read into steps; null for a short read. */
  private final @Nullable ReadPace pace;

  private @Nullable ReadView view;
  private @Nullable Slices<T> slices;

  WaitingFor state = WaitingFor.PLACE;

  /**
   * Whether the response must release its view because of the view's age. Confined to the event
   * loop.
   */
  boolean isTooOld;

  /** The memory that the planned slice needs. */
  long needed = Slices.UNPLANNED;

  @Nullable CompletableFuture<MemoryBudget.Reservation> awaitedMemory;
  MemoryBudget.@Nullable Reservation memory;

  /** The memory for sorting, which is kept until the view is released, and its size. */
  private MemoryBudget.@Nullable Reservation sortMemory;

  private long sortBytes;

  /** Whether the receiver has been given a slice, so that the response cannot start over. */
  private boolean hasBegun;

  /** Tells the reader thread that the receiver is over, which only the event loop may ask. */
  private volatile boolean isAbandoned;

  // The outcome of the latest step
  private @Nullable T slice;
  boolean hasSlice;
  boolean isComplete;
  @Nullable Throwable failure;

  /**
   * @param pace null for a short read
   */
  ResponseTransfer(
      @Nullable Supplier<ReadView> pin,
      @Nullable ReadPace pace,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> receiver,
      long startedAt) {
    this.startedAt = startedAt;
    this.pin = pin;
    this.pace = pace;
    isShort = pace == null;
    this.open = open;
    this.receiver = receiver;
  }

  ReadView view() {
    return requireNonNull(view, "the transfer has no view");
  }

  /**
   * Takes ownership of a view.
   *
   * @param pinned null if the replica is not open, which fails the transfer
   */
  void use(@Nullable ReadView pinned) {
    if (pinned == null) {
      failure = new ViewLostException("this node's replica is not open");
    } else if (pace == null) {
      view = pinned;
    } else {
      try (pinned) {
        view = pinned.paced(pace);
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
    if (pace != null) {
      pace.beginStep(sortBytes);
    }
    if (view != null) {
      step(view);
    }
  }

  /**
   * Turns further steps into no-ops if the receiver is over. A cancelled call counts against the
   * memory of all requests until its transfer ends, so it must pass through the queue quickly.
   */
  void abandonIfOver() {
    isAbandoned = receiver.isOver();
  }

  /** The memory for sorting without which planning cannot continue; 0 if none is missing. */
  long wantedForSorting() {
    return pace == null ? 0 : pace.wanted();
  }

  long sortBytes() {
    return sortBytes;
  }

  /** Replaces the memory for sorting. */
  void sortIn(MemoryBudget.@Nullable Reservation reserved, long bytes) {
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
  boolean stepInMemory() {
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
        if (pace != null) {
          pace.beginStep(sortBytes); // The work of reading a slice is bounded by its size.
        }
        needed = isComplete ? 0 : slices.plan();
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /** A transfer that may still be restarted must not read any slice but its last. */
  private boolean needsNoReservation(Slices<T> planned) {
    return planned.isLast() ? needed <= ViewReader.SMALL_BYTES : needed == 0 && pin == null;
  }

  /**
   * Passes the slice and its memory to the receiver. The returned future completes when the next
   * slice may be read.
   */
  CompletableFuture<Void> deliver() {
    T taken = requireNonNull(slice);
    hasBegun = true;
    MemoryBudget.Reservation reserved = memory;
    slice = null;
    memory = null;
    hasSlice = false;
    try {
      return receiver.take(taken, reserved, isComplete).toCompletableFuture();
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Releases the view, and discards the slices that were planned from it. */
  void unpin() {
    if (view != null) {
      view.close();
    }
    view = null;
    discardPlan();
  }

  /** Frees the memory of the plan, unless a part of the response has been sent. */
  void rewind() {
    if (!hasBegun) {
      discardPlan();
    }
  }

  private void discardPlan() {
    slices = null;
    needed = Slices.UNPLANNED;
    sortIn(null, 0);
  }
}
