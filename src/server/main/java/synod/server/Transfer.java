package synod.server;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.server.read.Slices;
import synod.store.ReadView;

/**
 * One response on its way from a view to a client. It belongs to a reader thread during {@link
 * #step}, and to the event loop otherwise.
 *
 * <p>Invariant: every slice is read from {@link #view}, which is replaced only before the first
 * slice has been read, and is never closed during a step.
 */
final class Transfer<T> {
  /** What a transfer is waiting for. */
  enum State {
    PLACE,
    READER,
    MEMORY,
    CLIENT,
    ENDED
  }

  final Receiver<T> receiver;
  final boolean isShort;
  final CompletableFuture<Void> done = new CompletableFuture<>();
  final long startedAt = System.nanoTime();

  /** Pins a view; null if the response must come from the view that it started with. */
  final Supplier<ReadView> pin;

  private final Function<ReadView, Slices<T>> open;
  private ReadView view;
  private Slices<T> slices;

  State state = State.PLACE;

  /** The memory that the planned slice needs. */
  long needed = Slices.UNPLANNED;

  CompletableFuture<MemoryBudget.Reservation> awaitedMemory;
  MemoryBudget.Reservation memory;

  // The outcome of the latest step
  private T slice;
  boolean hasSlice;
  boolean isComplete;
  Throwable failure;

  Transfer(
      Supplier<ReadView> pin,
      boolean isShort,
      Function<ReadView, Slices<T>> open,
      Receiver<T> receiver) {
    this.pin = pin;
    this.isShort = isShort;
    this.open = open;
    this.receiver = receiver;
  }

  void use(ReadView pinned) {
    view = pinned;
  }

  /** Reads a slice if it has memory or needs none, and plans the slice that is read next. */
  void step() {
    try {
      if (slices == null) {
        slices = open.apply(view);
      }
      if (needed == Slices.UNPLANNED) {
        needed = slices.plan();
      }
      if (needed != Slices.UNPLANNED
          && (memory != null || (needed <= ViewReader.SMALL_BYTES && slices.isLast()))) {
        isComplete = slices.isLast();
        slice = slices.read();
        hasSlice = true;
        needed = isComplete ? 0 : slices.plan();
      }
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /** Passes the slice and its memory to the receiver, and returns when the next may be read. */
  CompletableFuture<Void> deliver() {
    T taken = slice;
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

  /** Releases the view, and forgets what was planned from it. */
  void unpin() {
    if (view != null) {
      view.close();
    }
    view = null;
    slices = null;
    needed = Slices.UNPLANNED;
  }
}
