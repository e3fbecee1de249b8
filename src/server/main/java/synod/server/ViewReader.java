package synod.server;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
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
import synod.server.Transfer.WaitingFor;
import synod.server.read.Slices;
import synod.server.read.ViewLostException;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.KeySpace;

/**
 * Sends responses of any length, each from one pinned view. Work on a response alternates between a
 * reader thread and the event loop. The reader thread reads one slice; the event loop passes the
 * slice to the client and reserves memory for the next one. A small response takes a single step,
 * and short reads that arrive together share one task. A small response with one key needs no
 * reader thread if its value is in memory. Confined to the event loop.
 *
 * <p>{@link PinnedViews} limits the number of responses that take more than one step. At that
 * limit, a read releases its view and restarts when there is capacity. The response to a write
 * cannot be restarted, so a write waits for capacity before it is submitted.
 */
public final class ViewReader {
  /** Maximum size of a response that is read without reserving memory. */
  public static final int SMALL_BYTES = 8 << 10;

  /** Maximum number of responses that may keep a view pinned beyond their first step. */
  static final int PLACES = 256;

  /** Maximum time for which a response waits to pin a view. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private static final Duration TICK = Duration.ofMillis(200);

  private final EventLoop loop;
  private final ReadViews views;
  private final Supplier<@Nullable String> whyNotServing;
  private final ReaderThreads threads;
  private final LongReads longReads;
  private final MemoryBudget budget;
  private final PinnedViews pinned;
  private final Set<Waiter> waiting = new LinkedHashSet<>();

  /** Short reads whose next steps will run together in one task. */
  private List<Transfer<?>> batch = new ArrayList<>();

  private long batchBytes;
  private boolean isTicking;
  private boolean isAdmitting;

  private record Waiter(String client, long since, CompletableFuture<Void> place) {}

  /**
   * @param whyNotServing returns the reason why reads must end now, or null if they may continue
   */
  public ViewReader(
      EventLoop loop,
      ReadViews views,
      Supplier<@Nullable String> whyNotServing,
      ReaderThreads threads,
      MemoryBudget budget,
      long viewBytes) {
    pinned = new PinnedViews(PLACES, viewBytes);
    this.loop = loop;
    this.views = views;
    this.whyNotServing = whyNotServing;
    this.threads = threads;
    longReads = new LongReads(threads.longReads());
    this.budget = budget;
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
      Receiver<T> receiver) {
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
      Receiver<T> receiver) {
    return send(minSlot, permission, isShort, false, open, receiver);
  }

  private <T> CompletionStage<Void> send(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      boolean isShort,
      boolean isOneKey,
      Function<ReadView, Slices<T>> open,
      Receiver<T> receiver) {
    Function<ReadView, Slices<T>> checked =
        view -> {
          if (view.applied() < minSlot) {
            throw new ViewLostException("this node's replica was reopened and is catching up");
          }
          NotPermittedException.require(permission.apply(view.access()));
          return open.apply(view);
        };
    Transfer<T> transfer = new Transfer<>(views::pin, isShort, checked, receiver, loop.now());
    start(transfer, views.pin(), isOneKey);
    return transfer.done;
  }

