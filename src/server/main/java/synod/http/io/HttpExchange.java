package synod.http.io;

import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http2.Http2Error;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.Date;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.model.internal.Principal;
import synod.server.EventLoop;
import synod.server.MemoryBudget;
import synod.server.RequestMemory;
import synod.server.Sockets;

/**
 * One request and its response, which is sent only as fast as the client reads it. Confined to the
 * event loop.
 *
 * <p>A request counts against a memory limit until its response has ended and its handler is idle.
 * A client that disconnects therefore cannot leave unlimited work behind.
 */
public final class HttpExchange {
  /**
   * Maximum number of response bytes that are written to the socket at a time or held in its
   * buffer. Each connection has its own off-heap socket buffer.
   */
  public static final int PART_BYTES = 16 << 10;

  private final EventLoop loop;
  private final HttpRequest request;
  private final RequestBody body;

  /**
   * The Vert.x request. Set to null on disconnect, so that a handler that is still running does not
   * retain the connection.
   */
  private HttpServerRequest wire;

  private HttpServerResponse response;

  /** Whether the handler is building the response or a piece of it. */
  private boolean isHandlerBusy;

  /** Releases the memory that is accounted to the request. */
  private Runnable releaseRequest = () -> {};

  /** Whether the connection is closed after this response. */
  private boolean isLast;

  /** Runs when the response has been sent; may be null. */
  private Runnable whenSent;

  /** The response piece being sent. {@code sent} counts the bytes already passed to the socket. */
  private byte[] piece;

  /** Memory reserved for the piece; null if it is small. */
  private MemoryBudget.Reservation reservation;

  private int sent;
  private Future<Void> lastPart = Future.succeededFuture();
  private ResponseStream stream;
  private Runnable afterStream = () -> {};
  private boolean ended;

  private final Runnable whenEnded;

  /**
   * @param whenEnded called when the response has been passed to the socket, or the client has
   *     disconnected
   */
  public HttpExchange(EventLoop loop, HttpServerRequest wire, Runnable whenEnded) {
    this.loop = loop;
    this.whenEnded = whenEnded;
    this.wire = wire;
    response = wire.response();
    if (isHttp2()) {
      NettyAdapter.guardUpgrade(wire.connection());
      response.closeHandler(closed -> abandoned());
    }
    body = new RequestBody(wire, () -> response.writeContinue(), this::cutOff);
    // In HTTP/2, a CONNECT request has no target.
    String target = Objects.requireNonNullElse(wire.uri(), "");
    request =
        new HttpRequest(
            wire.method().name(), target, wire.headers(), body, wire.remoteAddress().hostAddress());
    request.setTls(wire.isSSL());
    response.exceptionHandler(failure -> abandoned());
  }

  private boolean isHttp2() {
    return wire.version() == HttpVersion.HTTP_2;
  }

  /**
   * Aborts the exchange by closing the connection. In HTTP/2, only this stream is reset, because
   * other requests may share the connection.
   */
  private void cutOff() {
    if (wire == null) {
      return;
    }
    if (isHttp2()) {
      response.reset(ended ? Http2Error.NO_ERROR.code() : Http2Error.CANCEL.code());
      abandoned();
    } else {
      Sockets.abort(wire.connection());
    }
  }

  public HttpRequest request() {
    return request;
  }

  /** Whether the response may be long-running, because it waits for an event or is a stream. */
  public boolean isLong() {
    return isWaiting() || stream != null;
  }

  /** Sets a task to run when the response has been sent. */
  public void whenSent(Runnable task) {
    whenSent = task;
  }

  /** Whether the server is only waiting, either for the request body or for an event. */
  public boolean isWaiting() {
    return request.isWaiting() || !body.hasArrived();
  }

  /** Called when the client has disconnected. */
  private void abandoned() {
    if (!ended) {
      finish();
      wire = null;
      response = null;
      request.disconnected();
    }
  }

  /** Sends the handler's response, or 503 if there is no memory for the request. */
  public void serve(
      RequestMemory memory, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    long bytes = request.heapBytes();
    if (!memory.hold(request.client(), bytes)) {
      send(Bodies.noRoom().toResponse());
      return;
    }
    releaseRequest = () -> memory.release(request.client(), bytes);
    await(handler.apply(request), this::send);
  }

  /** Waits for the handler's result, and then continues on the event loop. */
  private <T> void await(CompletionStage<T> work, Consumer<T> then) {
    isHandlerBusy = true;
    work.whenComplete(
        (result, failure) ->
            loop.execute(
                () -> {
                  isHandlerBusy = false;
                  if (failure == null) {
                    then.accept(result);
                  } else {
                    cutOff();
                  }
                  releaseIfDone();
                }));
  }

  private void releaseIfDone() {
    if (ended && !isHandlerBusy) {
      releaseRequest.run();
      afterStream.run();
      releaseRequest = afterStream = () -> {};
    }
  }

