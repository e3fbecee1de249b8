package synod.bench.target;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.bench.load.Driver;
import synod.bench.load.KeyAccess;
import synod.bench.load.OperationKind;

@Timeout(60)
class HttpDriverTest {
  private static final byte[] KEY = "k1".getBytes();

  private final BlockingQueue<String> ends = new LinkedBlockingQueue<>();
  private final Set<Integer> connections = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private HttpServer server;
  private HttpDriver driver;
  private volatile int status = 200;
  private volatile int answerBytes = 5;
  private volatile String seen = "";
  private volatile String body = "";

  private final Driver.Reply reply =
      new Driver.Reply() {
        @Override
        public void succeeded() {
          ends.add("ok");
        }

        @Override
        public void failed(String why) {
          ends.add(why);
        }
      };

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::answer);
    server.start();
    driver = new HttpDriver(List.of(server.getAddress()), true);
  }

  @AfterEach
  void end() {
    driver.close();
    server.stop(0);
    threads.shutdownNow();
  }

  private void answer(HttpExchange exchange) throws IOException {
    connections.add(exchange.getRemoteAddress().getPort());
    byte[] sent = exchange.getRequestBody().readAllBytes();
    seen = exchange.getRequestMethod() + " " + exchange.getRequestURI() + " " + sent.length;
    body = new String(sent, StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, answerBytes);
    exchange.getResponseBody().write("x".repeat(answerBytes).getBytes());
    exchange.close();
  }

  private String send(OperationKind kind, byte[] value) throws InterruptedException {
    driver.send(new KeyAccess(kind, KEY, null, value), reply);
    return ends.poll(30, TimeUnit.SECONDS);
  }

  @Test
  void requestsFollowOneAnotherOnOneConnection() throws Exception {
    assertThat(send(OperationKind.PUT, new byte[100])).isEqualTo("ok");
    assertThat(seen).isEqualTo("PUT /v1/kv/k1 100");
    assertThat(send(OperationKind.GET, null)).isEqualTo("ok");
    assertThat(seen).isEqualTo("GET /v1/kv/k1?consistency=stale 0");
    assertThat(send(OperationKind.DELETE, null)).isEqualTo("ok");
    assertThat(seen).isEqualTo("DELETE /v1/kv/k1 0");

    assertThat(connections).hasSize(1);
  }

  @Test
  void largeValuesGoThroughBothWays() throws Exception {
    answerBytes = 1 << 20;
    assertThat(send(OperationKind.PUT, new byte[1 << 20])).isEqualTo("ok");
    assertThat(seen).isEqualTo("PUT /v1/kv/k1 1048576");
    assertThat(send(OperationKind.GET, null)).isEqualTo("ok");
  }

  @Test
  void aTransactionPutsBothKeysAndFailsOnNodesWithoutTransactions() throws Exception {
    KeyAccess transaction =
        new KeyAccess(OperationKind.TXN, KEY, "k2".getBytes(), new byte[] {1, 2, 3});
    driver.send(transaction, reply);

    assertThat(ends.poll(30, TimeUnit.SECONDS)).isEqualTo("ok");
    assertThat(seen).startsWith("POST /v1/txn ");
    JsonNode steps = new ObjectMapper().readTree(body).path("then");
    assertThat(steps.findValuesAsText("key")).containsExactly("k1", "k2", "k1");
    assertThat(steps.findValuesAsText("value64")).containsExactly("AQID", "AQID");

    status = 404;
    driver.send(transaction, reply);
    assertThat(ends.poll(30, TimeUnit.SECONDS)).isEqualTo("HTTP 404: xxxxx");
  }

  @Test
  void aMissingKeyIsASuccessAndARefusalIsAFailure() throws Exception {
    status = 404;
    assertThat(send(OperationKind.GET, null)).isEqualTo("ok");
    assertThat(send(OperationKind.PUT, new byte[1])).isEqualTo("HTTP 404: xxxxx");
    status = 503;
    assertThat(send(OperationKind.GET, null)).isEqualTo("HTTP 503: xxxxx");
    status = 200;
    assertThat(send(OperationKind.GET, null)).isEqualTo("ok");
  }

  @Test
  void requestsToAStoppedNodeFailAndTheDriverKeepsRunning() throws Exception {
    assertThat(send(OperationKind.GET, null)).isEqualTo("ok");
    server.stop(0);

    assertThat(send(OperationKind.GET, null)).isNotNull().isNotEqualTo("ok");
    assertThat(send(OperationKind.GET, null)).isNotNull().isNotEqualTo("ok");
  }
}
