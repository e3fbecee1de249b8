package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import synod.access.users.Caller;

/**
 * One request and its response, in any version of HTTP and for any API. Confined to the event loop.
 *
 * <p>The life of an exchange: the {@link Dispatcher} identifies the caller, {@link
 * ConnectionManager} admits the request, an API reads the {@link #body} and sends the {@link
 * #response}, and the exchange is closed when both have been transferred or the client has
 * disconnected. The {@link #scope} holds the request's memory, which may outlast the exchange.
 */
public abstract class Exchange {
  /** Time after which a client that stalls within a request or a response loses its exchange. */
  public static final Duration STALLED_AFTER = Duration.ofSeconds(30);

  /**
   * Maximum number of headers in a request. A parsed header takes far more memory than its text.
   */
  static final int MAX_HEADERS = 100;

  static final String TOO_MANY_HEADERS = "a request may have at most " + MAX_HEADERS + " headers";

  /** The heap of an open request with typical headers. */
  static final int BYTES = 7 << 9;

  /** The heap of typical headers. A request with larger headers counts with the difference. */
  private static final int TYPICAL_HEADER_BYTES = 2 << 10;

  /** The version of HTTP. */
  public enum Version {
    HTTP_1_0,
    HTTP_1_1,
    HTTP_2
  }

  /** The API's side of an exchange. */
  public interface Handler {
    /** Called once, when the whole response has been passed on or the exchange was aborted. */
    default void ended() {}

    /** Called before queued responses are written. The handler may still drop them. */
    default void beforeWrite() {}

    /** Called when a write has completed. */
    default void written() {}

    /** Called about once per second. */
    default void tick() {}

    /** Whether the response waits for an event or is open-ended, so that it may take forever. */
    default boolean isOpenEnded() {
      return false;
    }

    /** Ends an open-ended response, because the server is stopping. */
    default void stop() {}
  }

  private static final Handler NO_HANDLER = new Handler() {};

  final Connection connection;
  private final String method;
  private final String target;
  private final String path;
  private final RequestBody body;
  private final Response response;
  private final RequestScope scope;
  private Handler handler = NO_HANDLER;

  private @Nullable Caller caller;
  private boolean isForOperator;
  private boolean isKnown;
  private boolean isRetryable = true;

  /** The heap of this exchange without its messages. */
  long bytes;

  private int headerCount;

  Exchange(Connection connection, String method, String target) {
    this.connection = connection;
    this.method = method;
    this.target = target;
    path = path(target);
    body = new RequestBody(this);
    response = new Response(this);
    scope = new RequestScope(this);
  }

  public RequestBody body() {
    return body;
  }

  public Response response() {
    return response;
  }

  public RequestScope scope() {
    return scope;
  }

  // The head of the request

  public abstract Version version();

  public String method() {
    return method;
  }

  boolean isHead() {
    return method.equals("HEAD");
  }

  /** The path and the query as sent, percent-encoded. */
  public String target() {
    return target;
  }

  /** The path, percent-encoded. */
  public String path() {
    return path;
  }

  /** Proxies may send the form {@code http://host:port/path}. */
  private static String path(String target) {
    int query = target.indexOf('?');
    String path = query < 0 ? target : target.substring(0, query);
    int scheme = path.startsWith("/") ? -1 : path.indexOf("://");
    if (scheme < 0) {
      return path;
    }
    int slash = path.indexOf('/', scheme + 3);
    return slash < 0 ? "/" : path.substring(slash);
  }

  /**
   * The first value of a request header, whose name is not case-sensitive; null if it is absent.
   */
  public abstract @Nullable String header(CharSequence name);

  abstract Iterable<Map.Entry<CharSequence, CharSequence>> headers();

  /** The number of times that a request header occurs. Its name is not case-sensitive. */
  public int countHeader(CharSequence name) {
    int count = 0;
    for (Map.Entry<CharSequence, CharSequence> header : headers()) {
      count += AsciiString.contentEqualsIgnoreCase(header.getKey(), name) ? 1 : 0;
    }
    return count;
  }

  /** The length that the client has declared for the body; -1 if it has declared none. */
  public long contentLength() {
    String length = header("content-length");
    try {
      return length == null ? -1 : Long.parseLong(length);
    } catch (NumberFormatException e) {
      return -1; // Netty has accepted a list of equal lengths.
    }
  }

  /** Whether the headers announce a body. HTTP/2 also allows a body that is not announced. */
  public boolean announcesBody() {
    return contentLength() > 0 || header("transfer-encoding") != null;
  }

