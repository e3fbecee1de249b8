package synod.access.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.access.loop.Ticker;
import synod.access.memory.MemoryBudget;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.node.runtime.ReaderThreads;
import synod.store.NotPermittedException;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.StepBudget;

/**
 * Sends responses of any length, each from one pinned view. Work on a response alternates between a
 * reader thread and the event loop. The reader thread reads one slice; the event loop passes the
 * slice to the client and reserves memory for the next one. A small response takes a single step,
 * and short reads that arrive together share one task. A small response with one key needs no
 * reader thread if its value is in memory. Confined to the event loop.
 *
 * <p>Each step of a long read does the bounded work of a {@link StepBudget}, and {@link
 * FairReadExecutor} lets client addresses take turns. A read whose client has gone ends after its
 * current step, and does no more work if it is still queued at the next tick.
 *
 * <p>{@link PinnedViews} limits the number of responses that take more than one step. At that
 * limit, a read releases its view and restarts when there is capacity. The response to a write
 * cannot be restarted from another view, so a write waits for capacity before it is submitted. If
 * other responses have taken that capacity meanwhile, it waits again, and keeps only its view.
 */
public final class ResponseStreamer {
  /** Maximum number of responses that may keep a view pinned beyond their first step. */
  private static final int MAX_PERMITS = 256;

  /**
   * A waiting response keeps the plan of its next slice, which can take about 350 KiB. A small heap
   * therefore has fewer permits: one for this many bytes of the limit on pinned views.
   */
  private static final long VIEW_BYTES_PER_PERMIT = 320 << 10;

  private static final int MIN_PERMITS = 32;

  private static final Duration TICK = Duration.ofMillis(200);

  private final Loop loop;
  private final ReadViews views;
  private final Supplier<AccessControl> users;
  private final ReaderThreads threads;
  private final FairReadExecutor longReads;

  /** The memory of large sorts. It counts as heap that their pinned views retain. */
  private final MemoryBudget sorts;

  private final Ticker ticker;
  private final PinnedViews pinned;
  private final ResponseTransfer.Shared shared;

  /** The long reads whose step is queued or running. */
  private final Set<ResponseTransfer<?>> stepping = new HashSet<>();

  /** Short reads whose next steps will run together in one task. */
  private List<ResponseTransfer<?>> batch = new ArrayList<>();

  private long batchBytes;

  /**
   * @param users returns users that are at least as recent as every view
   * @param whyNotServing returns the reason why reads must end now; empty if they may continue
   * @param budget if it is unlimited, so are the permits
   */
  public ResponseStreamer(
      Loop loop,
      ReadViews views,
      Supplier<AccessControl> users,
      Supplier<Optional<String>> whyNotServing,
      ReaderThreads threads,
      MemoryBudget budget,
      long viewBytes) {
    this.loop = loop;
    this.views = views;
    this.users = users;
    this.threads = threads;
    longReads = new FairReadExecutor(threads.longReads());
    sorts = new MemoryBudget(loop, viewBytes / 2);
    ticker = new Ticker(loop, TICK, this::hasTransfers, this::tick);
    int permits = budget.isUnlimited() ? Integer.MAX_VALUE : permits(viewBytes);
    pinned = new PinnedViews(loop, permits, viewBytes, ticker::start);
    shared =
        new ResponseTransfer.Shared(loop, pinned, budget, sorts, whyNotServing, this::schedule);
  }

  /** The number of responses that may keep a view pinned beyond their first step. */
  static int permits(long viewBytes) {
    return (int) Math.max(MIN_PERMITS, Math.min(MAX_PERMITS, viewBytes / VIEW_BYTES_PER_PERMIT));
  }

  /**
   * Sends a response from the latest view.
   *
   * @param minSlot the slot that the view must contain, as returned by the gateway for this read
   * @param query what the client must be permitted to read, according to the view's users, and then
   *     to the latest users before each further slice
   * @param open creates the slices, on any thread; may be called again to start over
   * @return a stage that completes when the sink has taken the last slice or has stopped waiting.
   *     It fails with a {@link ViewLostException}, a {@link NotPermittedException}, or any
   *     exception that the slices throw
   */
  public <T> CompletionStage<Void> send(
      long minSlot,
      Principal client,
      Query query,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    return send(
        minSlot,
        access -> access.authorize(client, query),
        ReaderThreads.isShort(query),
        ReaderThreads.isOneKey(query) || query instanceof Query.Revisions,
        open,
        sink);
  }

