package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.access.log.RequestLog;
import synod.access.loop.EventLoop;
import synod.logging.Log;

/** HTTP/2, in which each stream is one exchange. Confined to the event loop. */
final class Http2Protocol extends Http2ConnectionHandler implements Connection.Protocol {
  private static final Log LOG = Log.limited(Http2Protocol.class, 1);

  /**
   * The flow control window shared by all streams of a connection. Input is consumed as it arrives,
   * so only the windows of the streams limit memory.
   */
  private static final int CONNECTION_WINDOW_BYTES = 16 << 20;

  /** Maximum size of a request's headers, which allows for a percent-encoded key of 4 KiB. */
  private static final int MAX_HEADER_BYTES = 16 << 10;

  /**
   * Maximum number of streams that each side may reset in {@link #RESET_WINDOW_SECONDS}. Netty's
   * default of 200 is too low, because an API server may cancel all of its calls at once. A
   * client's reset of an answered stream does not count, because etcd's client ends each single
   * renewal so.
   */
  static final int MAX_RESETS = 50_000;

  private static final int RESET_WINDOW_SECONDS = 10;

  private static final int PART_BYTES = 64 << 10;

  private static final int PREFACE_BYTES = 24;
  private static final String GRPC_UNAVAILABLE = "14";

  /** The payload of the ping that follows the first GOAWAY. */
  private static final long LAST_PING = 0x676f61776179L;

  private static final Duration LAST_PING_TIMEOUT = Duration.ofSeconds(1);

  private final Connection connection;
  private final Runnable resume;
  private final Http2Connection.PropertyKey call = connection().newKey();

  /** The bytes of the current frame, or of the preface, that Netty has not consumed yet. */
  private int restOfFrame = PREFACE_BYTES;

  private boolean isClosing;
  private boolean isCompletingRead;

  /**
   * The event loop's time of the last ping. It is unanswered while the client was alive only
   * earlier.
   */
  private long pingedAt = Long.MIN_VALUE;

  private Http2Protocol(
      Connection connection,
      Http2ConnectionDecoder decoder,
      Http2ConnectionEncoder encoder,
      Http2Settings settings) {
    // The server's preface is not flushed by itself, but with the replies to the client's preface.
    super(
        decoder, encoder, settings, /* decoupleCloseAndGoAway= */ false, /* flushPreface= */ false);
    this.connection = connection;
    resume = () -> connection.decodeAgain(this);
    Frames frames = new Frames();
    decoder.frameListener(frames);
    connection().addListener(frames);
  }

  /** Adds the handler of this protocol after the given handler. */
  static Http2Protocol install(Connection connection, ChannelHandlerContext before) {
    Http2Protocol protocol = new Builder(connection).build();
    before.pipeline().addAfter(before.name(), null, protocol);
    protocol.setWindow(protocol.connection().connectionStream(), CONNECTION_WINDOW_BYTES);
    connection.established();
    return protocol;
  }

