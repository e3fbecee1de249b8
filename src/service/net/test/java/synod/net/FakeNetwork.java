package synod.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import synod.access.loop.ClientSurge;
import synod.access.loop.EventLoop;
import synod.access.memory.ConnectionMemoryPool;
import synod.access.memory.MemoryPools;
import synod.access.memory.RequestMemory;
import synod.node.health.LimitUse;
import synod.node.health.Refusal;

/** The real server without sockets or threads: everything runs on the calling thread. */
public final class FakeNetwork implements Dispatcher {
  /** The heap from which all pools but the one for requests are derived. */
  private static final long HEAP = 192 << 20;

  private final EmbeddedChannel host = new EmbeddedChannel();
  public final EventLoop loop = new EventLoop(host.eventLoop());
  public final RequestMemory memory;
  final LimitUse limits = new LimitUse(System::nanoTime);
  final MemoryPools pools;
  final ClientSurge surge = new ClientSurge(loop);
  private final ConnectionManager connections;
  private Consumer<Exchange> api = exchange -> exchange.response().end();

  /**
   * @param requestBytes the memory for all requests
   */
  public FakeNetwork(long requestBytes) {
    this(requestBytes, 32 << 20, 20_000);
  }

  FakeNetwork(long requestBytes, long openBytes, int maxConnections) {
    // The memory for requests has nothing to borrow, so that tests can fill it.
    ConnectionMemoryPool empty = new ConnectionMemoryPool(0, limits::refused);
    memory = new RequestMemory(loop, requestBytes, empty, () -> limits.refused(Refusal.REQUEST));
    MemoryPools usual = MemoryPools.of(loop, HEAP, limits);
    pools =
        new MemoryPools(
            new ConnectionMemoryPool(openBytes, limits::refused),
            memory,
            usual.probes(),
            usual.unauthenticatedRequests(),
            usual.responses(),
            usual.metrics(),
            usual.unsentBytes(),
            limits);
    connections =
        new ConnectionManager(loop, pools, maxConnections, Http2Options.DEFAULT, () -> {}, surge);
  }

  /** Returns the exchange for a request's head, or null if the server refuses that request. */
  public static Exchange exchange(String head) {
    FakeNetwork network = new FakeNetwork(1 << 20);
    Exchange[] admitted = {null};
    network.serve(exchange -> admitted[0] = exchange);
    network.connect("127.0.0.1").send(head + "\r\n\r\n").close();
    return admitted[0];
  }

  public static Exchange.Handler handlerOf(Exchange exchange) {
    return exchange.handler();
  }

  public void serve(Consumer<Exchange> api) {
    this.api = api;
  }

  public Client connect(String address) {
    return new Client(new InetSocketAddress(address, 1));
  }

  /** Makes the timers ignore real time. */
  public void freezeTime() {
    host.freezeTime();
  }

  /** Lets time pass for the timers of the event loop. */
  public void advance(Duration time) {
    host.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
    run();
  }

  /** Lets time pass in steps, between which the event loop runs as it does on a healthy node. */
  public void runFor(Duration time) {
    for (int i = 0; i < time.toMillis() / 50; i++) {
      advance(Duration.ofMillis(50));
    }
  }

  /** Stops the server, and returns a future that completes when all connections are closed. */
  CompletableFuture<Void> stop() {
    return connections.drain(Duration.ofSeconds(1));
  }

  int newcomers() {
    return connections.timeSlices.newcomers();
  }

  int unanswered() {
    return connections.unanswered.recount();
  }

  private void run() {
    do {
      host.runPendingTasks();
    } while (host.hasPendingTasks());
  }

  /** The path decides whether a request is a stranger's or the operator's. */
  @Override
  public void identify(Exchange exchange) {
    String path = exchange.path();
    exchange.identify(
        null, !path.equals("/login") && !path.equals("/probe"), path.equals("/probe"));
  }

  @Override
  public void handle(Exchange exchange) {
    api.accept(exchange);
  }

  @Override
  public void refuse(Exchange exchange, int status, String detail) {
    exchange.response().respond(status, "text/plain", detail.getBytes(ISO_8859_1));
  }

  /** One connection. */
  public final class Client {
    private final EmbeddedChannel channel;
    private boolean isReading = true;

    private Client(InetSocketAddress address) {
      channel =
          new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
              return address;
            }

            @Override
            protected void doWrite(ChannelOutboundBuffer output) throws Exception {
              if (isReading) {
                super.doWrite(output);
              }
            }
          };
      channel
          .pipeline()
          .addLast(new Connection(connections, channel, FakeNetwork.this, null, false));
    }

    public Client send(String bytes) {
      arrive(bytes);
      run();
      return this;
    }

    /** Delivers bytes as one read of the socket, without running the tasks of the event loop. */
    void arrive(String bytes) {
      if (isOpen()) {
        channel.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
      }
    }

    /** Sets whether the client reads. Until it does, no write of the server completes. */
    Client setReading(boolean isReading) {
      this.isReading = isReading;
      channel.flush();
      return this;
    }

    Connection connection() {
      return channel.pipeline().get(Connection.class);
    }

    /** Returns what the server has sent since the last call. */
    public String received() {
      run();
      StringBuilder text = new StringBuilder();
      for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
        text.append(part.toString(ISO_8859_1));
        part.release();
      }
      return text.toString();
    }

    public boolean isOpen() {
      return channel.isOpen();
    }

    /** Whether the server reads from this connection. */
    public boolean isRead() {
      return channel.config().isAutoRead();
    }

    public void close() {
      channel.unsafe().close(channel.voidPromise());
      channel.finishAndReleaseAll();
      run();
    }
  }
}
