package synod.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.server.net.ClientLimits;

/**
 * A client that opens as many connections as it can blocks neither other clients nor monitoring.
 */
class ConnectionsHttpTest {
  private final ServerFixture server = new ServerFixture();
  private final int maxConnections = ClientLimits.of(server.services.config()).connections();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  private void connect(int count, String request) throws IOException {
    for (int i = 0; i < count; i++) {
      Socket socket = server.connect();
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      sockets.add(socket);
    }
  }

  @Test
  void newConnectionsReplaceIdleOnesTheOldestFirst() throws IOException {
    connect(maxConnections + 100, "");

    assertThat(server.get("/health/live").status()).isEqualTo(200);
    assertThat(server.put("/v1/kv/a", "x").status()).isEqualTo(201);
    assertThat(sockets.get(0).getInputStream().read()).isEqualTo(-1);
    Socket latest = sockets.get(sockets.size() - 1);
    latest
        .getOutputStream()
        .write("GET /health/live HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(ISO_8859_1));
    assertThat(latest.getInputStream().read()).isEqualTo('H');
  }

  @Test
  void watchesOnAllConnectionsDoNotLockOutAWrite() throws IOException {
    connect(maxConnections, "GET /v1/watch?from=1 HTTP/1.1\r\nHost: x\r\n\r\n");
    for (Socket watch : sockets) {
      assertThat(watch.getInputStream().readNBytes(12)).asString(ISO_8859_1).endsWith("200");
    }

    assertThat(server.put("/v1/kv/a", "x").status()).isEqualTo(201);
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() {
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < 50; i++) {
      requests
          .append("PUT /v1/kv/in-order HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n")
          .append(10 + i)
          .append("GET /v1/kv/in-order HTTP/1.1\r\nHost: x\r\n\r\n")
          .append("GET /health/live HTTP/1.1\r\nHost: x\r\n\r\n");
    }

    String answers = server.raw(requests.toString());

    int at = 0;
    for (int i = 0; i < 50; i++) {
      int value = answers.indexOf("\r\n\r\n" + (10 + i) + "HTTP/1.1", at);
      int live = answers.indexOf("{\"live\":true}", at);
      assertThat(value).as("answer " + i).isGreaterThan(at);
      assertThat(live).isGreaterThan(value);
      at = live + 1;
    }
  }

  @Test
  void monitoringIsServedWhileAllConnectionsAreBusy() throws IOException {
    server.gateway.silent = true;
    connect(maxConnections, "GET /v1/kv/a?timeout=60s HTTP/1.1\r\nHost: x\r\n\r\n");
    ServerFixture.await(() -> server.gateway.requests == maxConnections);

    assertThat(server.get("/health/live").status()).isEqualTo(200);
    assertThat(server.get("/v1/status").status()).isEqualTo(200);
    ServerFixture.Answer refused = server.put("/v1/kv/a", "x");
    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.problem()).isEqualTo("overloaded");
  }
}