  /**
   * Netty flushes after each read, usually only to acknowledge the ping that a gRPC client sends
   * with its request. That frame can share a system call with the responses of this turn.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    isCompletingRead = true;
    try {
      super.channelReadComplete(context);
    } finally {
      isCompletingRead = false;
    }
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    if (isCompletingRead) {
      connection.flushSoon();
    } else {
      super.flush(context);
    }
  }

  private static final class Builder
      extends AbstractHttp2ConnectionHandlerBuilder<Http2Protocol, Builder> {
    private final Connection client;

    Builder(Connection client) {
      this.client = client;
    }

    @Override
    protected Http2Protocol build() {
      // Streams take turns. Priorities are ignored, because gRPC does not use them.
      Http2Connection streams = new DefaultHttp2Connection(true);
      UniformStreamByteDistributor distributor = new UniformStreamByteDistributor(streams);
      distributor.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
      streams.remote().flowController(new DefaultHttp2RemoteFlowController(streams, distributor));
      connection(streams);
      initialSettings(
          new Http2Settings()
              .maxConcurrentStreams(
                  Math.min(client.connections.http2.maxStreams(), Integer.MAX_VALUE))
              .maxHeaderListSize(MAX_HEADER_BYTES));
      // Netty would otherwise keep the headers of responses in a table whose size the client sets.
      headerSensitivityDetector(Http2HeadersEncoder.ALWAYS_SENSITIVE);
      // Netty's limits on unread control frames, empty frames and continuations are on by default.

      decoderEnforceMaxRstFramesPerWindow(0, 0); // See Frames.onRstStreamRead.
      encoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS);
      return super.build();
    }

    @Override
    protected Http2Protocol build(
        Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
      return new Http2Protocol(client, decoder, encoder, settings);
    }
  }

  @Override
  public long bufferedHeap() {
    return 0;
  }

  @Override
  public int inputCapacity() {
    return internalBuffer().capacity();
  }

  @Override
  public int undecodedBytes() {
    return actualReadableBytes();
  }

  /** Shows Netty one frame at a time, because it would process all frames of a read at once. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> unused)
      throws Exception {
    int start = input.readerIndex();
    if (restOfFrame == 0 && input.readableBytes() >= Http2CodecUtil.FRAME_HEADER_LENGTH) {
      restOfFrame = Http2CodecUtil.FRAME_HEADER_LENGTH + input.getUnsignedMedium(start);
    }
    if (restOfFrame > 0 && connection.mayStep(resume)) {
      ByteBuf frame = input.slice(start, Math.min(restOfFrame, input.readableBytes()));
      super.decode(context, frame, unused);
      restOfFrame -= frame.readerIndex();
      input.skipBytes(frame.readerIndex());
    }
  }

  /**
   * Begins a graceful shutdown (RFC 9113, 6.8). The first GOAWAY refuses no stream. The reply to
   * the ping shows that all streams that the client opened before it saw the GOAWAY have arrived.
   */
  @Override
  public void drain() {
    ChannelHandlerContext context = connection.channel.pipeline().context(this);
    if (context != null && !connection().goAwaySent()) {
      goAway(context, Integer.MAX_VALUE);
      encoder().writePing(context, false, LAST_PING, context.newPromise());
      connection.flushSoon();
      connection.connections.loop.after(LAST_PING_TIMEOUT, () -> closeAfterLastStream(context));
    }
  }

  /** TCP keepalive misses a client that vanishes behind a proxy, or with data on its way to it. */
  @Override
  public void checkAlive() {
    Http2Options options = connection.connections.http2;
    EventLoop loop = connection.connections.loop;
    ChannelHandlerContext context = connection.channel.pipeline().context(this);
    if (context == null
        || !options.sendsPings()
        || !loop.hasPassed(options.pingInterval(), connection.aliveAt)) {
      return;
    }
    if (pingedAt <= connection.aliveAt) {
      pingedAt = loop.now();
      encoder().writePing(context, false, 0, context.newPromise());
      connection.flushSoon();
    } else if (loop.hasPassed(options.pingTimeout(), pingedAt)
        && connection.hasRetriedAfter(pingedAt + options.pingTimeout().toNanos())) {
      LOG.info("closed the connection from {}, which has not answered a ping", connection.address);
      connection.abort();
    }
  }

  private void closeAfterLastStream(ChannelHandlerContext context) {
    if (!isClosing && connection().goAwaySent() && connection.channel.isActive()) {
      isClosing = true;
      goAway(context, connection().remote().lastStreamCreated());
      connection.channel.close(); // Netty waits for the open streams.
    }
  }

  private void goAway(ChannelHandlerContext context, int lastStream) {
    goAway(
        context,
        lastStream,
        Http2Error.NO_ERROR.code(),
        Unpooled.EMPTY_BUFFER,
        context.newPromise());
  }

  /** Netty would only answer an internal error with GOAWAY, without logging it. */
  @Override
  protected void onConnectionError(
      ChannelHandlerContext context,
      boolean isOutbound,
      Throwable cause,
      @Nullable Http2Exception protocolError) {
    if (protocolError == null) {
      connection.failed(cause);
    } else {
      if (!isOutbound) {
        RequestLog.malformed(connection.sender(), "the HTTP/2 error " + protocolError.error());
      }
      super.onConnectionError(context, isOutbound, cause, protocolError);
    }
  }

