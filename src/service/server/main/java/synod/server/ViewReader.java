package synod.server;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.node.request.NotPermittedException;
import synod.node.runtime.ReaderThreads;
import synod.server.ResponseTransfer.WaitingFor;
import synod.server.read.Slices;
import synod.server.read.ViewLostException;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.KeySpace;
import synod.store.mvcc.ReadPace;

/**
 * Sends responses of any length, each from one pinned view. Work on a response alternates between a
 * reader thread and the event loop. The reader thread reads one slice; the event loop passes the
 * slice to the client and reserves memory for the next one. A small response takes a single step,
 * and short reads that arrive together share one task. A small response with one key needs no
 * reader thread if its value is in memory. Confined to the event loop.
 *
 * <p>Each step of a long read does the bounded work of a {@link ReadPace}, and {@link LongReads}
 * lets client addresses take turns. A read whose client has gone ends after its current step, and
 * does no more work if it is still queued at the next tick.
 *
 * <p>{@link PinnedViews} limits the number of responses that take more than one step. At that
 * limit, a read releases its view and restarts when there is capacity. The response to a write
 * cannot be restarted from another view, so a write waits for capacity before it is submitted. If
 * other responses have taken that capacity meanwhile, it waits again, and keeps only its view.
 */
public final class ViewReader {
  /** Maximum size of a response that is read without reserving memory. */
  public static final int SMALL_BYTES = 8 << 10;

  /** Maximum number of responses that may keep a view pinned beyond their first step. */
  private static final int MAX_PLACES = 256;

  /**
   * A waiting response keeps the plan of its next slice, which can take about 350 KiB. A small heap
   * therefore has fewer places: one for this many bytes of the limit on pinned views.
   */
  private static final long VIEW_BYTES_PER_PLACE = 320 << 10;

  private static final int MIN_PLACES = 32;

  private static final Duration TICK = Duration.ofMillis(200);

  private final EventLoop loop;
  private final ReadViews views;
  private final Supplier<Optional<String>> whyNotServing;
  private final ReaderThreads threads;
  private final LongReads longReads;
  private final MemoryBudget budget;

  /** The memory of large sorts. It counts as heap that their pinned views retain. */
  private final MemoryBudget sorts;

  private final PinnedViews pinned;

  private final Set<Waiter> waiting = new LinkedHashSet<>();

  /** The long reads whose step is queued or running. */
  private final Set<ResponseTransfer<?>> stepping = new HashSet<>();

  /** Short reads whose next steps will run together in one task. */
  private List<ResponseTransfer<?>> batch = new ArrayList<>();

  private long batchBytes;
  private boolean isTicking;
  private boolean isAdmitting;

  private record Waiter(SliceSink<?> receiver, CompletableFuture<Void> place) {}

  /**
   * @param whyNotServing returns the reason why reads must end now; empty if they may continue
   */
  public ViewReader(
      EventLoop loop,
      ReadViews views,
      Supplier<Optional<String>> whyNotServing,
      ReaderThreads threads,
      MemoryBudget budget,
      long viewBytes) {
    pinned = new PinnedViews(places(viewBytes), viewBytes);
    this.loop = loop;

    this.views = views;
    this.whyNotServing = whyNotServing;
    this.threads = threads;
    longReads = new LongReads(threads.longReads());
    this.budget = budget;
    sorts = new MemoryBudget(loop, viewBytes / 2);
  }

  /** The number of responses that may keep a view pinned beyond their first step. */
  static int places(long viewBytes) {
    return (int) Math.max(MIN_PLACES, Math.min(MAX_PLACES, viewBytes / VIEW_BYTES_PER_PLACE));
  }

  /**
   * Sends a response from the latest view.
   *
   * @param minSlot the slot that the view must contain, as returned by the gateway for this read
   * @param query what the client must be permitted to read, according to the view's users and roles
   * @param open creates the slices, on any thread; may be called again to start over
   * @return a stage that completes when the receiver has taken the last slice or has stopped
   *     waiting. It fails with a {@link ViewLostException}, a {@link NotPermittedException}, or any
   *     exception that the slices throw
   */
  public <T> CompletionStage<Void> send(
      long minSlot,
      Principal client,
      Query query,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> receiver) {
    return send(
        minSlot,
        access -> access.judge(client, query),
        ReaderThreads.isShort(query),
        ReaderThreads.isOneKey(query),
        open,
        receiver);
  }

