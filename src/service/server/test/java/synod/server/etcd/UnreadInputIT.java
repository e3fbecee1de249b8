package synod.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.etcd.messages.PutRequest;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;
import synod.testsupport.RawHttp2;

/** Every endpoint uses the input that it receives, or refuses it. */
@Timeout(60)
class UnreadInputIT {
  private static final byte[] PUT =
      RawHttp2.framed(
          PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("twice")).build().toByteArray());

  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
    server.json("POST", "/v3/lease/grant", "{\"ID\":1,\"TTL\":600}");
    server.json("POST", "/v3/lease/grant", "{\"ID\":2,\"TTL\":700}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5_000})
  void everyRenewalInABodyIsAnsweredInOrder(int pairs) {
    String body = " {\"ID\":1,\"note\":\"}\\\"{\"}{\"ID\":2}\r\n".repeat(pairs);

    List<String> lines = server.json("POST", "/v3/lease/keepalive", body).text().lines().toList();

    assertThat(lines).hasSize(2 * pairs);
    for (int i = 0; i < lines.size(); i++) {
      assertThat(lines.get(i)).contains(i % 2 == 0 ? "\"TTL\":\"600\"" : "\"TTL\":\"700\"");
    }
  }

  @Test
  void aWatchStreamAnswersEachRequestBeforeItsBodyEnds() throws IOException {
    try (Socket socket = connect()) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      write(socket, "POST /v3/watch HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");

      chunk(socket, "{\"create_request\":{\"key\":\"YQ==\"}}\n{\"create_request\":");
      assertThat(nextResult(in)).contains("\"created\":true");
      chunk(socket, "{\"key\":\"Yg==\"}}");
      assertThat(nextResult(in)).contains("\"created\":true", "\"watch_id\":\"1\"");
      chunk(socket, "{\"cancel_request\":{\"watch_id\":1}}");
      assertThat(nextResult(in)).contains("\"canceled\":true", "\"watch_id\":\"1\"");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"ID\":2", "x", "[]", "}", ",{\"ID\":2}"})
  void aStreamAnswersItsEarlierRequestsAndThenReportsAMalformedOne(String rest) {
    Answer answer = server.json("POST", "/v3/lease/keepalive", "{\"ID\":1}" + rest);

    assertThat(answer.text().lines())
        .satisfiesExactly(
            first -> assertThat(first).contains("\"TTL\":\"600\""),
            second -> assertThat(second).contains("not valid JSON"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv/put", "lock/lock", "election/observe", "maintenance/snapshot"})
  void aMethodWithOneRequestRefusesASecond(String method) {
    String request = "{\"key\":\"dHdv\",\"name\":\"dHdv\"}\n";
    int before = server.gateway.requests;

    Answer answer = server.json("POST", "/v3/" + method, request + request);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).contains("takes one request");
    assertThat(server.gateway.requests).isEqualTo(before);
  }

  @Test
  void grpcRefusesASecondRequestWhetherItArrivesWithTheFirstOrLater() throws Exception {
    CompletableFuture<Void> refused = new CompletableFuture<>();
    server.gateway.answer = request -> refused.thenApply(_ -> server.gateway.serve(request)).join();
    try (RawHttp2 client = new RawHttp2(connect(), 1 << 16)) {
      int together = client.call("KV/Put", "");
      client.send(
          together, ByteString.copyFrom(PUT).concat(ByteString.copyFrom(PUT)).toByteArray(), true);
      int apart = client.call("KV/Put", "");
      client.send(apart, PUT, false);
      client.send(apart, PUT, true);

      assertThat(List.of(client.ending(together), client.ending(apart)))
          .containsOnly("13 grpc: this method takes only one request");
    } finally {
      server.gateway.answer = null;
      refused.complete(null);
    }
    server.get("/v1/kv/twice"); // Waits until the gateway has served the first request.
  }

  @Test
  void aGrpcStreamThatEndsWithinARequestFails() throws Exception {
    try (RawHttp2 client = new RawHttp2(connect(), 1 << 16)) {
      int stream = client.call("Lease/LeaseKeepAlive", "");
      client.send(stream, new byte[] {0, 0, 0, 0, 2, 8}, true);

      assertThat(client.ending(stream)).isEqualTo("13 grpc: the request is cut off");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"5", "5s", "S", "-1S"})
  void aMalformedTimeoutIsRefused(String timeout) {
    Answer answer = server.send("POST", "/v3/lease/leases", "{}", "Grpc-Timeout", timeout);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.text()).contains("grpc-timeout");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/kv/a",
        "DELETE /v1/kv/a",
        "DELETE /v1/kv?prefix=a",
        "GET /v1/kv",
        "POST /v1/leader?node=n1",
        "POST /v1/finalize",
        "POST /v1/token",
        "PUT /v1/log-level",
        "DELETE /v1/sessions/1-0",
        "GET /metrics",
        "GET /health",
        "GET /version"
      })
  void aResourceThatReadsNoBodyRefusesOne(String line) {
    int before = server.gateway.requests;
    for (String body :
        List.of(
            "Content-Length: 7\r\n\r\n{\"a\":1}",
            "Content-Length: 100\r\n\r\n" + "x".repeat(100),
            "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n")) {
      assertThat(server.raw(line + " HTTP/1.1\r\nHost: x\r\n" + body))
          .startsWith("HTTP/1.1 400 ")
          .contains("takes no body");
    }
    assertThat(server.gateway.requests).isEqualTo(before);
  }

  @Test
  void aBodyThatHttp2DoesNotAnnounceIsRefusedToo() throws Exception {
    server.put("/v1/kv/kept", "");
    try (RawHttp2 client = new RawHttp2(connect(), 1 << 16)) {
      client.send(client.open("DELETE", "/v1/kv/kept"), "only if".getBytes(UTF_8), true);
      client.awaitHeaders();
      assertThat(server.get("/v1/kv/kept").status()).isEqualTo(200);

      client.send(client.open("DELETE", "/v1/kv/kept"), new byte[0], true);
      client.awaitHeaders();
      assertThat(server.get("/v1/kv/kept").status()).isEqualTo(404);
    }
  }

  @Test
  void anEmptyObjectCountsAsNoBody() {
    assertThat(server.json("POST", "/v1/leader?node=n1", "{}\n").status()).isEqualTo(200);
  }

  /** Patroni begins with these two requests, and gives up if the first one fails. */
  @Test
  void theVersionIsServedDespiteAnEmptyObject() throws IOException {
    String rest = " HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n";
    try (Socket socket = connect()) {
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));

      write(socket, "GET /version" + rest + "\r\n");
      assertThat(in.readLine()).startsWith("HTTP/1.1 200 ");
      assertThat(nextResult(in)).contains("etcdcluster");
      write(socket, "{}POST /v3/cluster/member/list" + rest + "Connection: close\r\n\r\n{}");
      assertThat(nextResult(in)).contains("members");
    }
  }

  private static Socket connect() throws IOException {
    Socket socket = new Socket("127.0.0.1", server.port);
    socket.setSoTimeout(20_000);
    return socket;
  }

  private static void chunk(Socket socket, String text) throws IOException {
    write(socket, Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
  }

  private static void write(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(UTF_8));
  }

  private static String nextResult(BufferedReader in) {
    return in.lines().filter(line -> line.startsWith("{")).findFirst().orElseThrow();
  }
}