  /** Counts the headers, and sets {@link #bytes}. */
  void measureHeaders() {
    // The target is kept once more as the keys that are decoded from it.
    int size = (version() == Version.HTTP_2 ? 1 : 2) * target.length();
    for (Map.Entry<CharSequence, CharSequence> header : headers()) {
      headerCount++;
      size += Connection.ENTRY_BYTES + sizeOf(header.getKey()) + sizeOf(header.getValue());
    }
    bytes = BYTES + 2L * Math.max(0, size - TYPICAL_HEADER_BYTES);
  }

  /** Valid after {@link #measureHeaders}. */
  boolean hasTooManyHeaders() {
    return headerCount > MAX_HEADERS;
  }

  /**
   * Netty decodes a Huffman code into an array for the longest text that it could have, which can
   * be six times too large. Half of the array counts, because ordinary text is also kept twice.
   */
  private static int sizeOf(CharSequence text) {
    return Math.max(
        text.length(), text instanceof AsciiString ascii ? ascii.array().length / 2 : 0);
  }

  // The sender

  /** The client's IP address. */
  public String client() {
    return connection.address;
  }

  /** The client's IP address and port. */
  public String sender() {
    return connection.sender();
  }

  /** The TLS session; null without TLS. */
  public @Nullable SSLSession tlsSession() {
    return connection.tlsSession();
  }

  /**
   * Records who has sent the request.
   *
   * @param isKnown whether the caller has valid credentials, or needs none
   * @param isForOperator whether the request is a probe or inspects the node. It is then answered
   *     even if the node refuses new clients
   */
  public void identify(Caller caller, boolean isKnown, boolean isForOperator) {
    this.caller = caller;
    this.isKnown = isKnown;
    this.isForOperator = isForOperator;
  }

  public Caller caller() {
    return Objects.requireNonNull(caller, "the request has not been admitted");
  }

  /** Whether the caller had valid credentials, or needed none, when the request arrived. */
  public boolean isKnown() {
    return isKnown;
  }

  boolean isForOperator() {
    return isForOperator;
  }

  // The life of the exchange

  public void setHandler(Handler handler) {
    this.handler = handler;
  }

  /**
   * Makes the handler unreachable from this exchange, and stops calling it. A client can keep an
   * exchange open after its response, when the request's memory no longer counts.
   */
  public void removeHandler() {
    handler = NO_HANDLER;
  }

  Handler handler() {
    return handler;
  }

  /** Sets whether the client may send the request again without applying a write twice. */
  public void setRetryable(boolean isRetryable) {
    this.isRetryable = isRetryable;
  }

  /**
   * Whether there is time to process one more message of the body. An API must ask before each
   * message of a stream, because a client can send any number of them.
   *
   * @param resume runs later if the result is false; must be the same instance in every call
   */
  public boolean mayStep(Runnable resume) {
    return connection.mayStep(resume);
  }

  void refuse(int status, String detail) {
    closeAfterResponse();
    connection.dispatcher.refuse(this, status, detail);
  }

  /** Ends the exchange immediately, and drops the response that the client has not read. */
  public void abort() {
    if (!response.isClosed()) {
      boolean wasSent = response.isSent();
      closed();
      reset(wasSent, isRetryable);
    }
  }

  /** Releases everything. Further calls do nothing. */
  void closed() {
    if (!response.isClosed()) {
      connection.connections.closed(this);
      response.close();
      scope.exchangeClosed();
    }
  }

  // What each version of HTTP implements

  /** Closes an HTTP/1 connection after this response, without waiting for the rest of the body. */
  public abstract void closeAfterResponse();

  /** Answers a request that is not admitted, without keeping anything until the client reads. */
  abstract void refuseAsOverloaded(String detail);

  /** Asks the client for the body, if it is waiting for that. */
  abstract void requestBody();

  /** Lets the client send the body with up to the given number of bytes in flight; 0 pauses it. */
  abstract void allow(int bytes);

  /** Maximum size of one write. */
  abstract int partBytes();

  /**
   * @param length the length of the whole body; -1 if it is not known yet
   */
  abstract void writeHead(int status, List<CharSequence> headers, long length);

  abstract ChannelFuture writeBody(ByteBuf bytes, boolean isLast, List<CharSequence> trailers);

  /** Closes the exchange if both the request and the response have been transferred. */
  abstract void finishIfDone();

  abstract void reset(boolean wasSent, boolean isRetryable);

  /** Whether the client has closed its sending side, which looks the same as a disconnection. */
  boolean mayBeAbandoned() {
    return false;
  }
}
