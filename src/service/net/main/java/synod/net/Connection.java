package synod.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import synod.access.log.RequestLog;
import synod.logging.Log;
import synod.membership.Hosts;

/**
 * One client's connection, and the first handler of its pipeline. The client's first bytes, after
 * TLS if there is any, decide whether the connection speaks HTTP/1 or HTTP/2. Confined to the event
 * loop.
 *
 * <p>Invariant: every decoder calls {@link #mayStep} before each step, and the socket is not read
 * while a step is postponed. No input can therefore take more time than {@link TimeSliceScheduler}
 * allows.
 */
final class Connection extends ChannelDuplexHandler {
  private static final Log LOG = Log.of(Connection.class);

  /**
   * The heap of an admitted connection without requests. Half of it is for the table of HTTP/2's
   * header compression, as a gRPC client fills it.
   */
  static final int BYTES = 14 << 10;

  /** The additional heap for a connection's TLS session. */
  static final int TLS_BYTES = 8 << 10;

  /** The number of streams whose entries in a connection's tables count as part of it. */
  private static final int TYPICAL_STREAMS = 32;

  /** The heap that a connection's tables keep for each further stream that was open at once. */
  private static final int TABLE_ENTRY_BYTES = 64;

  /** Heap overhead of one header, excluding its name and value, or of one queued write. */
  static final int ENTRY_BYTES = 160;

  /** HTTP/2 begins with "PRI ", which is not a method of HTTP/1. */
  private static final int HTTP2_BEGINNING = 'P' << 24 | 'R' << 16 | 'I' << 8 | ' ';

  /** Number of time slices after which a connection that still has input counts as busy. */
  private static final int BUSY_AFTER_SLICES = 3;

  /** More input than this can make a single step expensive, so its connection counts as busy. */
  private static final int SMALL_INPUT_BYTES = 1 << 10;

  /** Maximum time for a new connection to complete its handshake and begin its first message. */
  private static final Duration FIRST_MESSAGE_WITHIN = Duration.ofSeconds(10);

  /** The reads and time slices after which a connection ceases to be a newcomer. */
  static final int NEWCOMER_TURNS = 16;

  /** A connection that needs fewer turns ceases to be a newcomer after this time. */
  static final Duration NEWCOMER_FOR = Duration.ofSeconds(5);

  /** See {@link #flushSoon}. It covers a gathered request's wait and its way through Paxos. */
  static final Duration LONGEST_HOLD = Duration.ofMillis(400);

  /** The version of HTTP that a connection speaks. */
  interface Protocol {
    /** The heap for input that is not a whole request yet. */
    long bufferedHeap();

    /** The size of the buffer for undecoded input, which is outside the heap. */
    int inputCapacity();

    /** The number of bytes that have been read, but not decoded. */
    int undecodedBytes();

    /** See {@link Connection#drain}. */
    void drain();

    /** Called about once per second. Closes the connection if the client has vanished. */
    default void checkAlive() {}
  }

  final ConnectionManager connections;
  final Channel channel;
  final Dispatcher dispatcher;

  /** The client's IP address. */
  final String address;

  private final int port;

  final boolean isMonitoring;

  /** The admitted requests, oldest first. */
  final Set<Exchange> exchanges = new LinkedHashSet<>(2);

  final ConnectionAccount account;

  /** The event loop's time at which the connection was accepted, plus its time in queues. */
  private long acceptedAt;

  /** The event loop's time at which the client last showed that it is alive. */
  long aliveAt;

  /** Whether the first message has begun, after which the connection may be idle forever. */
  private boolean isEstablished;

  /** The heap of the {@link #exchanges}. */
  private long exchangeBytes;

  /** The most exchanges that were open at once. The tables, including Netty's, never shrink. */
  private int tableSize = TYPICAL_STREAMS;

  private final @Nullable ServerTls encryption;

  /** Created with the first input, because accepting is not fair and must therefore be cheap. */
  private ServerTls.@Nullable Handler tls;

  private @Nullable ChannelHandlerContext context;
  private @Nullable Protocol protocol;

  /** Bytes that were read before the protocol was known. */
  private long early;

  /** The responses that have something to write. */
  private final Queue<Response> ready = new ArrayDeque<>(2);

  /** The tasks that continue the postponed steps, oldest first. */
  private final Set<Runnable> postponed = new LinkedHashSet<>(2);

