package synod.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import synod.log.Log;

/**
 * One client's connection, and the first handler of its pipeline. The client's first bytes, after
 * TLS if there is any, decide whether the connection speaks HTTP/1 or HTTP/2. Confined to the event
 * loop.
 */
final class Connection extends ChannelDuplexHandler {
  private static final Log LOG = Log.of(Connection.class);

  /** Factor by which heap bytes are weighted, because the heap is scarcer than off-heap memory. */
  static final int HEAP = 4;

  /** Heap overhead of one header, excluding its name and value, or of one queued write. */
  static final int ENTRY_BYTES = 160;

  /** HTTP/2 begins with "PRI ", which is not a method of HTTP/1. */
  private static final int HTTP2_BEGINNING = 'P' << 24 | 'R' << 16 | 'I' << 8 | ' ';

  /** The version of HTTP that a connection speaks. */
  interface Protocol {
    /** The memory for input that is not a whole request yet, with heap bytes weighted. */
    long bufferedBytes();

    /** Closes the connection once its open requests have been answered. */
    void drain();
  }

  final Connections table;
  final Channel channel;
  final Dispatcher dispatcher;

  /** The client's IP address. */
  final String address;

  final boolean isMonitoring;
  final long acceptedAt = System.nanoTime();

  /** The admitted requests, oldest first. */
  final Set<Exchange> exchanges = new LinkedHashSet<>(2);

  /** Whether any request on this connection had valid credentials, or needed none. */
  boolean isKnown;

  /** Whether the connection was accepted beyond the limit, for probes and operators only. */
  boolean isExtra;

  /** The bytes that this connection contributes to the total in {@link Connections}. */
  long counted;

  private final ServerTls.@Nullable Handler tls;
  private @Nullable ChannelHandlerContext context;
  private @Nullable Protocol protocol;

  /** Bytes that were read before the protocol was known. TLS buffers a handshake on the heap. */
  private long early;

  /** The exchanges that have something to write. */
  private List<Exchange> ready = new ArrayList<>();

  Connection(
      Connections table,
      Channel channel,
      Dispatcher dispatcher,
      @Nullable ServerTls tls,
      boolean isMonitoring) {
    this.table = table;
    this.channel = channel;
    this.dispatcher = dispatcher;
    this.isMonitoring = isMonitoring;
    this.tls = tls == null ? null : tls.newHandler();
    address = ((InetSocketAddress) channel.remoteAddress()).getAddress().getHostAddress();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    if (tls != null) {
      channel.pipeline().addLast(tls);
    }
    channel.pipeline().addLast(new Detector(), new Failures());
    table.accepted(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (protocol == null) {
      early += ((ByteBuf) bytes).readableBytes();
    }
    context.fireChannelRead(bytes);
    table.limitBuffers(this);
  }

  /** Netty's decoders ask for more input even while reading is paused. */
  @Override
  public void read(ChannelHandlerContext context) {
    if (channel.config().isAutoRead()) {
      context.read();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    table.closed(this);
    context.fireChannelInactive();
  }

  /** The TLS session; null without TLS. */
  @Nullable SSLSession tlsSession() {
    return tls == null ? null : tls.engine().getSession();
  }

  /** Closes the connection if its certificate is no longer trusted, and returns false if so. */
  boolean checkCertificate() {
    if (tls == null || tls.isTrusted(address)) {
      return true;
    }
    abort();
    return false;
  }

  /** The memory that Netty holds for this connection, with heap bytes weighted. */
  long bufferedBytes() {
    ChannelOutboundBuffer output = channel.unsafe().outboundBuffer();
    return output == null
        ? 0
        : output.totalPendingWriteBytes()
            + (long) HEAP * ENTRY_BYTES * output.size()
            + (tls == null ? 0 : tls.bufferedBytes())
            + (protocol == null ? HEAP * early : protocol.bufferedBytes());
  }

  void writeSoon(Exchange exchange) {
    ready.add(exchange);
    flushSoon();
  }

  void flushSoon() {
    table.turns.writeSoon(this);
  }

  void writeNow() {
    List<Exchange> writing = ready;
    ready = new ArrayList<>();
    writing.forEach(Exchange::writeNow);
    channel.flush();
    table.limitBuffers(this);
  }

  /** Closes the connection once its open requests have been answered. */
  void drain() {
    if (protocol == null) {
      abort();
    } else {
      protocol.drain();
    }
  }

  /** Closes the connection immediately, and drops the output that the client has not read. */
  void abort() {
    table.closed(this);
    if (context != null) {
      context.close();
    }
  }

  /** Replaces itself with the handlers of the protocol. */
  private final class Detector extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> unused) {
      if (input.readableBytes() >= Integer.BYTES) {
        // Anyone may use a monitoring port, so each of its connections gets one request at a time.
        boolean isHttp2 = !isMonitoring && input.getInt(input.readerIndex()) == HTTP2_BEGINNING;
        protocol =
            isHttp2
                ? Http2Protocol.install(Connection.this, context)
                : Http1Protocol.install(Connection.this, context);
        context.pipeline().remove(this);
      }
    }
  }

  /** The last handler of the pipeline. */
  private final class Failures extends ChannelInboundHandlerAdapter {
    /** A protocol that can still answer after the client has closed its side handles this event. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        abort();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failed(cause);
    }
  }

  /** Logs a client's faults at debug level only, so that no client can fill the log. */
  void failed(Throwable cause) {
    if (cause instanceof IOException || cause instanceof DecoderException) {
      LOG.debug("closed the connection from {}: {}", address, cause.toString());
    } else {
      LOG.error("closed the connection from {} after an internal error", address, cause);
    }
    abort();
  }
}
