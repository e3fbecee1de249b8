package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 and HTTP/1.0. A connection has one exchange at a time. A pipelined request is not even
 * decoded until the previous response has been written, so it uses no memory but its bytes.
 * Confined to the event loop.
 */
final class Http1Protocol extends ChannelInboundHandlerAdapter implements Connection.Protocol {
  /**
   * Maximum length of a request line. The limit allows for a list request whose "prefix" and
   * "after" parameters are 4 KiB each before percent-encoding.
   */
  private static final int MAX_LINE_BYTES = 32 << 10;

  private static final int MAX_HEADER_BYTES = 8 << 10;

  /** The length of the lines whose memory is part of a connection's own share. */
  private static final int ORDINARY_LINES_BYTES = 1 << 10;

  /** Maximum size of one write. A connection whose client reads slowly retains that many bytes. */
  private static final int PART_BYTES = 16 << 10;

  /**
   * Time after a response for which a stopping server waits for the next request. HTTP/1 cannot
   * warn an idle client, and a client whose request crosses the close cannot know the outcome.
   */
  private static final Duration IDLE_AFTER = Duration.ofMillis(100);

  private static final byte[] CONTINUE =
      "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

  private final Connection connection;
  private final Decoder decoder = new Decoder();
  private final Encoder encoder = new Encoder();
  private @Nullable Call current;

  /** The number of headers or trailers that the decoder holds for an unfinished request. */
  private int unfinishedHeaders;

  /**
   * The most bytes other than content that one step has decoded. The decoder keeps a buffer for its
   * longest line, and an unfinished request keeps the text of its lines.
   */
  private int longestLines;

  /** Whether a request has been answered, and no byte of the next one has been decoded. */
  private boolean isBetweenRequests;

  private long answeredAt;
  private boolean isDraining;
  private boolean isInputClosed;

  private Http1Protocol(Connection connection) {
    this.connection = connection;
    isDraining = connection.connections.isDraining();
  }

  /** Adds the handlers of this protocol after the given handler. */
  static Http1Protocol install(Connection connection, ChannelHandlerContext before) {
    Http1Protocol protocol = new Http1Protocol(connection);
    before
        .pipeline()
        .addAfter(before.name(), null, protocol)
        .addAfter(before.name(), null, protocol.encoder)
        .addAfter(before.name(), null, protocol.decoder);
    return protocol;
  }

  @Override
  public long bufferedHeap() {
    long headers =
        unfinishedHeaders == 0 ? 0 : MAX_HEADER_BYTES + Connection.ENTRY_BYTES * unfinishedHeaders;
    long lines = 2L * Math.max(0, longestLines - ORDINARY_LINES_BYTES);
    return lines + headers;
  }

  @Override
  public int inputCapacity() {
    return decoder.input().capacity();
  }

  @Override
  public int undecodedBytes() {
    return decoder.input().readableBytes();
  }