  /** Sends a response from the latest view, with a custom permission check instead of a query. */
  public <T> CompletionStage<Void> send(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      boolean isShort,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> receiver) {
    return send(minSlot, permission, isShort, false, open, receiver);
  }

  private <T> CompletionStage<Void> send(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      boolean isShort,
      boolean isOneKey,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> receiver) {
    Function<ReadView, Slices<T>> checked =
        view -> {
          if (view.applied() < minSlot) {
            throw new ViewLostException("this node's replica was reopened and is catching up");
          }
          NotPermittedException.require(permission.apply(view.access()));
          return open.apply(view);
        };
    ResponseTransfer<T> transfer =
        new ResponseTransfer<>(views::pin, pace(isShort), checked, receiver, loop.now());
    if (isShort) {
      start(transfer, views.pin(), isOneKey);
    } else {
      schedule(transfer); // No limit counts the views of queued reads, so the first step pins one.
    }
    return transfer.done;
  }

  /**
   * Sends a response from the given view, and closes the view afterwards.
   *
   * @param reads the ranges that the response contains
   */
  public <T> CompletionStage<Void> send(
      ReadView view,
      List<Query.Range> reads,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> receiver) {
    boolean isShort = reads.stream().allMatch(ReaderThreads::isShort);
    ResponseTransfer<T> transfer =
        new ResponseTransfer<>(null, pace(isShort), open, receiver, loop.now());
    start(transfer, view, isShort && reads.size() == 1);
    return transfer.done;
  }

  private @Nullable ReadPace pace(boolean isShort) {
    return isShort ? null : new ReadPace(sorts.size());
  }

  /**
   * Submits a transaction and sends its response. If the transaction may read keys, a reservation
   * prevents compaction from discarding the data that it read.
   *
   * @param result extracts the result from an outcome, and throws if there is none
   * @param open creates the response's slices. Its key space is null if the transaction read
   *     nothing, or if this node's replica is not open
   */
  public <T> CompletionStage<Void> transact(
      Transaction transaction,
      Supplier<CompletionStage<Outcome>> submit,
      Function<Outcome, Result.Transacted> result,
      BiFunction<Result.Transacted, KeySpace, Slices<T>> open,
      SliceSink<T> receiver) {

    if (!TransactionAnalysis.mayRead(transaction)) {
      return submit
          .get()
          .thenCompose(done -> sendFromLoop(open.apply(result.apply(done), null), receiver));
    }
    return awaitPlace(receiver)
        .thenCompose(
            free -> {
              ReadViews.Reservation reservation = views.reserve();
              return CompletableFuture.completedFuture(submit)
                  .thenCompose(Supplier::get)
                  .thenApply(
                      done -> {
                        Result.Transacted applied = result.apply(done);
                        List<Query.Range> reads = TransactionAnalysis.reads(transaction, applied);
                        long slot = ((Outcome.Written) done).slot();
                        ReadView view = reads.isEmpty() ? null : reservation.pin(slot);
                        return view == null
                            ? sendFromLoop(open.apply(applied, null), receiver)
                            : send(view, reads, same -> open.apply(applied, same.keys()), receiver);
                      })
                  .whenComplete((sending, failure) -> reservation.close())
                  .thenCompose(sending -> sending);
            });
  }

  /** Sends a response that reads nothing from the store, without leaving the event loop. */
  private <T> CompletionStage<Void> sendFromLoop(Slices<T> slices, SliceSink<T> receiver) {
    while (true) {
      if (slices.plan() != Slices.UNPLANNED) {
        boolean isLast = slices.isLast();
        CompletionStage<Void> taken = receiver.take(slices.read(), null, isLast);
        return isLast
            ? taken
            : taken.thenComposeAsync(ready -> sendFromLoop(slices, receiver), loop::next);
      }
    }
  }

