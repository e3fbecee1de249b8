package synod.http.kv;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import synod.concurrent.Causes;
import synod.http.io.Problem;
import synod.http.io.ResponseStream.Piece;
import synod.model.Transaction;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.server.MemoryBudget;
import synod.server.Receiver;
import synod.server.ViewReader;
import synod.server.read.Slices;
import synod.server.read.ViewLostException;
import synod.store.mvcc.TransactionReads;

/**
 * Answers the transactions of one batch that return keys, each from the view that was pinned when
 * it was applied. A small reply is sent with the batch's first replies. A large reply is announced
 * there by an empty {@link Outcome.Partial}, and then streamed. Confined to the event loop.
 *
 * <p>Invariant: a reply holds no memory of the response budget while it waits for its turn, so the
 * replies of a batch cannot block each other.
 */
final class BatchTransactions {
  /** Maximum size of a reply that is not streamed. It counts as memory of the request. */
  static final int SMALL_BYTES = 4 << 10;

  private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  private final ViewReader reader;
  private final String client;
  private final Queue<Response> streamed = new ArrayDeque<>();
  private boolean isOver;

  /** Whether a piece has been handed out and the client has not read it yet. */
  private boolean awaitsClient;

  private long awaitsClientSince;

  BatchTransactions(ViewReader reader, String client) {
    this.reader = reader;
    this.client = client;
  }

  /** Submits a transaction, and returns its outcome or the announcement of a streamed reply. */
  CompletionStage<Outcome> execute(
      long id, Transaction transaction, Supplier<CompletionStage<Outcome>> submit) {
    Response response = new Response(id);
    reader
        .transact(
            transaction,
            () -> submit.get().thenApply(outcome -> response.outcome = outcome),
            outcome -> Writes.transacted(outcome, transaction).result(),
            (done, keys) -> {
              Outcome.Written written = (Outcome.Written) response.outcome;
              return keys == null
                  ? Slices.single(0, () -> written)
                  : new Pages(written, new TransactionReads(keys, transaction.reads(done)));
            },
            response)
        .exceptionally(response::failed);
    return response.coming.thenApply(Slice::outcome);
  }

  /** Whether a streamed reply is unfinished. */
  boolean hasNext() {
    return !streamed.isEmpty();
  }

  /** Returns the next piece of a streamed reply. */
  CompletionStage<Piece> next() {
    awaitsClient = false;
    Response response = streamed.element();
    return response
        .next()
        .thenApply(
            slice -> {
              if (!(slice.outcome() instanceof Outcome.Partial)) {
                streamed.remove();
              }
              awaitClient();
              Reply reply = new Reply(response.id, slice.outcome());
              return new Piece(BatchHandler.encode(List.of(reply)), slice.memory());
            });
  }

  /** Records that further progress depends on the client, until the next call of {@link #next}. */
  void awaitClient() {
    awaitsClient = true;
    awaitsClientSince = System.nanoTime();
  }

  /** Abandons the unfinished replies, which releases their views. */
  void close() {
    isOver = true;
    for (Response response : List.copyOf(streamed)) {
      response.coming.cancel(false);
      response.wanted.complete(null);
    }
  }

  private record Slice(Outcome outcome, MemoryBudget.Reservation memory) {}

  private final class Response implements Receiver<Outcome> {
    private final long id;

    /** The gateway's outcome, without entries; null until it has arrived. */
    private Outcome outcome;

    private CompletableFuture<Slice> coming = new CompletableFuture<>();

    /** Completed to ask for another slice; null before the first slice. */
    private CompletableFuture<Void> wanted;

    private Throwable failure;

    Response(long id) {
      this.id = id;
    }

    @Override
    public CompletionStage<Void> take(
        Outcome slice, MemoryBudget.Reservation memory, boolean isLast) {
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
        wanted.complete(null);
      } else {
        failed(failure);
      }
      return next;
    }

    /** An outcome is reported even if its entries are not available. */
    Void failed(Throwable thrown) {
      failure = Causes.unwrap(thrown);
      if (outcome != null && (failure instanceof Problem || failure instanceof ViewLostException)) {
        coming.complete(new Slice(outcome, null));
      } else {
        coming.completeExceptionally(new CompletionException(failure));
      }
      return null;
    }

    @Override
    public boolean isOver() {
      return isOver;
    }

    @Override
    public String client() {
      return client;
    }

    @Override
    public long progressAt() {
      return awaitsClient ? awaitsClientSince : System.nanoTime();
    }
  }

  /** A small reply in one slice, or an announcement that needs no memory and then pages. */
  private static final class Pages implements Slices<Outcome> {
    private final Outcome.Written written;
    private final TransactionReads reads;
    private boolean isFirst = true;
    private boolean isAnnouncement;

    Pages(Outcome.Written written, TransactionReads reads) {
      this.written = written;
      this.reads = reads;
    }

    @Override
    public long plan() {
      if (!isFirst) {
        isAnnouncement = false;
        return 3 * reads.plan(TARGET_BYTES); // The values, their encoding, and a copy of it.
      }
      isFirst = false;
      isAnnouncement = reads.plan(SMALL_BYTES) >= SMALL_BYTES;
      return 0;
    }

    @Override
    public boolean isLast() {
      return !isAnnouncement && reads.isLast();
    }

    @Override
    public Outcome read() {
      if (isLast()) {
        return written.with(reads.read());
      }
      return new Outcome.Partial(isAnnouncement ? List.of() : reads.read());
    }
  }
}
