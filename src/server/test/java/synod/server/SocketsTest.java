package synod.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.http.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The total memory that the HTTP libraries buffer for all connections is limited. */
class SocketsTest {
  private static final String REQUEST = "GET / HTTP/1.1\r\nHost: x\r\n\r\n";
  private static final String UNANSWERED = "GET /wait HTTP/1.1\r\nHost: x\r\n\r\n";

  private final EventLoop loop = new EventLoop();
  private final List<Socket> sockets = new ArrayList<>();
  private final CountDownLatch closedOne = new CountDownLatch(1);
  private int port;

  @BeforeEach
  void listen() {
    HttpServer server =
        loop.vertx()
            .createHttpServer()
            .connectionHandler(
                connection -> {
                  Sockets.established(connection);
                  connection.closeHandler(closed -> closedOne.countDown());
                })
            .exceptionHandler(failure -> {})
            .requestHandler(
                request -> {
                  if (request.path().equals("/")) {
                    request.response().end("!");
                  }
                });
    port = loop.listen(server, new InetSocketAddress("127.0.0.1", 0)).toCompletableFuture().join();
  }

  @AfterEach
  void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    loop.close();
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

  /** Each request is 8 KB long and takes about 300 KB of heap. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        REQUEST + "GET / HTTP/1.1\r\n",
        "POST /wait HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"
      })
  void unfinishedHeadersCountWithTheirSizeOnTheHeap(String beginning) throws Exception {
    Socket modest = send("");
    assertServed(modest);
    for (int i = 0; i < 40; i++) {
      send(beginning + "a:b\r\n".repeat(2_000));
    }

    assertThat(closedOne.await(20, TimeUnit.SECONDS)).isTrue();
    assertServed(modest);
  }

  @Test
  void pipelinedRequestsCountUntilTheyAreAnswered() throws Exception {
    Socket modest = send("");
    for (int i = 0; i < 200; i++) {
      send(UNANSWERED + ("GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(100) + "\r\n").repeat(8));
    }

    assertThat(closedOne.await(20, TimeUnit.SECONDS)).isTrue();
    assertServed(modest);
  }

  @Test
  void answeredRequestsNoLongerCount() throws IOException {
    Socket client = send("");
    String large = "GET / HTTP/1.1\r\n" + "a:b\r\n".repeat(2_000);
    for (int i = 0; i < 50; i++) {
      client.getOutputStream().write((large + "\r\n").getBytes(US_ASCII));
      assertServed(client);
    }
    assertThat(closedOne.getCount()).isOne();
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