  private void start(ResponseTransfer<?> transfer, @Nullable ReadView view, boolean mayBeInMemory) {
    transfer.use(view);
    if (view == null || (mayBeInMemory && transfer.stepInMemory())) {
      stepped(transfer);
    } else {
      if (!transfer.isShort) {
        track(transfer);
      }
      schedule(transfer);
    }
  }

  // Steps

  private void schedule(ResponseTransfer<?> transfer) {
    transfer.state = WaitingFor.READER;
    if (!transfer.isShort) {
      stepping.add(transfer);
      keepTicking();
      longReads.execute(transfer.receiver.client(), () -> step(List.of(transfer)));
      return;
    }
    batch.add(transfer);
    batchBytes += Math.max(0, transfer.needed);
    if (batchBytes >= Slices.TARGET_BYTES) {
      flush();
    } else if (batch.size() == 1) {
      loop.next(this::flush);
    }
  }

  private void flush() {
    List<ResponseTransfer<?>> transfers = batch;
    if (!transfers.isEmpty()) {
      batch = new ArrayList<>();
      batchBytes = 0;
      threads.shortReads().execute(() -> step(transfers));
    }
  }

  /** Runs on a reader thread. */
  private void step(List<ResponseTransfer<?>> transfers) {
    transfers.forEach(ResponseTransfer::step);
    loop.next(() -> transfers.forEach(this::stepped));
  }

  private void stepped(ResponseTransfer<?> transfer) {
    if (!transfer.isShort) {
      stepping.remove(transfer);
    }
    // The response to a write is always delivered, because the write has been applied.
    Optional<String> obstacle =
        transfer.pin == null || transfer.receiver.isSalvage()
            ? Optional.empty()
            : whyNotServing.get();
    if (transfer.failure != null || transfer.receiver.isOver()) {
      end(transfer, transfer.failure);
    } else if (obstacle.isPresent()) {
      end(transfer, new ViewLostException(obstacle.get()));
    } else if (transfer.isComplete) {
      release(transfer);
      transfer.deliver().whenComplete((taken, failure) -> end(transfer, failure));
    } else if (!keepsView(transfer)) {
      restartLater(transfer);
    } else if (transfer.hasSlice) {
      transfer.state = WaitingFor.CLIENT;
      transfer.deliver().whenComplete((taken, failure) -> proceed(transfer, failure));
    } else {
      proceed(transfer, null);
    }
  }

  private void proceed(ResponseTransfer<?> transfer, @Nullable Throwable failure) {
    if (transfer.state == WaitingFor.ENDED) {
      return;
    }
    if (failure != null || transfer.receiver.isOver()) {
      end(transfer, failure);
    } else if (transfer.isTooOld) {
      end(transfer, new ViewLostException("the response took too long"));
    } else if (!pinned.tryPlace(transfer)) {
      continueLater(transfer);
    } else if (transfer.needed == Slices.UNPLANNED && transfer.wantedForSorting() > 0) {
      reserveForSorting(transfer);
    } else if (transfer.needed == Slices.UNPLANNED) {
      schedule(transfer);
    } else {
      reserve(transfer, budget, transfer.needed, memory -> transfer.memory = memory);
    }
  }

  private void reserveForSorting(ResponseTransfer<?> transfer) {
    long bytes = transfer.wantedForSorting();
    transfer.sortIn(null, 0);
    reserve(transfer, sorts, bytes, memory -> transfer.sortIn(memory, bytes));
  }

  /** Schedules the next step once the memory has been reserved and passed to the consumer. */
  private void reserve(
      ResponseTransfer<?> transfer,
      MemoryBudget from,
      long bytes,
      Consumer<MemoryBudget.Reservation> keep) {
    transfer.state = WaitingFor.MEMORY;
    transfer.awaitedMemory = from.reserve(transfer.receiver.client(), bytes);
    transfer.awaitedMemory.thenAccept(
        memory -> {
          keep.accept(memory);
          schedule(transfer);
        });
  }

