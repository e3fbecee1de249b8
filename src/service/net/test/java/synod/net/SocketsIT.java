package synod.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.access.loop.ClientSurge;
import synod.access.loop.EventLoop;
import synod.access.memory.MemoryBudget;
import synod.access.memory.MemoryPools;
import synod.node.health.LimitUse;
import synod.node.loop.NodeLoop;
import synod.testsupport.Await;

/** No number of connections can use up the memory or the time of the event loop. */
class SocketsIT implements Dispatcher {
  private static final String REQUEST = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
  private static final String UNANSWERED = "GET /wait HTTP/1.1\r\nHost: x\r\n\r\n";

  private static final Duration SLOW = Duration.ofMillis(3);

  private final NodeLoop thread = new NodeLoop("test");
  private final EventLoop loop = new EventLoop(thread);
  private final List<Socket> sockets = new ArrayList<>();
  private final AtomicInteger slowRequests = new AtomicInteger();
  private final MemoryBudget budget = new MemoryBudget(loop, 1, refusal -> {});
  private final CompletableFuture<Exchange> large = new CompletableFuture<>();
  private final ClientSurge surge = new ClientSurge(loop);

  /** For each request to {@code /wait}, the number of new clients that had no response yet. */
  private final List<Integer> unanswered = new CopyOnWriteArrayList<>();

  private volatile boolean hasSurged;
  private MemoryPools pools;
  private Server server;
  private int port;

  @BeforeEach
  void listen() {
    listen(1_000);
  }

  private void listen(int maxConnections) {
    pools = MemoryPools.of(loop, 192 << 20, new LimitUse(System::nanoTime));
    server = new Server(loop, pools, surge, maxConnections, Http2Options.DEFAULT);
    port =
        server
            .listen(new InetSocketAddress("127.0.0.1", 0), Optional.empty(), false, this)
            .toCompletableFuture()
            .join()
            .getPort();
  }

  @Override
  public void identify(Exchange exchange) {
    exchange.identify(null, !exchange.path().equals("/login"), false);
  }

  @Override
  public void handle(Exchange exchange) {
    hasSurged |= surge.isActive();
    if (exchange.path().equals("/slow")) {
      for (long since = System.nanoTime(); System.nanoTime() - since < SLOW.toNanos(); ) {
        Thread.onSpinWait();
      }
      slowRequests.incrementAndGet();
    }
    if (exchange.path().equals("/large")) {
      exchange.response().send(new byte[32 << 20], budget.reserve("a", 1).join());
      large.complete(exchange);
    } else if (exchange.path().equals("/wait")) {
      unanswered.add(exchange.connection.connections.unanswered.recount());
    } else {
      exchange.response().respond(200, "text/plain", new byte[] {'!'});
    }
  }

  @Override
  public void refuse(Exchange exchange, int status, String detail) {
    exchange.response().status(status).end();
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    thread.stop();
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket("127.0.0.1", port);
    sockets.add(socket);
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(text.getBytes(US_ASCII));
    return socket;
  }

  private static void assertServed(Socket socket) throws IOException {
    socket.getOutputStream().write(REQUEST.getBytes(US_ASCII));
    for (int next = 0; next != '!'; next = socket.getInputStream().read()) {
      assertThat(next).as("the connection is open").isNotNegative();
    }
  }

  private static boolean isClosed(Socket socket) {
    try {
      socket.setSoTimeout(1);
      socket.getInputStream().readAllBytes();
      return true;
    } catch (SocketTimeoutException open) {
      return false;
    } catch (IOException reset) {
      return true;
    }
  }

  @Test
  void aBurstOfConnectionsDoesNotEvictThoseThatWaitForTheirFirstTurn() throws Exception {
    listen(3 * Backlog.MAX_QUEUED);
    sendAtOnce(300, "GET /slow HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");

    for (Socket socket : sockets) {
      assertThat(socket.getInputStream().read()).isEqualTo('H');
    }
  }