  /** Netty would keep the stream until the client reads the reset, and no limit would count it. */
  @Override
  protected void onStreamError(
      ChannelHandlerContext context,
      boolean isOutbound,
      Throwable cause,
      Http2Exception.StreamException error) {
    super.onStreamError(context, isOutbound, cause, error);
    Http2Stream stream = connection().stream(error.streamId());
    if (stream != null) {
      stream.close();
    }
  }

  /** Netty refills a window up to its initial size, so this method adjusts the initial size. */
  private void setWindow(Http2Stream stream, int bytes) {
    Http2LocalFlowController flow = decoder().flowController();
    try {
      flow.incrementWindowSize(stream, bytes - flow.initialWindowSize(stream));
      connection.flushSoon();
    } catch (Http2Exception e) {
      connection.failed(e);
    }
  }

  private @Nullable Call call(@Nullable Http2Stream stream) {
    return stream == null ? null : stream.getProperty(call);
  }

  private final class Frames extends Http2EventAdapter {
    /** The number of unanswered streams that the client has reset since {@link #firstResetAt}. */
    private int resets;

    private long firstResetAt;

    @Override
    public void onHeadersRead(
        ChannelHandlerContext context,
        int id,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean isExclusive,
        int padding,
        boolean isLast) {
      Http2Stream stream = connection().stream(id);
      Call exchange = call(stream);
      if (exchange == null) {
        exchange = new Call(context, stream, headers);
        stream.setProperty(call, exchange);
        connection.connections.admit(exchange);
      }
      if (isLast) {
        exchange.body().end();
      }
    }

    @Override
    public int onDataRead(
        ChannelHandlerContext context, int id, ByteBuf bytes, int padding, boolean isLast) {
      int consumed = bytes.readableBytes() + padding;
      Call exchange = call(connection().stream(id));
      if (exchange != null) {
        exchange.body().receive(bytes);
        if (isLast) {
          exchange.body().end();
        }
      }
      return consumed;
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext context, int id, long code)
        throws Http2Exception {
      Call exchange = call(connection().stream(id));
      if (exchange != null && exchange.response().hasBegun()) {
        return;
      }
      EventLoop loop = connection.connections.loop;
      if (resets == 0 || loop.hasPassed(Duration.ofSeconds(RESET_WINDOW_SECONDS), firstResetAt)) {
        resets = 0;
        firstResetAt = loop.now();
      }
      if (++resets > MAX_RESETS) {
        throw new Http2Exception(
            Http2Error.ENHANCE_YOUR_CALM,
            "too many streams were reset",
            Http2Exception.ShutdownHint.HARD_SHUTDOWN);
      }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long payload) {
      if (payload == LAST_PING) {
        closeAfterLastStream(context);
      }
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
      Call exchange = stream.removeProperty(call);
      if (exchange != null) {
        exchange.closed();
      }
    }
  }

  /** The exchange on one stream. */
  private final class Call extends Exchange {
    private final ChannelHandlerContext context;
    private final Http2Stream stream;
    private final Http2Headers headers;

    /** Headers that are written with the first part of the response; null at other times. */
    private @Nullable Http2Headers head;

    Call(ChannelHandlerContext context, Http2Stream stream, Http2Headers headers) {
      // A CONNECT request has no target.
      super(
          Http2Protocol.this.connection,
          Objects.toString(headers.method(), ""),
          Objects.toString(headers.path(), ""));
      this.context = context;
      this.stream = stream;
      this.headers = headers;
    }

    @Override
    public Version version() {
      return Version.HTTP_2;
    }

    @Override
    public @Nullable String header(CharSequence name) {
      AsciiString lower = AsciiString.of(name).toLowerCase();
      CharSequence value = headers.get(lower);
      if (value == null && lower.equals(HttpHeaderNames.HOST)) {
        value = headers.authority();
      }
      return value == null ? null : value.toString();
    }

    @Override
    Iterable<Map.Entry<CharSequence, CharSequence>> headers() {
      return headers;
    }