  /** Sends a response from the latest view, with a custom permission check instead of a query. */
  public <T> CompletionStage<Void> send(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      boolean isShort,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    return send(minSlot, permission, isShort, false, open, sink);
  }

  private <T> CompletionStage<Void> send(
      long minSlot,
      Function<AccessControl, AccessControl.Verdict> permission,
      boolean isShort,
      boolean isOneKey,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    Function<ReadView, Slices<T>> checked =
        view -> {
          if (view.applied() < minSlot) {
            throw new ViewLostException("this node's replica was reopened and is catching up");
          }
          NotPermittedException.require(permission.apply(view.access()));
          return open.apply(view);
        };
    ResponseTransfer<T> transfer =
        new ResponseTransfer<>(
            shared, views::pin, isShort, checked, () -> permission.apply(users.get()), sink);
    if (isShort) {
      transfer.start(views.pin(), isOneKey);
    } else {
      // No limit counts the views of queued reads, so the first step pins one.
      transfer.awaitReader();
    }
    return transfer.done();
  }

  /**
   * Sends a response from the given view, and closes the view afterwards.
   *
   * @param reads the ranges that the response contains
   * @param permission checks the client against the latest users before each further slice
   */
  public <T> CompletionStage<Void> send(
      ReadView view,
      List<Query.Range> reads,
      Function<AccessControl, AccessControl.Verdict> permission,
      Function<ReadView, Slices<T>> open,
      SliceSink<T> sink) {
    boolean isShort = reads.stream().allMatch(ReaderThreads::isShort);
    ResponseTransfer<T> transfer =
        new ResponseTransfer<>(
            shared, null, isShort, open, () -> permission.apply(users.get()), sink);
    transfer.start(view, isShort && reads.size() == 1);
    return transfer.done();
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
      Principal client,
      Transaction transaction,
      Supplier<CompletionStage<Outcome>> submit,
      Function<Outcome, Result.Transacted> result,
      BiFunction<Result.Transacted, MvccView, Slices<T>> open,
      SliceSink<T> sink) {
    assert loop.inEventLoop();
    if (!TransactionAnalysis.mayRead(transaction)) {
      return submit
          .get()
          .thenCompose(done -> sendFromLoop(open.apply(result.apply(done), null), sink));
    }
    Function<AccessControl, AccessControl.Verdict> permission =
        access -> access.authorize(client, new Command.Transact(transaction));
    BiFunction<Outcome, @Nullable ReadView, CompletionStage<Void>> respond =
        (outcome, view) -> {
          Result.Transacted applied = result.apply(outcome);
          List<Query.Range> reads = TransactionAnalysis.reads(transaction, applied);
          return view == null || reads.isEmpty()
              ? sendFromLoop(open.apply(applied, null), sink)
              : send(view.pin(), reads, permission, same -> open.apply(applied, same.keys()), sink);
        };
    return pinned.awaitPermit(sink).thenCompose(free -> WriteViews.after(views, submit, respond));
  }

  /** Sends a response that reads nothing from the store, without leaving the event loop. */
  private <T> CompletionStage<Void> sendFromLoop(Slices<T> slices, SliceSink<T> sink) {
    while (true) {
      if (slices.plan() != Slices.UNPLANNED) {
        boolean isLast = slices.isLast();
        CompletionStage<Void> taken = sink.accept(slices.read(), null, isLast);
        return isLast
            ? taken
            : taken.thenComposeAsync(ready -> sendFromLoop(slices, sink), loop::next);
      }
    }
  }

  // Steps

  private void schedule(ResponseTransfer<?> transfer) {
    if (!transfer.isShort()) {
      stepping.add(transfer);
      ticker.start();
      longReads.execute(transfer.client(), () -> step(List.of(transfer)));
      return;
    }
    batch.add(transfer);
    batchBytes += transfer.plannedBytes();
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
    if (!transfer.isShort()) {
      stepping.remove(transfer);
    }
    transfer.stepped();
  }

  // Time

  private boolean hasTransfers() {
    return !pinned.isEmpty() || !stepping.isEmpty();
  }

  private void tick() {
    stepping.forEach(ResponseTransfer::cancelIfClosed);
    boolean arePermitsWanted = pinned.isContended();
    boolean areSortsWaiting = sorts.isContended();
    try (ReadView latest = views.pin()) {
      pinned.limitHeap(latest);
    }
    pinned.holders().forEach(transfer -> transfer.checkProgress(arePermitsWanted, areSortsWaiting));
    pinned.admit();
  }
}
