package synod.api.http.kv;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.LastSliceSink;
import synod.access.PendingTransaction;
import synod.access.Store;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.read.Slices;
import synod.access.read.ViewLostException;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.Problem;
import synod.api.http.io.ResponseStream.Chunk;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.platform.concurrent.Causes;
import synod.store.ReadView;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.TransactionReads;

/**
 * Builds the replies to the transactions in a batch that return keys. Each reply is read from the
 * view that was pinned when its transaction was applied. A small reply is sent with the batch's
 * first replies. For a large reply, an empty {@link Outcome.Partial} is sent as a placeholder, and
 * the reply is streamed afterwards. Confined to the event loop.
 *
 * <p>A read-only transaction needs no placeholder. If its reply is large, it is evaluated only when
 * its turn comes, so that it pins no view until then.
 *
 * <p>Invariant: a reply holds no memory from a budget and no planned page while it waits for its
 * turn, so the replies of a batch cannot block each other.
 */
final class BatchTransactions {
  /**
   * Maximum size of a reply that is not streamed. Such a reply counts against the request's memory.
   */
  static final int SMALL_BYTES = 4 << 10;

  private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  private final Store store;
  private final HttpRequest request;
  private final Queue<Response> streamed = new ArrayDeque<>();
  private boolean isClosed;

  BatchTransactions(Store store, HttpRequest request) {
    this.store = store;
    this.request = request;
  }

  /** Submits a transaction. Returns its outcome, or a placeholder if the reply will be streamed. */
  CompletionStage<Outcome> execute(Request each, Transaction transaction, Duration timeout) {
    Response response = new Response(each.id(), BatchTransactions::rethrow, _ -> {});
    store
        .transact(
            request,
            transaction,
            each.session(),
            timeout,
            outcome -> {
              response.outcome = outcome;
              return Writes.transacted(outcome, transaction).result();
            },
            (done, keys) -> {
              Outcome.Written written = (Outcome.Written) requireNonNull(response.outcome);
              return keys == null
                  ? Slices.single(0, () -> written)
                  : new Pages(written, keys, TransactionAnalysis.reads(transaction, done));
            },
            response)
        .whenComplete((sent, failure) -> response.ended(failure));
    return response.coming.thenApply(Slice::outcome);
  }

  /** Evaluates a short read-only transaction. The result is empty if its reply is not small. */
  CompletionStage<Optional<Outcome>> readIfSmall(ReadOnly begun) {
    LastSliceSink<Optional<Outcome>> sink = new LastSliceSink<>(request.client(), () -> false);
    return begun
        .pending()
        .send((result, view) -> Slices.single(0, () -> begun.pages(result, view).ifSmall()), sink)
        .thenApply(_ -> sink.last());
  }

  /**
   * Evaluates a read-only transaction, and makes its reply the one that {@link #next} streams.
   *
   * @param refusal converts a failure, after which the client discards the pages that it has
   * @param whenAnswered receives the final outcome
   */
  void read(
      long id,
      ReadOnly begun,
      Function<Throwable, Outcome> refusal,
      Consumer<Outcome> whenAnswered) {
    Response response = new Response(id, refusal, whenAnswered);
    response.wanted = new CompletableFuture<>();
    streamed.add(response);
    response
        .wanted
        .thenCompose(
            _ ->
                begun
                    .pending()
                    .send((result, view) -> begun.pages(result, view).inTurn(), response))
        .whenComplete((_, failure) -> response.ended(failure));
  }

  /** A read-only transaction that has asked for its confirmation. */
  record ReadOnly(Transaction transaction, PendingTransaction pending) {
    private Pages pages(Result result, ReadView view) {
      List<Query.Range> reads =
          result instanceof Result.Transacted done
              ? TransactionAnalysis.reads(transaction, done)
              : List.of();
      return new Pages(new Outcome.Written(result, view.applied()), view.keys(), reads);
    }
  }

  /** Whether a streamed reply is unfinished. */
  boolean hasNext() {
    return !streamed.isEmpty();
  }

  /** Returns the next piece of a streamed reply. */
  CompletionStage<Chunk> next() {
    Response response = streamed.element();
    return response
        .next()
        .exceptionally(failure -> new Slice(response.refusal.apply(failure), null))
        .thenApply(
            slice -> {
              if (!(slice.outcome() instanceof Outcome.Partial)) {
                streamed.remove();
                response.whenAnswered.accept(slice.outcome());
              }
              Reply reply = new Reply(response.id, slice.outcome());
              return new Chunk(BatchExecution.encode(List.of(reply)), slice.memory());
            });
  }

