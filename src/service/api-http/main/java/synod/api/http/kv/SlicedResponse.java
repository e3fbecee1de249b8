package synod.api.http.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.api.http.io.HttpRequest;
import synod.api.http.io.HttpResponse;
import synod.api.http.io.ResponseStream;
import synod.net.Exchange;

/**
 * A response that arrives in slices. A single slice becomes an ordinary body; several slices are
 * streamed, each after the client has read the previous one. Confined to the event loop.
 */
public final class SlicedResponse implements SliceSink<byte[]>, ResponseStream {
  private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

  private final Exchange exchange;
  private final HttpResponse head;
  private final String contentType;
  private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();

  /** The next piece to hand to the HTTP exchange, which may already be waiting for it. */
  private CompletableFuture<Chunk> coming = new CompletableFuture<>();

  /** Completes when the exchange asks for another piece. */
  private CompletableFuture<Void> wanted = new CompletableFuture<>();

  private boolean hasBegun;
  private boolean hasAll;
  private boolean isClosed;

  /**
   * @param head the status and headers, which must be complete before the first slice arrives
   */
  public SlicedResponse(HttpRequest request, HttpResponse head, String contentType) {
    this.contentType = contentType;
    exchange = request.exchange();
    this.head = head;
  }

  /**
   * Returns the response.
   *
   * @param sending the transfer of the slices to this receiver
   */
  public CompletionStage<HttpResponse> of(CompletionStage<Void> sending) {
    sending.exceptionally(
        failure -> {
          if (!response.completeExceptionally(failure) && !coming.completeExceptionally(failure)) {
            coming = CompletableFuture.failedFuture(failure);
          }
          return null;
        });
    return response;
  }

  @Override
  public CompletionStage<Void> accept(
      byte[] slice, MemoryBudget.@Nullable Reservation memory, boolean isLast) {
    if (isLast && !response.isDone()) {
      response.complete(head.withEntity(contentType, slice).holding(memory));
      return DONE;
    }
    hasAll = isLast;
    CompletableFuture<Void> ready = new CompletableFuture<>();
    wanted = ready;
    coming.complete(new Chunk(slice, memory));
    if (!response.isDone()) {
      response.complete(head.withStream(contentType, HttpResponse.UNKNOWN, this));
    }
    return isLast ? DONE : ready;
  }

  @Override
  public CompletionStage<Chunk> next() {
    if (!hasBegun || coming.isCompletedExceptionally()) {
      hasBegun = true;
      return coming;
    }
    if (hasAll) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Chunk> next = new CompletableFuture<>();
    coming = next;
    wanted.complete(null);
    return next;
  }

  @Override
  public void close() {
    isClosed = true;
    if (!hasBegun && !coming.isCompletedExceptionally() && coming.join().reservation() != null) {
      coming.join().reservation().release();
    }
    coming.complete(null);
    wanted.complete(null);
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public String client() {
    return exchange.client();
  }

  @Override
  public boolean isStalledFor(Duration time) {
    return exchange.response().isStalledFor(time);
  }
}
