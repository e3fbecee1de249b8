package synod.api.http.io;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import synod.model.internal.RequestLimits;
import synod.net.Exchange;
import synod.net.RequestBody;

/** Reads whole request bodies, and limits their size. Confined to the event loop. */
public final class Bodies {
  /** Maximum size of a JSON document. */
  public static final int MAX_JSON_BYTES = 64 << 10;

  /** Approximate memory for a parsed step of a transaction, in addition to its keys and value. */
  public static final int STEP_MEMORY = 256;

  private static final Pattern EMPTY = Pattern.compile("\\s*(\\{\\s*}\\s*)?");
  private static final int MAX_EMPTY_BYTES = 16;

  private final RequestLimits limits;

  public Bodies(RequestLimits limits) {
    this.limits = limits;
  }

  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return limits;
  }

  /** Reads a small JSON document of the given type, and passes it to the given function. */
  public <T> CompletionStage<HttpResponse> readJson(
      HttpRequest request, Class<T> type, Function<T, CompletionStage<HttpResponse>> use) {
    return read(
        request, MAX_JSON_BYTES, "the body", body -> use.apply(Json.read(request, body, type)));
  }

  /**
   * Reads the body and passes it to the given function. The body's memory stays reserved until the
   * response is complete.
   */
  public CompletionStage<HttpResponse> read(
      HttpRequest request,
      int limit,
      String what,
      Function<byte[], CompletionStage<HttpResponse>> use) {
    return receive(request, limit, what)
        .thenCompose(
            body -> {
              request.checkAccess();
              return use.apply(body);
            });
  }

  /**
   * Runs a handler that takes no body, unless the request has one. In a write, an empty JSON object
   * counts as none, because many libraries send one with every POST.
   */
  public CompletionStage<HttpResponse> withoutBody(
      HttpRequest request, Supplier<CompletionStage<HttpResponse>> handler) {
    Exchange exchange = request.exchange();
    boolean mayHaveBody =
        exchange.announcesBody()
            || (exchange.version() == Exchange.Version.HTTP_2 && exchange.contentLength() < 0);
    // A read never waits for a body, with which a stranger could hold the memory of the probes.
    if (request.isRead() && exchange.announcesBody()) {
      throw unwanted();
    } else if (request.isRead() || !mayHaveBody) {
      return handler.get();
    }
    return receive(request, MAX_EMPTY_BYTES, Bodies::unwanted)
        .thenCompose(
            body -> {
              if (!EMPTY.matcher(new String(body, US_ASCII)).matches()) {
                throw unwanted();
              }
              request.checkAccess();
              return handler.get();
            });
  }

  private static Problem unwanted() {
    return Problem.invalid("this request takes no body: give its options as query parameters");
  }

  /** Like {@link #read}, for a caller that checks the permissions itself after the wait. */
  public CompletionStage<byte[]> receive(HttpRequest request, int limit, String what) {
    return receive(request, limit, () -> tooLarge(what, limit));
  }

  private static CompletionStage<byte[]> receive(
      HttpRequest request, int limit, Supplier<Problem> tooLarge) {
    Exchange exchange = request.exchange();
    long length = exchange.contentLength();
    // Only HTTP/1.0 requires the header (RFC 1945, 7.2.2).
    if (length < 0 && exchange.version() == Exchange.Version.HTTP_1_0) {
      throw Problem.invalid("a request over HTTP/1.0 needs a Content-Length header for its body");
    }
    if (length > limit) {
      Problem problem = tooLarge.get();
      throw length > RequestBody.MAX_DISCARDED_BYTES
          ? problem.withHeader("Connection", "close")
          : problem;
    }
    Incoming body = new Incoming(exchange.body(), tooLarge);
    exchange.body().read(limit, body);
    exchange.body().expect((int) length);
    return body.whole;
  }

  /** The refusal of a request for which there is no memory. */
  public static Problem noRoom() {
    return new Problem(
        Problem.Type.OVERLOADED, "this node has no memory for more requests now; try again later");
  }

  private static Problem tooLarge(String what, int limit) {
    return new Problem(
            Problem.Type.TOO_LARGE,
            what + " is larger than the " + limit + " bytes that are allowed")
        .with("limit", limit);
  }

  private static Problem stalled() {
    return new Problem(
            Problem.Type.REQUEST_TIMEOUT,
            "no more of the body arrived within " + Exchange.STALLED_AFTER.toMillis() + " ms")
        .withHeader("Connection", "close");
  }

  /** A body that is being received. */
  private static final class Incoming implements RequestBody.Reader {
    private final RequestBody body;
    private final Supplier<Problem> tooLarge;
    private final CompletableFuture<byte[]> whole = new CompletableFuture<>();

    Incoming(RequestBody body, Supplier<Problem> tooLarge) {
      this.body = body;
      this.tooLarge = tooLarge;
    }

    @Override
    public void arrived() {
      if (body.isComplete()) {
        whole.complete(body.take());
      }
    }

    @Override
    public void failed(RequestBody.Failure failure) {
      whole.completeExceptionally(
          switch (failure) {
            case TOO_LARGE -> tooLarge.get();
            case NO_MEMORY -> noRoom();
            case STALLED -> stalled();
            case BROKEN -> Problem.invalid("the body is malformed or was cut off");
          });
    }
  }
}
