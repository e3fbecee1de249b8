package synod.api.http.io;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.access.Reserved;
import synod.access.memory.MemoryBudget;

/** A response under construction. It is used by one thread at a time, and is sent once. */
public final class HttpResponse {
  public static final String JSON = "application/json";
  public static final String BYTES = "application/octet-stream";

  /** Length of a stream whose length isn't known in advance. */
  public static final long UNKNOWN = -1;

  private static final byte[] NOTHING = {};

  private int status = 200;

  private final Map<String, String> headers = new LinkedHashMap<>();

  private byte[] body = NOTHING;
  private @Nullable ResponseStream stream;

  private MemoryBudget.@Nullable Reservation reservation;
  private long length;

  private HttpResponse() {}

  /** Names a status in the access log. */
  public static String describe(int status) {
    return "status " + status;
  }

  /** A response with status 200 and no body. */
  public static HttpResponse create() {
    return new HttpResponse();
  }

  public HttpResponse withStatus(int code) {
    status = code;
    return this;
  }

  public HttpResponse addHeader(String name, String value) {
    headers.put(name, value);
    return this;
  }

  public HttpResponse addHeader(String name, long value) {
    return addHeader(name, Long.toString(value));
  }

  /**
   * @param bytes not copied; must not change afterwards
   */
  public HttpResponse withEntity(String contentType, byte[] bytes) {
    body = bytes;
    length = bytes.length;
    return addHeader("Content-Type", contentType);
  }

  /**
   * @param bytes the length, or {@link #UNKNOWN}
   */
  public HttpResponse withStream(String contentType, long bytes, ResponseStream source) {
    stream = source;
    length = bytes;
    return addHeader("Content-Type", contentType);
  }

  /** Keeps the given memory reserved until the response has been sent. The argument may be null. */
  public HttpResponse holding(MemoryBudget.@Nullable Reservation memory) {
    reservation = memory;
    return this;
  }

  /** Ends the response's stream, if it has one, as soon as the given condition becomes false. */
  public HttpResponse guardedBy(BooleanSupplier isAllowed) {
    if (stream != null) {
      stream =
          new AuthorizedStream(
              stream, isAllowed, EventStreams.TYPE.equals(headers.get("Content-Type")));
    }
    return this;
  }

  /** Returns this response as an already completed stage. */
  public CompletionStage<HttpResponse> now() {
    return CompletableFuture.completedFuture(this);
  }

  public int status() {
    return status;
  }

  public Map<String, String> headers() {
    return headers;
  }

  public byte[] body() {
    return body;
  }

  /** The streamed body; null if the whole body is in memory. */
  @Nullable ResponseStream stream() {
    return stream;
  }

  /** The memory reserved for this response; null if there is none. */
  public MemoryBudget.@Nullable Reservation reservation() {
    return reservation;
  }

  long length() {
    return length;
  }

  /** Returns a response that releases its reserved memory when it has been sent. */
  public static HttpResponse of(Reserved<HttpResponse> built) {
    return built.response().holding(built.memory());
  }
}