  @Override
  public void drain() {
    isDraining = true;
    if (isBetweenRequests && System.nanoTime() - answeredAt > IDLE_AFTER.toNanos()) {
      connection.closeUnless(() -> !isBetweenRequests);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      if (message instanceof HttpRequest request) {
        unfinishedHeaders = 0;
        begin(request);
      } else if (message instanceof HttpContent content && current != null) {
        receive(current, content);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void begin(HttpRequest request) {
    Call call = new Call(request);
    current = call;
    connection.established();
    Throwable failure = request.decoderResult().cause();
    if (failure != null) {
      refuse(call, failure);
    } else if (!call.isOld && request.headers().getAll(HttpHeaderNames.HOST).size() != 1) {
      call.refuse(400, "a request needs exactly one Host header");
    } else {
      connection.connections.admit(call);
    }
  }

  private static void refuse(Call call, Throwable cause) {
    String detail = String.valueOf(cause.getMessage());
    if (cause instanceof TooLongHttpLineException) {
      call.refuse(414, "the URL exceeds this server's limit");
    } else if (cause instanceof TooLongFrameException) {
      call.refuse(431, "the headers exceed this server's limit: " + detail);
    } else if (cause instanceof UnsupportedVersionException) {
      call.refuse(505, "this server speaks HTTP/1.1 and HTTP/2");
    } else {
      call.refuse(400, "the request is not valid HTTP: " + detail);
    }
  }

  private void receive(Call call, HttpContent content) {
    if (content.decoderResult().isFailure()) {
      call.abortBody();
      return;
    }
    call.body().receive(content.content());
    if (content instanceof LastHttpContent) {
      unfinishedHeaders = 0;
      call.body().end();
      call.finishIfDone();
    }
  }

  /**
   * A client that has closed its sending side has either disconnected or is waiting for its last
   * response. A short response is therefore still sent, but a long-running one is ended, even if it
   * turns out to be long-running only later: see {@link Response#isOverdue}.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!(event instanceof ChannelInputShutdownEvent)) {
      return;
    }
    isDraining = true;
    isInputClosed = true;
    if (current == null || current.handler().isOpenEnded()) {
      connection.abort();
    } else if (!current.body().isComplete()) {
      current.abortBody();
    }
  }

  private void updateReading() {
    boolean isPaused =
        current != null
            && (current.body().isComplete() ? decoder.input().isReadable() : current.isPaused);
    connection.setPaused(isPaused);
  }

  private HttpDecoderConfig decoderConfig() {
    return new HttpDecoderConfig()
        .setMaxInitialLineLength(MAX_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        .setMaxChunkSize(Integer.MAX_VALUE)
        .setHeadersFactory(counting(DefaultHttpHeadersFactory.headersFactory()))
        .setTrailersFactory(counting(DefaultHttpHeadersFactory.trailersFactory()));
  }

  /** Limits the number of headers while they are parsed. */
  private DefaultHttpHeadersFactory counting(DefaultHttpHeadersFactory factory) {
    return factory.withNameValidator(
        name -> {
          factory.getNameValidator().validateName(name);
          if (++unfinishedHeaders > Exchange.MAX_HEADERS) {
            throw new TooLongHttpHeaderException(Exchange.TOO_MANY_HEADERS);
          }
        });
  }

  private static final class UnsupportedVersionException extends Exception {
    private static final long serialVersionUID = 1;
  }

  private final class Decoder extends HttpRequestDecoder {
    private final Runnable resume = this::resume;

    Decoder() {
      super(decoderConfig());
    }

    ByteBuf input() {
      return internalBuffer();
    }

    @Override
    protected HttpMessage createMessage(String[] line) throws Exception {
      // Netty has no exception type for a malformed version. It also converts one to upper case,
      // which takes quadratic time for some characters.
      if (!line[2].equalsIgnoreCase(HttpVersion.HTTP_1_1.text())
          && !line[2].equalsIgnoreCase(HttpVersion.HTTP_1_0.text())) {
        throw new UnsupportedVersionException();
      }
      return super.createMessage(line);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> decoded)
        throws Exception {
      if (current != null && current.body().isComplete()) {
        updateReading();
      } else if (connection.channel.isActive() && connection.mayStep(resume)) {
        isBetweenRequests = false;
        int start = input.readerIndex();
        super.decode(context, input, decoded);
        int lines = input.readerIndex() - start;
        for (Object message : decoded) {
          lines -= message instanceof HttpContent part ? part.content().readableBytes() : 0;
        }
        longestLines = Math.max(longestLines, Math.min(lines, MAX_LINE_BYTES + MAX_HEADER_BYTES));
      }
    }

    /** Decodes the input that had to wait for the previous exchange or for a time slice. */
    void resume() {
      if (input().isReadable()) {
        connection.decodeAgain(this);
      }
      updateReading();
    }
  }

  private final class Encoder extends HttpResponseEncoder {
    @Override
    protected boolean isContentAlwaysEmpty(HttpResponse response) {
      return (current != null && current.isHead()) || super.isContentAlwaysEmpty(response);
    }
  }

  /** The exchange in progress. */
  private final class Call extends Exchange {
    private final HttpRequest request;
    private final boolean isOld;
    private boolean keepsAlive;
    private boolean awaitsContinue;
    private boolean isPaused;

    /** Whether the start of the next request can no longer be found. */
    private boolean isOutOfStep;

    Call(HttpRequest request) {
      super(Http1Protocol.this.connection, request.method().name(), request.uri());
      this.request = request;
      // Netty labels a request that it cannot parse as HTTP/1.0.
      isOld =
          request.decoderResult().isSuccess()
              && request.protocolVersion().equals(HttpVersion.HTTP_1_0);
      keepsAlive = HttpUtil.isKeepAlive(request);
      awaitsContinue = HttpUtil.is100ContinueExpected(request);
    }

    @Override
    public Version version() {
      return isOld ? Version.HTTP_1_0 : Version.HTTP_1_1;
    }

    @Override
    public @Nullable String header(CharSequence name) {
      return request.headers().get(name);
    }

    @Override
    Iterable<Map.Entry<CharSequence, CharSequence>> headers() {
      return request.headers()::iteratorCharSequence;
    }

    @Override
    public void closeAfterResponse() {
      isOutOfStep = true;
    }

    @Override
    void refuseAsOverloaded(String detail) {
      refuse(503, detail);
    }

    void abortBody() {
      isOutOfStep = true;
      body().abort();
      finishIfDone();
    }

    @Override
    void requestBody() {
      if (awaitsContinue) {
        awaitsContinue = false;
        // The encoder would treat an interim response like a final one.
        connection.channel.pipeline().context(encoder).write(Unpooled.wrappedBuffer(CONTINUE));
        connection.flushSoon();
      }
    }

    @Override
    void allow(int bytes) {
      isPaused = bytes == 0;
      updateReading();
    }

    @Override
    int partBytes() {
      return PART_BYTES;
    }

    @Override
    void writeHead(int status, List<CharSequence> headers, long length) {
      HttpResponse head =
          new DefaultHttpResponse(
              isOld ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1,
              HttpResponseStatus.valueOf(status));
      HttpHeaders all = head.headers();
      for (int i = 0; i < headers.size(); i += 2) {
        all.set(headers.get(i), headers.get(i + 1));
      }
      if (status != 204 && status != 304 && !all.contains(HttpHeaderNames.CONTENT_LENGTH)) {
        if (length >= 0) {
          all.set("Content-Length", length);
        } else if (isOld) {
          keepsAlive = false;
        } else {
          all.set("Transfer-Encoding", "chunked");
        }
      }
      // A client that is still waiting for 100 Continue may or may not send the body.
      isOutOfStep |= awaitsContinue && !body().isComplete();
      keepsAlive &= !isOutOfStep && !isDraining;
      if (keepsAlive == isOld) {
        all.set("Connection", keepsAlive ? "keep-alive" : "close");
      }
      connection.channel.write(head, connection.channel.voidPromise());
    }

    @Override
    ChannelFuture writeBody(ByteBuf bytes, boolean isLast, List<CharSequence> trailers) {
      return connection.channel.write(
          isLast ? new DefaultLastHttpContent(bytes) : new DefaultHttpContent(bytes));
    }

    /**
     * Waits for the rest of a rejected request if possible, because closing a connection with
     * unread input can destroy the response before the client has read it.
     */
    @Override
    void finishIfDone() {
      if (current != this || !response().isSent() || !(isOutOfStep || body().isComplete())) {
        return;
      }
      closed();
      // If the response allowed keep-alive, the connection stays open even while the server stops,
      // because the client may already be sending its next request.
      if (keepsAlive && !isOutOfStep && !isInputClosed) {
        current = null;
        isBetweenRequests = true;
        answeredAt = System.nanoTime();
        decoder.resume();
      } else {
        connection.channel.close();
      }
    }

    @Override
    boolean mayBeAbandoned() {
      return isInputClosed;
    }

    @Override
    void reset(boolean wasSent, boolean isRetryable) {
      connection.abort();
    }
  }
}