  /** Abandons the unfinished replies, which releases their views. */
  void close() {
    isClosed = true;
    for (Response response : List.copyOf(streamed)) {
      response.coming.cancel(false);
      requireNonNull(response.wanted).complete(null);
    }
  }

  /** A write that may have been applied must not be refused. */
  private static Outcome rethrow(Throwable failure) {
    throw new CompletionException(Causes.unwrap(failure));
  }

  private record Slice(Outcome outcome, MemoryBudget.@Nullable Reservation memory) {}

  private final class Response implements SliceSink<Outcome> {
    private final long id;
    private final Function<Throwable, Outcome> refusal;
    private final Consumer<Outcome> whenAnswered;

    /** The gateway's outcome, without entries; null until it has arrived. */
    private @Nullable Outcome outcome;

    private CompletableFuture<Slice> coming = new CompletableFuture<>();

    /** Completing this future requests another slice. Null before the first slice. */
    private @Nullable CompletableFuture<Void> wanted;

    private @Nullable Throwable failure;

    Response(long id, Function<Throwable, Outcome> refusal, Consumer<Outcome> whenAnswered) {
      this.id = id;
      this.refusal = refusal;
      this.whenAnswered = whenAnswered;
    }

    @Override
    public CompletionStage<Void> accept(
        Outcome slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
      if (wanted == null && !isLast) {
        streamed.add(this);
      }
      CompletableFuture<Void> ready = new CompletableFuture<>();
      wanted = ready;
      coming.complete(new Slice(slice, memory));
      return isLast ? DONE : ready;
    }

    CompletionStage<Slice> next() {
      CompletableFuture<Slice> next = new CompletableFuture<>();
      coming = next;
      if (failure == null) {
        requireNonNull(wanted).complete(null);
      } else {
        failed(failure);
      }
      return next;
    }

    void ended(@Nullable Throwable thrown) {
      if (thrown != null) {
        failed(thrown);
      } else if (isClosed()) {
        failed(new ViewLostException("the client has disconnected"));
      }
    }

    /** Reports the transaction's outcome even if its entries could not be read. */
    private void failed(Throwable thrown) {
      failure = Causes.unwrap(thrown);
      if (outcome != null && (failure instanceof Problem || failure instanceof ViewLostException)) {
        coming.complete(new Slice(outcome, null));
      } else {
        coming.completeExceptionally(new CompletionException(failure));
      }
    }

    @Override
    public boolean isClosed() {
      return isClosed || request.isClosed();
    }

    @Override
    public String client() {
      return request.client();
    }

    @Override
    public boolean isStalledFor(Duration time) {
      return request.exchange().response().isStalledFor(time);
    }
  }

  /**
   * Produces a transaction's reply. A small reply that is found in one step is a single slice. Any
   * other reply starts with a placeholder that needs no memory, followed by pages of entries.
   */
  private static final class Pages implements Slices<Outcome> {
    private enum Stage {
      NEW,
      ANNOUNCING,
      READING
    }

    private final Outcome.Written written;
    private final MvccView keys;
    private final List<Query.Range> queries;
    private TransactionReads reads;
    private Stage stage = Stage.NEW;

    Pages(Outcome.Written written, MvccView keys, List<Query.Range> queries) {
      this.written = written;
      this.keys = keys;
      this.queries = queries;
      reads = new TransactionReads(keys, queries);
    }

    /** Returns the whole reply if it is small and is found in one step. */
    Optional<Outcome> ifSmall() {
      plan();
      return isLast() ? Optional.of(read()) : Optional.empty();
    }

    /** Leaves out the placeholder, for a reply whose turn has come. */
    Pages inTurn() {
      stage = Stage.READING;
      return this;
    }

    @Override
    public long plan() {
      if (stage == Stage.NEW) {
        boolean isSmall = reads.plan(SMALL_BYTES) && reads.bytes() < SMALL_BYTES;
        stage = isSmall ? Stage.READING : Stage.ANNOUNCING;
        reads = isSmall ? reads : new TransactionReads(keys, queries);
        return 0;
      } else if (stage == Stage.ANNOUNCING) {
        stage = Stage.READING;
        return UNPLANNED; // The next step runs only when it is this reply's turn.
      }
      // Tripled, to cover the values, the encoded page, and a copy of the encoded page.
      return reads.plan(TARGET_BYTES) ? 3 * reads.bytes() : UNPLANNED;
    }

    @Override
    public boolean isLast() {
      return stage == Stage.READING && reads.isLast();
    }

    @Override
    public Outcome read() {
      if (isLast()) {
        return written.with(reads.read());
      }
      return new Outcome.Partial(stage == Stage.READING ? reads.read() : List.of());
    }
  }
}