  /**
   * Sends a response from the given view, and closes the view afterwards.
   *
   * @param reads the ranges that the response contains
   */
  private <T> CompletionStage<Void> send(
      ReadView view,
      List<Query.Range> reads,
      Function<ReadView, Slices<T>> open,
      Receiver<T> receiver) {
    boolean isShort = reads.stream().allMatch(ReaderThreads::isShort);
    Transfer<T> transfer = new Transfer<>(null, isShort, open, receiver, loop.now());
    start(transfer, view, isShort && reads.size() == 1);
    return transfer.done;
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
      Receiver<T> receiver) {
    if (!TransactionAnalysis.mayRead(transaction)) {
      return submit
          .get()
          .thenCompose(done -> sendNow(open.apply(result.apply(done), null), receiver));
    }
    return awaitPlace(receiver.client())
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
                            ? sendNow(open.apply(applied, null), receiver)
                            : send(view, reads, same -> open.apply(applied, same.keys()), receiver);
                      })
                  .whenComplete((sending, failure) -> reservation.close())
                  .thenCompose(sending -> sending);
            });
  }

  /** Sends a response that reads nothing from the store, without leaving the event loop. */
  private static <T> CompletionStage<Void> sendNow(Slices<T> slices, Receiver<T> receiver) {
    while (true) {
      if (slices.plan() != Slices.UNPLANNED) {
        boolean isLast = slices.isLast();
        CompletionStage<Void> taken = receiver.take(slices.read(), null, isLast);
        return isLast ? taken : taken.thenCompose(ready -> sendNow(slices, receiver));
      }
    }
  }

  private void start(Transfer<?> transfer, @Nullable ReadView view, boolean mayBeInMemory) {
    if (view == null) {
      end(transfer, new ViewLostException("this node's replica is not open"));
      return;
    }
    transfer.use(view);
    if (mayBeInMemory && transfer.completeInMemory()) {
      stepped(transfer);
    } else {
      schedule(transfer);
    }
  }

  // Steps

  private void schedule(Transfer<?> transfer) {
    transfer.state = WaitingFor.READER;
    if (!transfer.isShort) {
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
    List<Transfer<?>> transfers = batch;
    if (!transfers.isEmpty()) {
      batch = new ArrayList<>();
      batchBytes = 0;
      threads.shortReads().execute(() -> step(transfers));
    }
  }

  /** Runs on a reader thread. */
  private void step(List<Transfer<?>> transfers) {
    transfers.forEach(Transfer::step);
    loop.next(() -> transfers.forEach(this::stepped));
  }

  private void stepped(Transfer<?> transfer) {
    // The response to a write is always delivered, because the write has been applied.
    String obstacle =
        transfer.pin == null || transfer.receiver.isSalvage() ? null : whyNotServing.get();
    if (transfer.failure != null || transfer.receiver.isOver()) {
      end(transfer, transfer.failure);
    } else if (obstacle != null) {
      end(transfer, new ViewLostException(obstacle));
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

  private void proceed(Transfer<?> transfer, @Nullable Throwable failure) {
    if (transfer.state == WaitingFor.ENDED) {
      return;
    }
    if (failure != null || transfer.receiver.isOver()) {
      end(transfer, failure);
    } else if (transfer.isTooOld) {
      end(transfer, new ViewLostException("the response took too long"));
    } else if (transfer.needed == Slices.UNPLANNED) {
      schedule(transfer);
    } else {
      transfer.state = WaitingFor.MEMORY;
      transfer.awaitedMemory = budget.reserve(transfer.receiver.client(), transfer.needed);
      transfer.awaitedMemory.thenAccept(
          memory -> {
            transfer.memory = memory;
            schedule(transfer);
          });
    }
  }

  /** Ends a transfer and releases its resources. Must not be called during a step. */
  private void end(Transfer<?> transfer, @Nullable Throwable failure) {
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

  private boolean keepsView(Transfer<?> transfer) {
    if (transfer.pin != null
        && !pinned.holds(transfer)
        && !pinned.hasPlaceFor(transfer.receiver.client())) {
      return false;
    }
    pinned.add(transfer);
    keepTicking();
    return true;
  }

  private void restartLater(Transfer<?> transfer) {
    transfer.state = WaitingFor.PLACE;
    transfer.unpin();
    Supplier<ReadView> pin = requireNonNull(transfer.pin);
    awaitPlace(transfer.receiver.client())
        .whenComplete(
            (free, failure) -> {
              if (failure != null || transfer.receiver.isOver()) {
                end(transfer, failure);
              } else {
                pinned.add(transfer);
                start(transfer, pin.get(), false);
              }
            });
  }

  private CompletionStage<Void> awaitPlace(String client) {
    if (pinned.hasPlaceFor(client)) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(client, loop.now(), new CompletableFuture<>());
    waiting.add(waiter);
    keepTicking();
    return waiter.place();
  }

  private void release(Transfer<?> transfer) {
    transfer.unpin();
    if (pinned.remove(transfer) && !waiting.isEmpty() && !isAdmitting) {
      isAdmitting = true;
      loop.next(this::admit);
    }
  }

  private void admit() {
    isAdmitting = false;
    for (Waiter waiter : List.copyOf(waiting)) {
      if (pinned.hasPlaceFor(waiter.client())) {
        waiting.remove(waiter);
        waiter.place().complete(null);
      } else if (loop.hasPassed(MAX_WAIT, waiter.since())) {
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
    boolean isContended = !waiting.isEmpty();
    try (ReadView latest = views.pin()) {
      pinned.limitHeap(latest);
    }
    for (Transfer<?> transfer : pinned.holders()) {
      transfer.isTooOld |= loop.hasPassed(transfer.receiver.maxAge(), transfer.startedAt);
      if (transfer.state == WaitingFor.READER || transfer.state == WaitingFor.ENDED) {
        continue;
      }
      Duration timeout = transfer.receiver.maxPause(isContended);
      if (transfer.receiver.isOver()) {
        end(transfer, null);
      } else if (transfer.isTooOld
          || (transfer.state == WaitingFor.CLIENT && transfer.receiver.isStalledFor(timeout))) {
        end(transfer, new ViewLostException("the client read its response too slowly"));
      }
    }
    admit();
    isTicking = false;
    if (!pinned.isEmpty() || !waiting.isEmpty()) {
      keepTicking();
    }
  }
}
