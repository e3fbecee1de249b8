package synod.api.http.io;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.access.loop.EventLoop;
import synod.access.memory.MemoryBudget;
import synod.net.Exchange;
import synod.net.Response;

/**
 * Passes an {@link HttpResponse} to its exchange. The next piece of a stream is built only when the
 * previous piece has been written. Confined to the event loop.
 */
public final class ResponseWriter implements Exchange.Handler {

  private final EventLoop loop;
  private final HttpRequest request;
  private final Exchange exchange;
  private final Response out;

  private @Nullable ResponseStream stream;

  /** The response's own reservation, which the first piece of a stream may use or replace. */
  private MemoryBudget.@Nullable Reservation unused;

  private boolean isOpenEnded;
  private boolean hasEnded;

  public ResponseWriter(EventLoop loop, HttpRequest request) {
    this.loop = loop;
    this.request = request;
    exchange = request.exchange();
    out = exchange.response();
    exchange.setHandler(this);
  }

  /** Sends the handler's response, or 503 if there is no memory for the request. */
  public void serve(Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    // Every request is refused when cancelled requests have used up the memory.
    if (exchange.scope().hold(1)) {
      exchange.scope().work(() -> handler.apply(request), this::answered);
    } else {
      send(Bodies.noRoom().toResponse());
    }
  }

  private void answered(HttpResponse response, @Nullable Throwable failure) {
    if (failure == null) {
      send(response);
    } else {
      exchange.abort();
    }
  }

  /** Sends the response. Must be called only once. */
  public void send(HttpResponse response) {
    stream = response.stream();
    unused = response.reservation();
    if (hasEnded) {
      close();
      return;
    }
    addHeaders(response);
    if (stream == null) {
      exchange.scope().close();
      byte[] body = request.method().equals("HEAD") ? new byte[0] : response.body();
      out.send(body, takeUnused(body.length));
      out.end();
      return;
    }

    isOpenEnded = EventStreams.TYPE.equals(response.headers().get("Content-Type"));
    CompletionStage<ResponseStream.Chunk> first = stream.next();
    if (!first.toCompletableFuture().isDone()) {
      releaseUnused(); // The first piece may need that memory.
    }
    exchange.scope().work(() -> first, this::onChunk);
  }

  private void addHeaders(HttpResponse response) {
    out.status(response.status()).addHeader("Server", "synod").addHeader("Date", httpDate());
    response
        .headers()
        .forEach(
            (name, value) -> {
              if (name.equals("Connection")) {
                exchange.closeAfterResponse();
              } else {
                out.addHeader(name, value);
              }
            });
    boolean hasBody = response.status() != 204 && response.status() != 304;
    if (hasBody && response.length() != HttpResponse.UNKNOWN) {
      out.addHeader("Content-Length", Long.toString(response.length()));
    }
  }

  @SuppressWarnings("JavaUtilDate") // Netty's formatter takes only a Date
  private static String httpDate() {
    return DateFormatter.format(new Date());
  }

  private void onChunk(ResponseStream.@Nullable Chunk chunk, @Nullable Throwable failure) {
    if (failure != null) {
      exchange.abort();
      return;
    } else if (chunk == null) {
      out.end();
      return;
    }
    byte[] bytes = chunk.bytes();
    MemoryBudget.Reservation memory =
        chunk.reservation() == null ? takeUnused(bytes.length) : chunk.reservation();
    releaseUnused();
    // Defer the next piece, because pieces that are ready immediately would cause recursion.
    out.send(bytes, memory).thenRunAsync(this::next, loop::next);
  }

  private void next() {
    if (stream != null) {
      exchange.scope().work(stream::next, this::onChunk);
    }
  }

  private MemoryBudget.@Nullable Reservation takeUnused(int bytes) {
    MemoryBudget.Reservation memory = unused;
    unused = null;
    if (memory != null) {
      memory.resize(bytes);
    }
    return memory;
  }

  private void releaseUnused() {
    if (unused != null) {
      unused.release();
      unused = null;
    }
  }

  @Override
  public boolean isOpenEnded() {
    return isOpenEnded || request.isWaiting();
  }

  /** Other responses are allowed to complete. */
  @Override
  public void stop() {
    if (stream != null && isOpenEnded) {
      close();
      out.end();
    }
  }

  @Override
  public void ended() {
    hasEnded = true;
    close();
    request.ended();
  }

  private void close() {
    releaseUnused();
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
