package synod.http.io;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import synod.model.internal.RequestLimits;
import synod.server.EventLoop;
import synod.server.RequestMemory;

/**
 * Reads request bodies. Limits the size of each body, the total size of all bodies, and the time to
 * receive a body. If a body exceeds a limit, the rest of it is read and discarded so that the
 * client receives the error response. If too much data remains, the connection is closed instead.
 * Confined to the event loop.
 */
public final class Bodies {
  /** Maximum number of bytes read from an oversized body before the connection is closed. */
  public static final long MAX_DISCARDED_BYTES = 8 << 20;

  /** Maximum size of a JSON document. */
  public static final int MAX_JSON_BYTES = 64 << 10;

  /** Approximate memory for a parsed step of a transaction, in addition to its keys and value. */
  public static final int STEP_MEMORY = 256;

  /** Chunks below this size are merged, because each array has a memory overhead. */
  private static final int SMALL_CHUNK_BYTES = 512;

  /** Interval between checks for overdue bodies. The timer runs only while a body is pending. */
  private static final Duration TICK = Duration.ofMillis(100);

  private final EventLoop loop;
  private final RequestMemory memory;
  private final Duration readWithin;
  private final RequestLimits limits;

  /** Incomplete bodies, in the order of their deadlines. */
  private final Set<Incoming> incoming = new LinkedHashSet<>();

  private boolean isTicking;

  /**
   * @param memory the memory for the bodies of unanswered requests
   * @param readWithin the timeout for receiving a body
   */
  public Bodies(EventLoop loop, RequestMemory memory, Duration readWithin, RequestLimits limits) {
    this.limits = limits;
    this.loop = loop;
    this.memory = memory;
    this.readWithin = readWithin;
  }

  /** The limits on the size of a request. */
  public RequestLimits limits() {
    return limits;
  }

  /**
   * The size of the largest value to expect. Other nodes may be configured with a higher size limit
   * than this node.
   */
  public int largestValue() {
    return Math.max(limits.maxBytes(), RequestLimits.DEFAULT_BYTES);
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
    return read(request, limit, what, bytes -> bytes, bytes -> 0, use);
  }

  /** Reads a small JSON document of the given type, and passes it to the given function. */
  public <T> CompletionStage<HttpResponse> readJson(
      HttpRequest request, Class<T> type, Function<T, CompletionStage<HttpResponse>> use) {
    return read(
        request, MAX_JSON_BYTES, "the body", body -> use.apply(Json.read(request, body, type)));
  }

  /**
   * Reads and parses the body, and passes the result to the given function.
   *
   * @param overhead the bytes to reserve, in addition to the body's size, for the parsed request
   *     and its small replies
   */
  public <T> CompletionStage<HttpResponse> read(
      HttpRequest request,
      int limit,
      String what,
      Function<byte[], T> parse,
      ToLongFunction<T> overhead,
      Function<T, CompletionStage<HttpResponse>> use) {
    if (request.body().lacksLength()) {
      throw Problem.invalid("a request over HTTP/1.0 needs a Content-Length header for its body");
    }
    if (request.body().announced() > Math.max(limit, MAX_DISCARDED_BYTES)) {
      throw farTooLarge(limit);
    }
    Incoming body = new Incoming(request, limit, what);
    request.body().read(body);
    if (!body.whole.isDone()) {
      await(body);
      body.reserveIfLarge();
    }
    return body.whole
        .thenCompose(
            arrived -> {
              request.checkAccess();
              T parsed = parse.apply(body.takeAll());
              if (!body.hold(overhead.applyAsLong(parsed))) {
                throw noRoom();
              }
              return use.apply(parsed);
            })
        .whenComplete(
            (response, failure) -> {
              if (failure == null && response.stream() != null) {
                response.afterStream(body::release); // The stream may still reference the request.
              } else {
                loop.execute(body::release);
              }
            });
  }

  private void await(Incoming body) {
    incoming.add(body);
    body.whole.whenComplete((arrived, failure) -> incoming.remove(body));
    if (!isTicking) {
      tick();
    }
  }

