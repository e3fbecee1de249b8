package synod.access;

import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import synod.access.memory.MemoryBudget;
import synod.access.read.ResponseStreamer;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.request.Outcome;
import synod.node.request.AnswerPermissions;
import synod.store.NotPermittedException;
import synod.store.ReadView;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.RangePage;

/**
 * A read that the {@link Store} has begun. Its response is read once the replica is recent enough,
 * from one view, and only if the users of that view permit it. Memory is reserved no earlier, so
 * that none is held while other nodes are unresponsive. Confined to the event loop.
 *
 * <p>The stages fail with an {@link UnservedException}, a {@link NotPermittedException}, a {@link
 * ViewLostException}, or whatever the caller's functions throw. Those functions run on any thread.
 */
public final class PendingRead {
  /** Covers a page's entries, their encoding as text and in base64, and a copy of the encoding. */
  private static final int COPIES_OF_A_PAGE = 6;

  /** The most memory for a page of entries and for its encoding. */
  private static final long PAGE_MEMORY = 4 * RequestLimits.DEFAULT_BYTES;

  /** The memory for a session in a list, and for its encoding. */
  private static final long SESSION_MEMORY = 1024;

  private final ResponseStreamer streamer;
  private final MemoryBudget budget;
  private final int largestValue;
  private final Requester requester;
  private final Query query;
  private final CompletionStage<Outcome> barrier;

  PendingRead(
      ResponseStreamer streamer,
      MemoryBudget budget,
      int largestValue,
      Requester requester,
      Query query,
      CompletionStage<Outcome> barrier) {
    this.streamer = streamer;
    this.budget = budget;
    this.largestValue = largestValue;
    this.requester = requester;
    this.query = query;
    this.barrier = barrier;
  }

  /** Completes when the gateway no longer holds the read. */
  public CompletionStage<?> barrier() {
    return barrier;
  }

  /** Streams a response of any length into a sink. */
  public <T> CompletionStage<Void> send(Function<ReadView, Slices<T>> open, SliceSink<T> sink) {
    return barrier.thenCompose(
        outcome ->
            streamer.send(
                UnservedException.require(outcome).appliedSlot(),
                requester.principal(),
                query,
                open,
                sink));
  }

  /** Like {@link #send}, but returns the last slice. */
  public <T> CompletionStage<Reserved<T>> collect(Function<ReadView, Slices<T>> open) {
    LastSliceSink<T> sink = new LastSliceSink<>(requester.client(), requester::isClosed);
    return send(open, sink).thenApply(done -> sink.reserved());
  }

  /** Reads a single key or the revisions, with memory for its value. */
  public <T> CompletionStage<Reserved<T>> key(Function<Outcome, T> encode) {
    return collect(view -> Slices.single(valueBytes(view), () -> encode.apply(answer(view))));
  }

  /**
   * Reads a single key or the revisions, for a caller that has reserved memory for a small value.
   *
   * @return empty if the value is large, in which case it has not been read
   */
  public CompletionStage<Optional<Outcome>> keyIfSmall() {
    LastSliceSink<Optional<Outcome>> sink = new LastSliceSink<>(requester.client(), () -> false);
    Function<ReadView, Optional<Outcome>> small =
        view ->
            valueBytes(view) > Slices.SMALL_BYTES ? Optional.empty() : Optional.of(answer(view));
    return send(view -> Slices.single(0, () -> small.apply(view)), sink)
        .thenApply(done -> sink.last());
  }

  /**
   * Reads the answer to any query, or one page of it.
   *
   * @param timeout the longest wait for memory
   */
  public <T> CompletionStage<Reserved<T>> page(Duration timeout, Function<Outcome, T> encode) {
    if (query instanceof Query.Range range) {
      return collect(view -> page(view, range, encode));
    }
    if (query instanceof Query.Revisions) {
      return key(encode);
    }
    long bytes =
        switch (query) {
          case Query.Get _ -> largestValue;
          case Query.ListSessions list -> SESSION_MEMORY * list.limit();
          default -> PAGE_MEMORY;
        };
    Supplier<CompletionStage<T>> read =
        () -> {
          Principal client = requester.principal();
          return collect(view -> Slices.single(0, () -> encode.apply(checked(view, client))))
              .thenApply(Reserved::response);
        };
    return barrier
        .thenApply(UnservedException::require)
        .thenCompose(reached -> Reserved.within(budget, requester, bytes, timeout, read));
  }

  /** Plans a page before it reserves memory, because finding its keys may take many steps. */
  private static <T> Slices<T> page(ReadView view, Query.Range range, Function<Outcome, T> encode) {
    RangePage page = new RangePage(view.keys(), range);
    return Slices.after(
        page::plan,
        () ->
            Slices.single(
                Math.min(PAGE_MEMORY, COPIES_OF_A_PAGE * page.bytes()),
                () -> encode.apply(new Outcome.Answered(page.read(), view.applied()))));
  }

  private Outcome.Answered answer(ReadView view) {
    return new Outcome.Answered(view.read(query), view.applied());
  }

  private Outcome checked(ReadView view, Principal client) {
    Outcome.Answered answered = answer(view);
    AnswerPermissions.require(view.access(), client, answered.answer());
    return answered;
  }

  /** The length of the value that a query for a single key finds. Reads only metadata. */
  private int valueBytes(ReadView view) {
    if (query instanceof Query.Get get) {
      KeyVersion found = view.keys().get(get.key());
      return found == null ? 0 : found.valueBytes();
    }
    if (!(query instanceof Query.Range range) || !view.keys().has(range)) {
      return 0;
    }
    Iterator<KeyVersion> found = view.keys().range(range).iterator();
    return found.hasNext() ? found.next().valueBytes() : 0;
  }
}
