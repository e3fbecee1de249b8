package synod.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import synod.node.security.ClientTls;
import synod.server.EventLoop;
import synod.server.RequestMemory;

/** Accepts clients at any number of addresses, which share one set of limits. Thread-safe. */
public final class Server {
  /** Time that open requests have to complete when the server stops. */
  private static final Duration DRAIN_WITHIN = Duration.ofMillis(1500);

  /** Maximum number of connections that wait to be accepted. */
  private static final int BACKLOG = 1024;

  /** Maximum size of one read, which bounds the work that a connection gets at a time. */
  private static final int MAX_READ_BYTES = 64 << 10;

  private final EventLoop loop;
  private final Connections connections;

  /** The listening sockets. Confined to the event loop. */
  private final List<Channel> acceptors = new ArrayList<>();

  /**
   * At most one thread, so that a burst of handshakes leaves CPU time for other work. The queue is
   * bounded by the limit on connections.
   */
  private final Executor handshakes =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(),
          task -> daemon(task, "synod-tls"));

  /**
   * @param requests the memory for the requests of authenticated clients
   * @param maxStreams the maximum number of concurrent requests on one connection
   */
  public Server(EventLoop loop, ClientLimits limits, RequestMemory requests, long maxStreams) {
    this.loop = loop;
    connections = new Connections(loop, limits, requests, maxStreams);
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
    ChannelFactory<ServerChannel> acceptor = () -> ClientChannel.acceptor(connections);
    ChannelFuture binding =
        new ServerBootstrap()
            .group(loop.thread())
            .channelFactory(acceptor)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(512, 2048, MAX_READ_BYTES))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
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
          acceptors.add(binding.channel());
          InetSocketAddress local = (InetSocketAddress) binding.channel().localAddress();
          if (tls != null) {
            daemon(() -> tls.warmUp(local), "synod-tls-warm-up").start();
          }
          bound.complete(local);
        });
    return bound;
  }

  /**
   * Stops accepting connections, ends open-ended responses, and gives other requests a short time
   * to complete.
   *
   * @return completes when all connections are closed
   */
  public CompletionStage<Void> stop() {
    return CompletableFuture.runAsync(() -> acceptors.forEach(Channel::close), loop)
        .thenComposeAsync(closed -> connections.drain(DRAIN_WITHIN), loop);
  }
}
