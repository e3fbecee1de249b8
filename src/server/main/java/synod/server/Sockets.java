package synod.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectDecoder;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.net.TcpConfig;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import synod.node.config.HeapBudget;

/**
 * Limits the memory that Netty and Vert.x hold for the connections of all ports: unfinished headers
 * and frames, pipelined requests, and unread output such as the replies to a flood of pings. The
 * libraries limit this memory only per connection, if at all. When the total is too high, the
 * connection that holds the most memory is closed. Confined to the event loop.
 */
public final class Sockets extends NioTransport {
  /** Factor by which heap bytes are weighted, because the heap is scarcer than off-heap memory. */
  private static final int HEAP = 4;

  /** Maximum total for all connections. Bytes on the heap count {@link #HEAP} times. */
  private static final long MAX_BYTES = HEAP * HeapBudget.SOCKETS.of(HeapBudget.MINIMUM_HEAP);

  /**
   * An authenticated connection may hold this many times as much memory as an unauthenticated one
   * before it is closed.
   */
  private static final int PRIVILEGE = 32;

  /** Maximum number of connections that have not completed their handshake and first message. */
  private static final int MAX_NEW =
      ClientLimits.newConnections(ClientLimits.descriptorsOfProcess());

  /** Maximum size of one read. A decoder retains the whole buffer until it is fully decoded. */
  private static final int MAX_READ_BYTES = 16 << 10;

  /** Heap overhead of one header, excluding its name and value, or of one queued write. */
  private static final int ENTRY_BYTES = 160;

  // Accesses a private field, because Netty does not expose the bytes that its decoders buffer.
  private static final VarHandle CUMULATION =
      field(ByteToMessageDecoder.class, "cumulation", ByteBuf.class);
  private static final VarHandle MESSAGE =
      field(HttpObjectDecoder.class, "message", HttpMessage.class);
  private static final VarHandle TRAILER =
      field(HttpObjectDecoder.class, "trailer", LastHttpContent.class);

  private final Set<Meter> all = new HashSet<>();

  /** Connections that are not established yet, oldest first. */
  private final Set<Meter> fresh = new LinkedHashSet<>();

  private long total;

  Sockets() {}