  private final Runnable readSocket = this::readSocket;
  private final Runnable checkCertificateSoon = this::checkCertificateSoon;

  /** The number of consecutive time slices that have left input unprocessed. */
  private int fullSlices;

  /** The number of reads and time slices so far. */
  private long turns;

  /** Whether the protocol wants no input. */
  private boolean isPaused;

  private boolean wantsRetry;

  /** Invariant: output is held at most once, and for at most {@link #LONGEST_HOLD}. */
  private enum Hold {
    UNUSED,
    ACTIVE,
    OVER
  }

  private Hold hold = Hold.UNUSED;

  /** The event loop's time of the last retry; see {@link #hasRetriedAfter}. */
  private long retriedAt;

  private boolean isClosed;

  Connection(
      ConnectionManager connections,
      Channel channel,
      Dispatcher dispatcher,
      @Nullable ServerTls encryption,
      boolean isMonitoring) {
    this.connections = connections;
    this.channel = channel;
    this.dispatcher = dispatcher;
    this.encryption = encryption;
    this.isMonitoring = isMonitoring;
    acceptedAt = connections.loop.now();
    InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
    address = remote.getAddress().getHostAddress();
    port = remote.getPort();
    account = connections.newAccount(address);
  }

  String sender() {
    return Hosts.withPort(address, port);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    this.context = context;
    channel.pipeline().addLast(new Detector(), new Failures());
    connections.accepted(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    if (encryption != null && tls == null) {
      tls = encryption.newHandler(this);
      channel.pipeline().addAfter(context.name(), null, tls);
    }
    markAlive();
    turns++;
    int length = ((ByteBuf) bytes).readableBytes();
    if (protocol == null) {
      early += length;
    }
    if (length > SMALL_INPUT_BYTES && !isBusy()) {
      connections.timeSlices.endSlice(); // The connection continues among the busy ones.
    }
    context.fireChannelRead(bytes);
    if (!hasBacklog()) {
      fullSlices = 0;
    }
    connections.measure(this);
  }

  /**
   * Whether there is time for one more step of processing input.
   *
   * @param resume runs in a later time slice if the result is false, unless the connection is
   *     closed first. A caller must always pass the same instance
   */
  boolean mayStep(Runnable resume) {
    if (!isClosed && connections.timeSlices.tryStep(this)) {
      return true;
    }
    postpone(resume);
    return false;
  }

  /** Whether the socket may be read now. If not, it is read or polled again later. */
  boolean mayRead() {
    if (!postponed.isEmpty()) {
      return false;
    }
    if (connections.timeSlices.hasTime(this)) {
      return true;
    }
    postpone(readSocket);
    return false;
  }

  private void postpone(Runnable resume) {
    if (!isClosed) {
      postponed.add(resume);
      connections.timeSlices.readLater(this);
      updateReading();
    }
  }

  /** Continues the postponed steps for one time slice. */
  void readNow() {
    turns++;
    try {
      while (!postponed.isEmpty() && connections.timeSlices.hasTime(this)) {
        Runnable first = postponed.iterator().next();
        postponed.remove(first);
        first.run();
      }
    } catch (RuntimeException e) {
      failed(e);
    }
    fullSlices = hasBacklog() ? Math.min(fullSlices + 1, BUSY_AFTER_SLICES) : 0;
    if (!postponed.isEmpty()) {
      connections.timeSlices.readLater(this);
    }
    updateReading();
    connections.measure(this);
  }

  private void readSocket() {
    if (!isPaused && channel instanceof ClientChannel socket) {
      socket.readNow();
    }
  }

  /** Lets a decoder continue with the input that it has buffered. */
  void decodeAgain(ByteToMessageDecoder decoder) {
    ChannelHandlerContext own = channel.pipeline().context(decoder);
    if (own != null) {
      try {
        decoder.channelRead(own, Unpooled.EMPTY_BUFFER);
      } catch (Exception e) {
        failed(e);
      }
      flushSoon();
    }
  }

  private boolean hasBacklog() {
    return !postponed.isEmpty() || undecodedBytes() > 0;
  }

  private int undecodedBytes() {
    return (protocol == null ? 0 : protocol.undecodedBytes())
        + (tls == null ? 0 : tls.undecodedBytes());
  }

  /** Whether the client sends input faster than it is processed. */
  boolean isBusy() {
    return fullSlices == BUSY_AFTER_SLICES || undecodedBytes() > SMALL_INPUT_BYTES;
  }

  /** Whether the connection is a newcomer, or its handshake or protocol has yet to be set up. */
  boolean isNew() {
    return protocol == null || isNewcomer();
  }

  /**
   * Whether the connection is still in its first few turns, in which a client sets up its protocol
   * and sends its first requests. No input can prolong this state.
   */
  boolean isNewcomer() {
    return turns == 0 || (turns < NEWCOMER_TURNS && !isBusy() && isYoungerThan(NEWCOMER_FOR));
  }

  boolean isYoungerThan(Duration age) {
    return !connections.loop.hasPassed(age, acceptedAt);
  }

  /** Whether a request has no response yet, although it does not wait for other clients. */
  boolean awaitsResponse() {
    for (Exchange each : exchanges) {
      if (!each.response().hasBegun() && !each.scope().isOpenEnded()) {
        return true;
      }
    }
    return false;
  }

  /** Stops or resumes reading on behalf of the protocol. */
  void setPaused(boolean isPaused) {
    this.isPaused = isPaused;
    updateReading();
  }

  private void updateReading() {
    channel.config().setAutoRead(!isPaused && postponed.isEmpty());
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Called once, when the connection no longer counts against the limits. */
  void closed() {
    isClosed = true;
    postponed.clear();
    connections.timeSlices.closed(this);
    account.charge(0);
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
    connections.closed(this);
    context.fireChannelInactive();
  }

  /** Counts the memory of the handshake, after one of its steps has run on the other thread. */
  void handshakeAdvanced(ServerTls.RetainedSessionData retained) {
    if (tls != null) {
      tls.parsed(retained);
      connections.measure(this);
    }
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

  /** Checks the certificate in a time slice, because a new CA affects all connections at once. */
  private void checkCertificateSoon() {
    if (tls != null && !tls.isChecked() && mayStep(checkCertificateSoon)) {
      checkCertificate();
    }
  }

  void markAlive() {
    aliveAt = connections.loop.now();
  }

  /** Closes the connection if its client is late, has vanished or is no longer trusted. */
  void tick(Duration interval) {
    if (isEstablished) {
      checkCertificateSoon();
      checkAlive();
    } else if (isQueued()) {
      acceptedAt += interval.toNanos(); // The client is not to blame for this time.
    } else if (connections.loop.hasPassed(FIRST_MESSAGE_WITHIN, acceptedAt)) {
      abort();
    }
  }

  private void checkAlive() {
    if (isQueued()) {
      markAlive(); // The socket is not being read, for which the client is not to blame.
    } else if (protocol != null && !isClosed) {
      protocol.checkAlive();
    }
  }

  /** Called when the first message has begun. */
  void established() {
    isEstablished = true;
  }

  /** Whether the client's input waits for a time slice or for the thread of the handshakes. */
  boolean isQueued() {
    return !postponed.isEmpty() || (tls != null && tls.isQueued());
  }

  /** Whether it is the node's turn to continue the handshake, or to answer a request. */
  boolean waitsForNode() {
    return isQueued() || exchanges.stream().anyMatch(each -> each.scope().isWorking());
  }

  void add(Exchange exchange) {
    exchanges.add(exchange);
    exchangeBytes += exchange.bytes;
    tableSize = Math.max(tableSize, exchanges.size());
  }

  /** Returns whether the exchange had been added. */
  boolean remove(Exchange exchange) {
    boolean wasOpen = exchanges.remove(exchange);
    exchangeBytes -= wasOpen ? exchange.bytes : 0;
    return wasOpen;
  }

  /** Charges the connection's current memory to its account. */
  void recount() {
    account.charge(account.isAdmitted() ? admittedBytes() : unauthenticatedBytes());
  }

  /**
   * An unauthenticated client must be expected to make its connection as large as it can, and its
   * buffers outside the heap count too.
   */
  private long unauthenticatedBytes() {
    ChannelOutboundBuffer output = output();
    return UnauthenticatedConnections.CONNECTION_BYTES
        + (encryption == null ? 0 : TLS_BYTES)
        + exchangeBytes
        + bufferedHeap()
        + (output == null ? 0 : output.totalPendingWriteBytes())
        + (tls == null ? 0 : tls.inputCapacity())
        + (protocol == null ? early : protocol.inputCapacity());
  }

  /**
   * The heap of the connection and its exchanges. It includes room for a watch stream and a stream
   * of renewals, so that a fleet cannot fill the pool with connections before it opens those
   * streams.
   */
  long admittedBytes() {
    return BYTES
        + (encryption == null ? 0 : TLS_BYTES)
        + Math.max(exchangeBytes, 2 * Exchange.BYTES)
        + bufferedHeap();
  }

  /** The heap for unfinished input, unread output, and tables that are larger than needed. */
  long bufferedHeap() {
    ChannelOutboundBuffer output = output();
    return (long) TABLE_ENTRY_BYTES * (tableSize - Math.max(TYPICAL_STREAMS, exchanges.size()))
        + (output == null ? 0 : (long) ENTRY_BYTES * output.size())
        + (tls == null ? 0 : tls.bufferedHeap())
        + (protocol == null ? 0 : protocol.bufferedHeap());
  }

  /** The unsent output, or null after the close. Netty's public API does not count its entries. */
  private @Nullable ChannelOutboundBuffer output() {
    return channel.unsafe().outboundBuffer();
  }

  void writeSoon(Response response) {
    ready.add(response);
    flushSoon();
  }

  /**
   * In a surge, a new client's output waits for the response to its first request. Each write costs
   * both sides a system call, and makes a gRPC client send a ping.
   */
  void flushSoon() {
    if (!mayHold()) {
      flushUnheld();
    } else if (hold == Hold.UNUSED) {
      hold = Hold.ACTIVE;
      connections.loop.after(LONGEST_HOLD, this::endHold);
    }
  }

  private boolean mayHold() {
    return hold != Hold.OVER
        && connections.surge.isActive()
        && isYoungerThan(UnansweredClients.NEW_FOR)
        && awaitsResponse();
  }

  private void endHold() {
    if (hold == Hold.ACTIVE && !isClosed) {
      flushUnheld();
    }
  }

  private void flushUnheld() {
    if (hold == Hold.ACTIVE) {
      hold = Hold.OVER;
    }
    connections.timeSlices.writeSoon(this, isBusy());
  }

  /** Writes responses for one time slice. */
  void writeNow() {
    // A response that becomes ready again meanwhile waits for the next time slice.
    for (int left = ready.size(); left > 0; left--) {
      if (!connections.timeSlices.tryStep(this)) {
        connections.timeSlices.writeSoon(this, true);
        break;
      }
      ready.remove().writeNow();
    }
    channel.flush();
    if (wantsRetry) {
      wantsRetry = false;
      retriedAt = connections.loop.now();
      if (channel instanceof ClientChannel socket) {
        socket.writeNow();
      }
    }
    connections.measure(this);
  }

  /**
   * Whether the unwritten output has been offered to the socket again after the given time of the
   * event loop. If not, that happens in the next time slice. Linux reports a full socket as
   * writable only when a third of its buffer is free, which can be over a megabyte. Without a
   * retry, a client that reads slowly would therefore seem to read nothing.
   */
  boolean hasRetriedAfter(long time) {
    if (retriedAt > time) {
      return true;
    }
    wantsRetry = true;
    flushSoon();
    return false;
  }

  /**
   * Closes the connection once its requests have been answered, including a request that may be on
   * its way. Must be called repeatedly, because an idle connection is closed only by a later call.
   */
  void drain() {
    if (protocol != null) {
      protocol.drain();
    }
  }

  /** Closes the connection, unless a last look at the socket finds input. */
  void closeUnless(BooleanSupplier hasInput) {
    readSocket();
    if (postponed.isEmpty() && !hasInput.getAsBoolean()) {
      abort();
    }
  }

  /** Closes the connection immediately, and drops the output that the client has not read. */
  void abort() {
    connections.closed(this);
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
    if (cause instanceof DecoderException) {
      RequestLog.malformed(sender(), "a closed connection");
    }
    if (cause instanceof IOException || cause instanceof DecoderException) {
      LOG.debug("closed the connection from {}: {}", address, cause.toString());
    } else {
      LOG.error("closed the connection from {} after an internal error", address, cause);
    }
    abort();
  }
}