  /** Ends a transfer and releases its resources. Must not be called during a step. */
  private void end(ResponseTransfer<?> transfer, @Nullable Throwable failure) {
    if (transfer.state == WaitingFor.MEMORY) {
      requireNonNull(transfer.awaitedMemory).cancel(false);
    }
    transfer.state = WaitingFor.ENDED;
    if (transfer.memory != null) {
      transfer.memory.release();
    }
    release(transfer);
    if (failure == null) {
      transfer.done.complete(null);
    } else {
      transfer.done.completeExceptionally(
          failure instanceof StorageFailure || failure instanceof TransientStorageFailure
              ? new ViewLostException("this node's replica can't be read: " + failure.getMessage())
              : failure);
    }
  }

  // The limit on pinned views

  private boolean keepsView(ResponseTransfer<?> transfer) {
    if (transfer.pin != null && !pinned.tryPlace(transfer)) {
      return false;
    }
    track(transfer);
    return true;
  }

  /** Subjects the transfer's view to the limits on age and heap. */
  private void track(ResponseTransfer<?> transfer) {
    pinned.add(transfer);
    keepTicking();
  }

  /** Makes the response to a write wait for a place. */
  private void continueLater(ResponseTransfer<?> transfer) {
    transfer.state = WaitingFor.PLACE;
    transfer.rewind();
    awaitPlace(transfer.receiver).whenComplete((free, failure) -> proceed(transfer, failure));
  }

  private void restartLater(ResponseTransfer<?> transfer) {
    transfer.state = WaitingFor.PLACE;
    transfer.unpin();
    Supplier<ReadView> pin = requireNonNull(transfer.pin);
    awaitPlace(transfer.receiver)
        .whenComplete(
            (free, failure) -> {
              if (failure != null || transfer.receiver.isOver()) {
                end(transfer, failure);
              } else {
                pinned.tryPlace(transfer);
                start(transfer, pin.get(), false);
              }
            });
  }

  private CompletionStage<Void> awaitPlace(SliceSink<?> receiver) {
    if (pinned.hasPlaceFor(receiver.client())) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(receiver, new CompletableFuture<>());
    waiting.add(waiter);
    keepTicking();
    return waiter.place();
  }

  private void release(ResponseTransfer<?> transfer) {
    transfer.unpin();
    if (pinned.remove(transfer) && !waiting.isEmpty()) {
      admitSoon();
    }
  }

  private void admitSoon() {
    if (!isAdmitting) {
      isAdmitting = true;
      loop.after(Duration.ZERO, this::admit);
    }
  }

  private void admit() {
    isAdmitting = false;
    for (Waiter waiter : List.copyOf(waiting)) {
      if (pinned.hasPlaceFor(waiter.receiver().client())) {
        waiting.remove(waiter);
        waiter.place().complete(null);
      } else if (waiter.receiver().isOver()) {
        waiting.remove(waiter);
        waiter.place().completeExceptionally(new ViewLostException("too many large responses"));
      }
    }
  }

  private void keepTicking() {
    if (!isTicking) {
      isTicking = true;
      loop.after(TICK, this::tick);
    }
  }

  private void tick() {
    stepping.forEach(ResponseTransfer::abandonIfOver);
    boolean isContended = !waiting.isEmpty();
    boolean areSortsWaiting = sorts.isContended();
    try (ReadView latest = views.pin()) {
      pinned.limitHeap(latest);
    }
    for (ResponseTransfer<?> transfer : pinned.holders()) {
      transfer.isTooOld |= loop.hasPassed(transfer.receiver.maxAge(), transfer.startedAt);
      if (transfer.state == WaitingFor.READER || transfer.state == WaitingFor.ENDED) {
        continue;
      }
      Duration timeout =
          transfer.receiver.maxPause(isContended || (areSortsWaiting && transfer.sortBytes() > 0));
      if (transfer.receiver.isOver()) {
        end(transfer, null);
      } else if (transfer.isTooOld
          || (transfer.state == WaitingFor.CLIENT && transfer.receiver.isStalledFor(timeout))) {
        budget.reportEviction();
        end(transfer, new ViewLostException("the client read its response too slowly"));
      }
    }
    admit();
    isTicking = false;
    if (!pinned.isEmpty() || !waiting.isEmpty() || !stepping.isEmpty()) {
      keepTicking();
    }
  }
}