  private static VarHandle field(Class<?> owner, String name, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .findVarHandle(owner, name, type);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Netty is not supported", e);
    }
  }

  /**
   * Overridden because the transport is Vert.x's only hook into a connection before its first
   * request.
   */
  @Override
  public void configure(TcpConfig config, boolean isDomainSocket, ServerBootstrap server) {
    super.configure(config, isDomainSocket, server);
    server.childOption(
        ChannelOption.RECVBUF_ALLOCATOR,
        new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ_BYTES));
    server.handler(
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelRead(ChannelHandlerContext context, Object accepted) {
            ((Channel) accepted).pipeline().addFirst(new Meter());
            context.fireChannelRead(accepted);
          }
        });
  }

  /**
   * Marks a connection as established. From then on, the connection counts against its server's
   * connection limit.
   */
  public static void established(HttpConnection connection) {
    ChannelHandlerContext handler = ((HttpServerConnection) connection).channelHandlerContext();
    Meter meter = handler.pipeline().get(Meter.class);
    meter.establish();
    if (!(handler.handler() instanceof Http2ConnectionHandler)) {
      handler.pipeline().addBefore(handler.name(), null, meter.new Unanswered());
    }
  }

  /** Marks a connection as authenticated, so that other connections are closed before it. */
  public static void authenticated(HttpConnection connection) {
    meter(connection).ifPresent(meter -> meter.privilege = PRIVILEGE);
  }

  /**
   * Closes a connection immediately. A normal close in Vert.x waits until the client has read all
   * output, and keeps the unsent response in memory until then.
   */
  public static void abort(HttpConnection connection) {
    meter(connection).ifPresent(Meter::close);
  }

  /** The connection's meter; empty once the connection is closed. */
  private static Optional<Meter> meter(HttpConnection connection) {
    ChannelHandlerContext handler = ((HttpServerConnection) connection).channelHandlerContext();
    return Optional.ofNullable(handler.pipeline().get(Meter.class));
  }

  /** The heap size of a request's line and headers, or of trailers, in bytes. */
  private static long size(String uri, HttpHeaders headers) {
    long bytes = ENTRY_BYTES + uri.length();
    for (var each = headers.iteratorCharSequence(); each.hasNext(); ) {
      Map.Entry<CharSequence, CharSequence> header = each.next();
      bytes += ENTRY_BYTES + header.getKey().length() + header.getValue().length();
    }
    return bytes;
  }

  /** Measures one connection; the first handler of its pipeline. */
  private final class Meter extends ChannelDuplexHandler {
    private ChannelHandlerContext context;

    /** The bytes that this connection contributes to the total. */
    private long counted;

    private int privilege = 1;

    /** Heap memory used by unanswered HTTP/1 requests. */
    private long unanswered;

    /** Length of the longest URI so far. The decoder keeps a line buffer at least this large. */
    private int longestUri;

    /** Bytes that were read before the connection was established. */
    private long early;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
      this.context = context;
      all.add(this);
      fresh.add(this);
      if (fresh.size() > MAX_NEW) {
        fresh.iterator().next().close();
      }
    }

    void establish() {
      fresh.remove(this);
      early = 0;
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
      forget();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (fresh.contains(this)) {
        early += ((ByteBuf) message).readableBytes(); // TLS buffers handshake bytes on the heap.
      }
      context.fireChannelRead(message);
      limit();
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      context.flush();
      // Defer limit(), because the writer does not expect connections to be closed during a flush.
      if (measure() > MAX_BYTES) {
        context.executor().execute(this::limit);
      }
    }

    private void limit() {
      if (measure() > MAX_BYTES) {
        // Measure all connections again, because their output may have been sent by now.
        all.forEach(Meter::measure);
        // Close more connections than strictly necessary, so that all connections rarely need to be
        // measured again.
        while (total > MAX_BYTES - MAX_BYTES / 16) {
          Collections.max(all, Comparator.comparingLong(meter -> meter.counted / meter.privilege))
              .close();
        }
      }
    }

    /** Updates the total and returns it. */
    private long measure() {
      ChannelOutboundBuffer output =
          all.contains(this) ? context.channel().unsafe().outboundBuffer() : null;
      long bytes = 0;
      if (output != null) {
        ChannelPipeline pipeline = context.pipeline();
        HttpObjectDecoder http1 = pipeline.get(HttpObjectDecoder.class);
        long heap = early + unanswered + unfinished(http1) + (long) ENTRY_BYTES * output.size();
        bytes =
            HEAP * (heap + longestUri)
                + output.totalPendingWriteBytes()
                + undecoded(http1)
                + undecoded(pipeline.get(Http2ConnectionHandler.class))
                + undecoded(pipeline.get(SslHandler.class));
      }
      total += bytes - counted;
      counted = bytes;
      return total;
    }

    private long unfinished(HttpObjectDecoder decoder) {
      long bytes = 0;
      if (decoder != null && MESSAGE.get(decoder) instanceof HttpRequest request) {
        longestUri = Math.max(longestUri, request.uri().length());
        bytes += size(request.uri(), request.headers());
      }
      if (decoder != null && TRAILER.get(decoder) instanceof LastHttpContent last) {
        bytes += size("", last.trailingHeaders());
      }
      return bytes;
    }

    private static long undecoded(ByteToMessageDecoder decoder) {
      return decoder != null && CUMULATION.get(decoder) instanceof ByteBuf bytes
          ? bytes.capacity()
          : 0;
    }

    private void close() {
      forget();
      context.close();
    }

    private void forget() {
      all.remove(this);
      fresh.remove(this);
      measure();
    }

    /**
     * Counts the memory of HTTP/1 requests until they are answered, because Vert.x queues pipelined
     * requests.
     */
    private final class Unanswered extends ChannelDuplexHandler {
      private final Deque<Long> sizes = new ArrayDeque<>(2);

      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
          longestUri = Math.max(longestUri, request.uri().length());
          sizes.add(0L);
          count(size(request.uri(), request.headers()));
        }
        // Count only the bodies of queued requests. The handler of the first request accounts for
        // that request's body.
        if (sizes.size() > 1 && message instanceof HttpContent content) {
          count(ENTRY_BYTES + content.content().readableBytes());
          if (message instanceof LastHttpContent last) {
            count(size("", last.trailingHeaders()));
          }
        }
        context.fireChannelRead(message);
      }

      private void count(long bytes) {
        sizes.add(sizes.removeLast() + bytes);
        unanswered += bytes;
      }

      @Override
      public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isInterim = message instanceof HttpResponse head && head.status().code() < 200;
        if (message instanceof LastHttpContent && !isInterim && !sizes.isEmpty()) {
          unanswered -= sizes.remove();
        }
        context.write(message, promise);
      }
    }
  }
}
