package synod.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import synod.access.loop.ClientSurge;
import synod.access.loop.EventLoop;
import synod.access.memory.MemoryPools;
import synod.node.health.Limit;
import synod.node.security.ClientTls;
import synod.platform.io.TcpKeepAlive;

/** Accepts clients at any number of addresses, which share one set of limits. Thread-safe. */
public final class Server {
  /** Time that open requests have to complete when the server stops. */
  private static final Duration DRAIN_WITHIN = Duration.ofMillis(1500);

  /** Maximum size of one read, which bounds the input that waits for a time slice. */
  private static final int MAX_READ_BYTES = 64 << 10;

  private final EventLoop loop;
  private final ConnectionManager connections;
  private final Backlog backlog;
  private final ClientSurge surge;

  /** The listening sockets. Confined to the event loop. */
  private final List<ListeningChannel> serverChannels = new ArrayList<>();

  /** At most one thread, so that a burst of handshakes leaves CPU time for other work. */
  private final Handshakes handshakes =
      new Handshakes(
          new ThreadPoolExecutor(
              0,
              1,
              10,
              TimeUnit.SECONDS,
              new LinkedBlockingQueue<>(),
              task -> daemon(task, "synod-tls")));

  /**
   * @param maxConnections the maximum number of connections to all ports
   */
  public Server(
      EventLoop loop,
      MemoryPools pools,
      ClientSurge surge,
      int maxConnections,
      Http2Options http2) {
    this.loop = loop;
    this.surge = surge;
    connections = new ConnectionManager(loop, pools, maxConnections, http2, this::admitted, surge);
    backlog = new Backlog(loop, pools.limits(), this::room, connections::freeDescriptors);
    pools.limits().track(Limit.NEWCOMERS, this::queued, Backlog.MAX_QUEUED);
  }

  /** The number of new connections that wait for CPU time. Thread-safe. */
  private int queued() {
    return connections.timeSlices.newcomers() + handshakes.queued();
  }

  /** The number of further connections that may start now. */
  private int room() {
    return Math.min(
        Backlog.MAX_QUEUED - queued(), UnansweredClients.MAX - connections.unanswered.recount());
  }

  /** Only authenticated clients make a surge, so that strangers cannot delay the APIs' work. */
  private void admitted() {
    surge.admitted(backlog.size() >= Backlog.MAX_QUEUED);
  }

  private static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Accepts clients at an address until the server or its event loop stops.
   *
   * @param isMonitoring whether the port speaks only HTTP/1, within the limit for monitoring ports
   * @return the bound address; fails if the address cannot be bound
   */
  public CompletionStage<InetSocketAddress> listen(
      InetSocketAddress address,
      Optional<ClientTls> settings,
      boolean isMonitoring,
      Dispatcher dispatcher) {
    ServerTls tls =
        settings.map(each -> new ServerTls(each, !isMonitoring, handshakes)).orElse(null);
    ChannelFactory<ServerChannel> acceptor =
        () -> new ListeningChannel(loop, backlog, isMonitoring);
    ChannelFuture binding =
        new ServerBootstrap()
            .group(loop.thread())
            .channelFactory(acceptor)
            .option(ChannelOption.SO_BACKLOG, Backlog.MAX_WAITING)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(512, 2048, MAX_READ_BYTES))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    TcpKeepAlive.enable(
                        (option, value) ->
                            channel.config().setOption(NioChannelOption.of(option), value));

                    channel
                        .pipeline()
                        .addLast(
                            new Connection(connections, channel, dispatcher, tls, isMonitoring));
                  }
                })
            .bind(address);
    CompletableFuture<InetSocketAddress> bound = new CompletableFuture<>();
    binding.addListener(
        result -> {
          if (!result.isSuccess()) {
            bound.completeExceptionally(result.cause());
            return;
          }
          serverChannels.add((ListeningChannel) binding.channel());
          InetSocketAddress local = (InetSocketAddress) binding.channel().localAddress();
          if (tls != null && tls.needsWarmUp()) {
            daemon(() -> tls.warmUp(local), "synod-tls-warm-up").start();
          }
          bound.complete(local);
        });
    return bound;
  }

  /**
   * Stops accepting connections, ends open-ended responses, and gives other requests a short time
   * to complete. That includes the first request of every connection that has reached a port.
   *
   * @return completes when all connections are closed
   */
  public CompletionStage<Void> stop() {
    return CompletableFuture.supplyAsync(this::closePorts, loop)
        .thenCompose(closing -> closing)
        .thenComposeAsync(closed -> connections.drain(DRAIN_WITHIN), loop);
  }

  private CompletableFuture<Void> closePorts() {
    List<ListeningChannel> open = List.copyOf(serverChannels);
    serverChannels.clear();
    return CompletableFuture.allOf(
        open.stream().map(ListeningChannel::stop).toArray(CompletableFuture<?>[]::new));
  }
}