  /** Opens connections while the event loop is blocked. */
  private void sendAtOnce(int connections, String text) throws IOException {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    loop.execute(sent::join);
    try {
      for (int i = 0; i < connections; i++) {
        send(text);
      }
    } finally {
      sent.complete(null);
    }
  }

  @Test
  void unansweredClientsSlowNewConnectionsDownButKeepNoneOut() throws Exception {
    int clients = 2 * UnansweredClients.MAX;
    sendAtOnce(clients, UNANSWERED);

    Await.until(() -> unanswered.size() == clients);
    assertThat(unanswered).allMatch(count -> count <= UnansweredClients.MAX + Backlog.MAX_QUEUED);
    assertThat(hasSurged).isTrue();
    Await.until(() -> !onLoop(surge::isActive));
  }

  @Test
  void unauthenticatedClientsMakeNoSurge() throws Exception {
    sendAtOnce(300, "GET /login HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");

    for (Socket socket : sockets) {
      assertThat(socket.getInputStream().read()).isEqualTo('H');
    }
    assertThat(hasSurged).isFalse();
  }

  @Test
  void theKernelFindsAVanishedClientWithin45Seconds() throws Exception {
    send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
    ChannelConfig socket = large.join().connection.channel.config();

    assertThat(socket.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
    assertThat(
            socket.getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE))
                + socket.getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL))
                    * socket.getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT)))
        .isEqualTo(45);
  }

  @Test
  void readingALargeResponseIsASignOfLife() throws Exception {
    Socket reader = send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
    Connection connection = large.join().connection;
    while (CompletableFuture.supplyAsync(
            () -> connection.channel.unsafe().outboundBuffer().isEmpty(), loop)
        .join()) {
      Thread.onSpinWait();
    }
    long blockedAt = CompletableFuture.supplyAsync(loop::now, loop).join();

    reader.getInputStream().skipNBytes(32 << 20);

    assertThat(CompletableFuture.supplyAsync(() -> connection.aliveAt, loop).join())
        .isGreaterThan(blockedAt);
  }

  /** Otherwise, the server could stop accepting with no connection left to start another turn. */
  @Test
  void aConnectionThatIsClosedBeforeItsFirstTurnNoLongerCounts() {
    FakeNetwork network = new FakeNetwork(1 << 20);
    Connection connection = network.connect("127.0.0.1").connection();
    while (connection.mayRead()) {
      Thread.onSpinWait();
    }
    assertThat(network.newcomers()).isOne();
    connection.abort();
    assertThat(network.newcomers()).isZero();
  }

  @Test
  void aSocketCanBeReadBetweenTwoPolls() throws Exception {
    send("GET /large HTTP/1.1\r\nHost: x\r\n\r\n");
    ClientChannel socket = (ClientChannel) large.join().connection.channel;
    AtomicInteger reads = new AtomicInteger();
    ChannelInboundHandlerAdapter counter =
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelReadComplete(ChannelHandlerContext context) {
            reads.incrementAndGet();
          }
        };

    CompletableFuture.runAsync(
            () -> {
              socket.pipeline().addFirst(counter);
              socket.readNow();
              socket.pipeline().remove(counter);
            },
            loop)
        .join();

    assertThat(reads).hasValue(1);
  }

  @Test
  void aStoppingServerAnswersTheConnectionsInItsBacklog() throws Exception {
    Socket kept = send("");
    assertServed(kept);
    CompletableFuture<Void> sent = new CompletableFuture<>();
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    loop.execute(
        () -> {
          blocked.complete(null);
          sent.join();
          server.stop();
        });
    try {
      blocked.join();
      kept.getOutputStream().write(REQUEST.getBytes(US_ASCII));
      for (int i = 0; i < 100; i++) {
        send(REQUEST);
      }
    } finally {
      sent.complete(null);
    }

    for (Socket socket : sockets) {
      assertThat(socket.getInputStream().readAllBytes()).asString(US_ASCII).endsWith("!");
    }
  }

  /** Each request is half a kilobyte long and takes about 16 KB of heap. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        REQUEST + "GET / HTTP/1.1\r\n",
        "POST /wait HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"
      })
  void unfinishedHeadersCountWithTheirSizeOnTheHeap(String beginning) throws Exception {
    Socket modest = send("");
    assertServed(modest);
    for (int i = 0; i < 500; i++) {
      send(beginning + "a:b\r\n".repeat(99));
    }
    Await.until(() -> pools.open().used() > 500 * (Connection.BYTES + 16_000));
    assertServed(modest);
  }

  @Test
  void aPipelinedRequestIsNotReadUntilThePreviousOneIsAnswered() {
    FakeNetwork network = new FakeNetwork(1 << 20);
    List<Exchange> open = new ArrayList<>();
    network.serve(open::add);
    FakeNetwork.Client client = network.connect("127.0.0.1").send(UNANSWERED.repeat(2));
    assertThat(open).hasSize(1);
    assertThat(client.isRead()).isFalse();

    open.get(0).response().end();

    assertThat(client.received()).startsWith("HTTP/1.1 200 ");
    assertThat(open).hasSize(2);
    assertThat(client.isRead()).isTrue();
  }

  @Test
  void answeredRequestsNoLongerCount() throws IOException {
    String large = "GET / HTTP/1.1\r\nHost: x\r\n" + "a:b\r\n".repeat(99) + "\r\n";
    for (int i = 0; i < 500; i++) {
      assertThat(send(large).getInputStream().readNBytes(12)).asString(US_ASCII).endsWith("200");
    }
    assertThat(sockets).noneMatch(SocketsIT::isClosed);
  }

  /** Each request takes more than the clients' share of a turn, on a machine of any speed. */
  @Test
  void timersRunBetweenTheRequestsOfAFlood() throws Exception {
    int flood = 100;
    for (int i = 0; i < flood; i++) {
      assertServed(send(""));
    }
    CountDownLatch sent = new CountDownLatch(1);
    CompletableFuture<Integer> mostInOneTurn = new CompletableFuture<>();
    thread.submit(
        () -> {
          sent.await();
          countPerTurn(slowRequests.get(), 0, flood, mostInOneTurn);
          return null;
        });
    for (Socket socket : sockets) {
      socket.getOutputStream().write(REQUEST.replace("/ ", "/slow ").getBytes(US_ASCII));
    }
    sent.countDown();

    assertThat(mostInOneTurn.get(20, TimeUnit.SECONDS)).isBetween(1, 2);
  }

  private void countPerTurn(int before, int most, int total, CompletableFuture<Integer> result) {
    int now = slowRequests.get();
    if (before == total) {
      result.complete(most);
    } else {
      loop.after(
          Duration.ZERO, () -> countPerTurn(now, Math.max(most, now - before), total, result));
    }
  }

  /** The client reads too little for the kernel to report the server's socket as writable. */
  @Test
  void aClientThatReadsSlowlyMakesProgress() throws Exception {
    Socket socket = send(REQUEST.replace("/ ", "/large "));
    Exchange exchange = large.get(20, TimeUnit.SECONDS);
    Duration time = Duration.ofMillis(200);
    Await.until(() -> onLoop(() -> exchange.response().isStalledFor(time)));
    long before = onLoop(exchange.response()::progressAt);

    socket.getInputStream().skipNBytes(256 << 10);

    Await.until(
        () ->
            onLoop(
                () -> {
                  exchange.connection.hasRetriedAfter(loop.now());
                  return exchange.response().progressAt() > before;
                }));
  }

  private <T> T onLoop(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, loop).join();
  }

  @Test
  void theOldestSilentConnectionMakesRoomForANewOne() throws IOException {
    Socket established = send("");
    assertServed(established);
    Socket oldest = send("");
    for (int i = 0; i < 1024; i++) {
      send("");
    }

    assertThat(oldest.getInputStream().read()).isEqualTo(-1);
    assertServed(established);
  }
}
