package synod.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.access.memory.ConnectionMemoryPool;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.server.ServerFixture;
import synod.testsupport.Await;

/** Requests use bounded memory, even after their clients have disconnected. */
class AbandonedRequestsHttpIT {
  /** Enough large requests to exceed the memory limit of one client address. */
  private static final int TOO_MANY = 400;

  private static final String LARGE_HEADERS = ("a: " + "x".repeat(70) + "\r\n").repeat(95);

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  /** Returns a socket that resets its connection when it is closed. */
  private Socket send(String request) throws IOException {
    Socket socket = server.connect();
    socket.setSoLinger(true, 0);
    String head = request + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Basic YTpi\r\n";
    socket.getOutputStream().write((head + LARGE_HEADERS + "\r\n").getBytes(ISO_8859_1));
    return socket;
  }

  private int status(String request) {
    try (Socket socket = send(request)) {
      return Integer.parseInt(
          new String(socket.getInputStream().readNBytes(12), ISO_8859_1).substring(9));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void theNumberOfHeadersIsLimited() {
    String head = "GET /health/live HTTP/1.1\r\nHost: x\r\n" + "a:\r\n".repeat(99);
    assertThat(server.raw(head + "\r\n")).startsWith("HTTP/1.1 200");
    assertThat(server.raw(head + "a:\r\n\r\n"))
        .startsWith("HTTP/1.1 431")
        .contains("at most 100 headers");
  }

  @Test
  void aRequestCountsUntilItsHandlerIsDone() throws IOException {
    // Otherwise the requests would first borrow half of the connection memory pool.
    SharedResources resources = server.binding.resources();
    ConnectionMemoryPool open = resources.pools().open();
    long burst = open.limit(ConnectionMemoryPool.Purpose.BURST);
    CompletableFuture.runAsync(() -> open.count(burst), resources.loop()).join();
    String invalid = "GET /v1/kv?limit=0";
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    server.gateway.answer =
        request -> {
          resumed.join();
          return server.gateway.serve(request);
        };
    try {
      int status = status(invalid);
      for (int i = 0; i < 2 * TOO_MANY && status == 400; i++) {
        Socket login = send("POST /v1/token?timeout=60s");
        status = status(invalid); // gives the server time to read the login request
        login.close();
      }
      assertThat(status).isEqualTo(503);
      assertThat(status("GET /health/live")).isEqualTo(200);
      assertThat(status("GET /v1/status")).isEqualTo(200);
    } finally {
      resumed.complete(null);
    }
    Await.until(() -> status(invalid) == 400);
    CompletableFuture.runAsync(() -> open.count(-burst), resources.loop()).join();
  }

  @Test
  void aCancelledStreamStopsWaiting() {
    for (int i = 0; i < TOO_MANY; i++) {
      assertThat(status("GET /v1/events?kind=elected")).isEqualTo(200);
    }
  }

  @Test
  void aListOfSessionsWaitsForMemory() {
    MemoryBudget budget = server.binding.resources().answers();
    MemoryBudget.Reservation all = budget.reserve("a", budget.size()).join();
    assertThat(server.get("/v1/sessions?timeout=300ms").status()).isEqualTo(503);
    all.release();
    assertThat(server.get("/v1/sessions").status()).isEqualTo(200);
  }
}
