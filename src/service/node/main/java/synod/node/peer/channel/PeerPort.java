package synod.node.peer.channel;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import synod.logging.Log;
import synod.membership.Hosts;
import synod.node.loop.NodeLoop;
import synod.platform.concurrent.Causes;
import synod.platform.io.AddressRotation;
import synod.platform.io.HostLookups;
import synod.platform.io.TcpKeepAlive;

/**
 * The port on which a node accepts the channels of other nodes ({@link InboundConnection}).
 *
 * <p>Without TLS anyone can connect, so the number and lifetime of unidentified connections are
 * limited.
 */
public final class PeerPort {
  /** Time allowed for the TLS handshake and the first frame. */
  static final long HANDSHAKE_SECONDS = 5;

  private static final int CONNECT_MILLIS = 2_000;
  private static final int MAX_UNIDENTIFIED = 64;

  /** A refused peer reconnects many times per second, so the limit is low. */
  private final Log tlsFailures = Log.limited(PeerPort.class, 1);

  private final NodeLoop loop;
  private final Optional<PeerTls> tls;
  private final Executor handshakes = threads("synod-handshake", 2);
  private final ConnectionLimit unidentified = new ConnectionLimit(MAX_UNIDENTIFIED);

  public PeerPort(NodeLoop loop, Optional<PeerTls> tls) {
    this.loop = loop;
    this.tls = tls;
  }

  /** Returns a pool of daemon threads that exit when idle, so the pool needs no shutdown. */
  private static Executor threads(String name, int count) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            count,
            count,
            5,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Binds the address and listens until the loop stops. Blocks.
   *
   * @param channels takes over each connection, on the loop's thread
   * @throws IOException if the address cannot be bound
   */
  public void listen(InetSocketAddress address, Consumer<Channel> channels) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(loop::acceptUntilStopped)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel connection) {
                    InetSocketAddress peer = (InetSocketAddress) connection.remoteAddress();
                    prepare(connection, peer.getAddress().getHostAddress(), peer.getPort(), false);
                    channels.accept(connection);
                    awaitIdentification(connection);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(Causes.message(bound.cause()), bound.cause());
    }
  }

  private void awaitIdentification(Channel connection) {
    unidentified.add(connection);
    var timeout =
        loop.schedule(
            () -> {
              if (unidentified.contains(connection)) {
                connection.close();
              }
            },
            HANDSHAKE_SECONDS,
            TimeUnit.SECONDS);
    connection.closeFuture().addListener(closed -> timeout.cancel(false));
  }

  /** Exempts a connection from the limits on unidentified connections. */
  void identified(Channel connection) {
    unidentified.remove(connection);
  }

  /**
   * Opens a connection, with TLS if this cluster uses it.
   *
   * @param address must be resolved, because a lookup would block the loop
   * @param maxQueuedBytes the queue size above which the connection is not writable, until the
   *     queue has shrunk by half
   */
  ChannelFuture connect(InetSocketAddress address, int maxQueuedBytes, ChannelHandler... handlers) {
    return new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(
            ChannelOption.WRITE_BUFFER_WATER_MARK,
            new WriteBufferWaterMark(maxQueuedBytes / 2, maxQueuedBytes))
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel connection) {
                prepare(connection, address.getHostString(), address.getPort(), true);
                connection.pipeline().addLast(handlers);
              }
            })
        .connect(address);
  }

  /**
   * Looks up a host without blocking, and runs the callback later on the loop's thread.
   *
   * @param addresses chooses among the host's addresses
   * @param then receives an unresolved address if the lookup has failed
   */
  void resolve(String host, int port, AddressRotation addresses, Consumer<InetSocketAddress> then) {
    HostLookups.addressesOf(host)
        .thenApply(found -> new InetSocketAddress(addresses.update(found), port))
        .exceptionally(unknown -> InetSocketAddress.createUnresolved(host, port))
        .thenAccept(
            address -> {
              if (!loop.isShuttingDown()) {
                loop.execute(() -> then.accept(address));
              }
            });
  }

  /**
   * Closes a connection without its TLS handler, which would wait for a dead peer to read the
   * queue.
   */
  static void abort(Channel connection) {
    ChannelHandlerContext tls = connection.pipeline().context(SslHandler.class);
    (tls == null ? connection : tls).close();
  }

  NodeLoop loop() {
    return loop;
  }

  private void prepare(Channel connection, String host, int port, boolean isClient) {
    TcpKeepAlive.enable(
        (option, value) -> connection.config().setOption(NioChannelOption.of(option), value));

    // Each format has its own limit, so unauthenticated clients cannot displace the line about a
    // member.
    String format =
        isClient
            ? "TLS with the peer at {} failed: {}. See docs/operate/security.md"
            : "a connection from {} to the peer-port is closed, because TLS failed: {}";
    Consumer<String> report =
        reason -> tlsFailures.warn(format, Hosts.withPort(host, port), reason);
    tls.ifPresent(
        tls ->
            connection
                .pipeline()
                .addLast(
                    new PeerTlsHandler(tls.engine(host, port, isClient), handshakes),
                    new PeerAuthHandler(tls, !isClient, report)));
  }
}