  /** Sends the response. Must be called only once. */
  public void send(HttpResponse answer) {
    stream = answer.stream();
    afterStream = answer.afterStream();
    keep(answer.reservation(), this::cutOff);
    if (ended) {
      closeStream();
      return;
    }
    if (!request.principal().equals(Principal.NOBODY)) {
      Sockets.authenticated(wire.connection());
    }
    setHeaders(answer);
    if (stream != null) {
      if (answer.length() == HttpResponse.UNKNOWN) {
        isLast |= wire.version() == HttpVersion.HTTP_1_0;
        response.setChunked(true);
      }
      CompletionStage<ResponseStream.Piece> first = stream.next();
      if (!first.toCompletableFuture().isDone()) {
        // Release the response's unused reservation, because the first piece may need that memory.
        release();
      }
      take(first);
    } else {
      piece = request.method().equals("HEAD") ? new byte[0] : answer.body();
      if (reservation != null) {
        reservation.resize(piece.length);
      }
      push();
    }
  }

  private void setHeaders(HttpResponse answer) {
    response.setStatusCode(answer.status());
    MultiMap headers = response.headers();
    answer.headers().forEach(headers::set);
    headers.set("Server", "synod").set("Date", httpDate());
    // A client that is still waiting for 100 Continue may or may not send the body, so the start of
    // its next request can't be found.
    if (body.awaitsContinue()) {
      headers.set("Connection", "close");
    }
    isLast = "close".equals(headers.get("Connection"));
    if (isHttp2()) {
      isLast &= !body.hasArrived();
      // RFC 9113 forbids this header, and clients discard a response that has it.
      headers.remove("Connection");
    }
    if (answer.status() == 204) {
      response.headersEndHandler(complete -> headers.remove("Content-Length"));
    } else if (answer.length() != HttpResponse.UNKNOWN && answer.status() != 304) {
      headers.set("Content-Length", Long.toString(answer.length()));
    }
  }

  @SuppressWarnings("JavaUtilDate") // Netty's formatter takes only a Date
  private static String httpDate() {
    return DateFormatter.format(new Date());
  }

  private void nextPiece() {
    sent = 0;
    // Defer the call. Otherwise, pieces that are ready immediately would cause recursion and a
    // stack overflow.
    loop.next(
        () -> {
          if (!ended) {
            take(stream.next());
          }
        });
  }

  private void take(CompletionStage<ResponseStream.Piece> coming) {
    await(coming, this::taken);
  }

  private void taken(ResponseStream.Piece next) {
    if (next == null) {
      if (!ended) {
        end(response.end());
      }
    } else {
      keep(next.reservation(), this::forget);
      piece = next.bytes();
      if (next.reservation() == null && reservation != null) {
        reservation.resize(piece.length);
      }
      push();
    }
  }

  /**
   * Takes ownership of the memory reserved for the next bytes, until they are sent or evicted. The
   * first piece of a stream may either use the response's reservation or replace it with a new
   * reservation.
   */
  private void keep(MemoryBudget.Reservation next, Runnable evict) {
    if (next == null) {
      return;
    }
    if (reservation != null) {
      reservation.release();
    }
    reservation = next;
    if (ended) {
      next.release();
    } else {
      next.evictBy(evict);
    }
  }

  /** Evicts the current piece from memory. It is rebuilt when the client resumes reading. */
  private void forget() {
    piece = null;
  }

  /** Passes bytes to the socket until its buffer is full, and continues when it has space again. */
  private void push() {
    while (!ended) {
      // Write one part at a time. Vert.x would otherwise queue up to 16 parts without reserved
      // memory.
      if (!lastPart.isComplete()) {
        lastPart.onComplete(written -> push());
        return;
      }
      if (piece == null) {
        take(stream.again());
        return;
      }
      int length = Math.min(PART_BYTES, piece.length - sent);
      Buffer part =
          length == piece.length
              ? Buffer.buffer(piece)
              : Buffer.buffer(length).appendBytes(piece, sent, length);
      sent += length;
      if (reservation != null) {
        reservation.progress();
      }
      if (sent < piece.length) {
        lastPart = response.write(part);
      } else if (stream == null) {
        end(response.end(part));
        return;
      } else {
        lastPart = response.write(part);
        release();
        nextPiece();
        return;
      }
    }
  }

  private void release() {
    piece = null;
    if (reservation != null) {
      reservation.release();
      reservation = null;
    }
  }

  private void end(Future<Void> written) {
    finish();
    if (isLast) {
      written.onComplete(done -> cutOff());
    } else if (whenSent != null) {
      written.onComplete(done -> whenSent.run());
    }
  }

  /** Ends an open-ended response. Other responses are allowed to complete. */
  public void stopStream() {
    if (stream != null && !ended && response.isChunked()) {
      isLast = true;
      end(response.end());
    }
  }

  private void finish() {
    if (ended) {
      return;
    }
    ended = true;
    release();
    closeStream();
    releaseIfDone();
    whenEnded.run();
  }

  private void closeStream() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }
}