    /** Only headers are sent, because flow control cannot hold them back. */
    @Override
    void refuseAsOverloaded(String detail) {
      String type = header(HttpHeaderNames.CONTENT_TYPE);
      Http2Headers refusal = new DefaultHttp2Headers();
      if (type != null && type.startsWith("application/grpc")) {
        refusal.status("200").add("content-type", "application/grpc");
        refusal.add("grpc-status", GRPC_UNAVAILABLE).add("grpc-message", detail);
      } else {
        refusal.status("503").add("retry-after", "1");
      }
      write(refusal, true);
      closed();
      reset(true, true);
      connection.flushSoon();
    }

    /** Other requests share the connection, so it stays open. */
    @Override
    public void closeAfterResponse() {}

    @Override
    void requestBody() {
      if (headers.contains(HttpHeaderNames.EXPECT)) {
        write(
            ReadOnlyHttp2Headers.serverHeaders(false, HttpResponseStatus.CONTINUE.codeAsText()),
            false);
        connection.flushSoon();
      }
    }

    @Override
    void allow(int bytes) {
      if (stream.state().remoteSideOpen()) {
        setWindow(stream, bytes);
      }
    }

    @Override
    int partBytes() {
      // Only a finished part counts as progress, so a client with a small window gets small parts.
      Http2RemoteFlowController flow = encoder().flowController();
      int window =
          Math.min(flow.windowSize(stream), flow.windowSize(connection().connectionStream()));
      return Math.max(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE, Math.min(PART_BYTES, window));
    }

    @Override
    void writeHead(int status, List<CharSequence> headers, long length) {
      head =
          ReadOnlyHttp2Headers.serverHeaders(
              false, HttpResponseStatus.valueOf(status).codeAsText(), encoded(headers));
    }

    @Override
    ChannelFuture writeBody(ByteBuf bytes, boolean isLast, List<CharSequence> trailers) {
      boolean hasTrailers = isLast && !trailers.isEmpty();
      boolean hasData = bytes.isReadable() && !isHead();
      Http2Headers first = head;
      head = null;
      if (!hasData) {
        bytes.release();
      }
      ChannelFuture written = context.newSucceededFuture();
      if (first != null) {
        written = write(first, isLast && !hasData && !hasTrailers);
      }
      if (hasData || (first == null && isLast && !hasTrailers)) {
        ByteBuf data = hasData ? bytes : context.alloc().buffer(0);
        written =
            encoder()
                .writeData(
                    context, stream.id(), data, 0, isLast && !hasTrailers, context.newPromise());
      }
      return hasTrailers
          ? write(ReadOnlyHttp2Headers.trailers(false, encoded(trailers)), true)
          : written;
    }

    private ChannelFuture write(Http2Headers frame, boolean isLast) {
      return encoder().writeHeaders(context, stream.id(), frame, 0, isLast, context.newPromise());
    }

    private static AsciiString[] encoded(List<CharSequence> headers) {
      AsciiString[] encoded = new AsciiString[headers.size()];
      for (int i = 0; i < encoded.length; i += 2) {
        encoded[i] = AsciiString.of(headers.get(i)).toLowerCase();
        encoded[i + 1] = AsciiString.of(headers.get(i + 1));
      }
      return encoded;
    }

    /** Netty closes the stream once both sides have ended it. */
    @Override
    void finishIfDone() {}

    /**
     * A gRPC client sees UNAVAILABLE and retries, or sees INTERNAL if a write may have been
     * applied. CANCEL is never used, because etcd's clients abandon a watch when they receive it.
     */
    @Override
    void reset(boolean wasSent, boolean isRetryable) {
      if (stream.state() != Http2Stream.State.CLOSED) {
        Http2Error error =
            wasSent
                ? Http2Error.NO_ERROR
                : isRetryable ? Http2Error.REFUSED_STREAM : Http2Error.INTERNAL_ERROR;
        resetStream(context, stream.id(), error.code(), context.newPromise());
        stream.close(); // Otherwise Netty keeps the stream until the client reads the reset.
        connection.flushSoon();
      }
    }
  }
}