  private void tick() {
    long now = System.nanoTime();
    incoming.stream().takeWhile(body -> body.deadline - now <= 0).toList().forEach(Incoming::late);
    isTicking = !incoming.isEmpty();
    if (isTicking) {
      loop.after(TICK, this::tick);
    }
  }

  static Problem noRoom() {
    return new Problem(
        Problem.Type.OVERLOADED, "this node has no room for more requests of this client now");
  }

  private static Problem farTooLarge(int limit) {
    return new Problem(
            Problem.Type.TOO_LARGE,
            "the body is far larger than the " + limit + " bytes that are allowed")
        .with("limit", limit)
        .withHeader("Connection", "close");
  }

  /** A body that is being received. */
  private final class Incoming implements HttpRequest.Reader {
    private final HttpRequest.Body source;
    private final RequestMemory.Account account;
    private final int limit;
    private final String what;
    private final long deadline = System.nanoTime() + readWithin.toNanos();
    private final CompletableFuture<Void> whole = new CompletableFuture<>();
    private List<byte[]> parts = new ArrayList<>(1);
    private long size;

    private boolean dropped;

    Incoming(HttpRequest request, int limit, String what) {
      source = request.body();
      account = memory.account(request.client());
      this.limit = limit;
      this.what = what;
    }

    /** If the body is large, pauses the client until there is memory for the whole body. */
    private void reserveIfLarge() {
      long length = source.announced();
      if (length > RequestMemory.LARGE_BYTES && length <= limit) {
        source.pause();
        account.reserve(
            length,
            isGranted -> {
              source.resume();
              if (!isGranted) {
                drop();
              }
            });
      }
    }

    private void drop() {
      dropped = true;
      release();
    }

    @Override
    public void take(byte[] bytes) {
      if (whole.isDone()) {
        return;
      }
      size += bytes.length;
      if (size > Math.max(limit, MAX_DISCARDED_BYTES)) {
        fail(farTooLarge(limit));
      } else if (!dropped && size <= limit && hold(bytes.length)) {
        int last = parts.size() - 1;
        boolean joins = last >= 0 && parts.get(last).length < SMALL_CHUNK_BYTES;
        parts.add(joins ? join(List.of(parts.remove(last), bytes)) : bytes);
      } else {
        drop();
      }
    }

    @Override
    public void end() {
      if (account.isWaiting()) {
        account.endReservation();
      }
      if (size > limit) {
        fail(
            new Problem(
                    Problem.Type.TOO_LARGE,
                    what + " is larger than the " + limit + " bytes that are allowed")
                .with("limit", limit));
      } else if (dropped) {
        fail(noRoom());
      } else {
        whole.complete(null);
      }
    }

    private boolean hold(long bytes) {
      return account.hold(bytes);
    }

    /** Returns the body and drops the reference to it, so that only its parsed form is retained. */
    private byte[] takeAll() {
      List<byte[]> all = parts;
      parts = List.of();
      return all.size() == 1 ? all.get(0) : join(all);
    }

    @Override
    public void broken() {
      fail(
          Problem.invalid("the body is malformed or was cut off")
              .withHeader("Connection", "close"));
    }

    private void late() {
      fail(
          account.isWaiting()
              ? noRoom()
              : new Problem(
                      Problem.Type.REQUEST_TIMEOUT,
                      "the body did not arrive within " + readWithin.toMillis() + " ms")
                  .withHeader("Connection", "close"));
    }

    private void fail(Problem problem) {
      whole.completeExceptionally(problem);
    }

    private void release() {
      if (account.isWaiting()) {
        source.resume();
      }
      account.close();
      parts = List.of();
    }

    private static byte[] join(List<byte[]> all) {
      ByteBuffer joined = ByteBuffer.allocate(all.stream().mapToInt(part -> part.length).sum());
      all.forEach(joined::put);
      return joined.array();
    }
  }
}
