package synod.teaching.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.checker.history.Invocation.Condition.NONE;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.checker.history.Bytes;
import synod.checker.history.HistoryReader;
import synod.checker.history.HistoryWriter;
import synod.checker.history.Invocation;
import synod.checker.history.OperationHistory;
import synod.checker.history.Response;
import synod.cli.http.Http;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;

/** Tests how responses to writes are recorded in the history. */
class StoreClientIT {
  private static final Bytes A = Bytes.utf8("a");
  private static final Invocation PUT_A = put(A, NONE);

  private record CannedResponse(int status, String body) {}

  private final Acknowledged acknowledged = new Acknowledged();

  /** The queued responses that are returned for writes. */
  private final Deque<CannedResponse> answers = new ArrayDeque<>();

  private final List<String> sequences = new ArrayList<>();
  private HttpServer server;
  private List<LocalNode> nodes;
  private Path historyFile;
  private HistoryWriter history;
  private StoreClient client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/sessions",
        exchange -> send(exchange, 201, "{\"session\":\"1-0\",\"ttlMillis\":60000}"));
    server.createContext("/v1/kv", this::answer);
    server.start();
    Ports ports = new Ports(1, server.getAddress().getPort());
    nodes = LocalCluster.create(directory, List.of(ports), "", NodeLauncher.REAL).nodes();
    historyFile = directory.resolve("history.jsonl");
    history = new HistoryWriter(historyFile, System::nanoTime);
    client =
        new StoreClient(
            "c1",
            new Http(Duration.ofSeconds(5)),
            history,
            acknowledged,
            new OperationTally(),
            new FailoverSender.Timeouts(
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                Duration.ofSeconds(20),
                Duration.ZERO),
            new Random(1));
  }

  @AfterEach
  void stop() throws IOException {
    history.close();
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    sequences.add(exchange.getRequestHeaders().getFirst("Synod-Sequence"));
    CannedResponse next = answers.remove();
    exchange.getResponseHeaders().add("Synod-Revision", "7");
    send(exchange, next.status(), next.body());
  }

  private static void send(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, body.length());
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }

  private static Invocation put(Bytes key, Invocation.Condition condition) {
    return new Invocation.Put(key, Bytes.utf8("x"), condition);
  }

  private List<Response> outcomes(CannedResponse answer, Invocation write) throws IOException {
    answers.add(answer);
    client.write(write, nodes);
    return HistoryReader.read(historyFile).entries().stream()
        .map(OperationHistory.Entry::outcome)
        .toList();
  }

  @Test
  void aFailedConditionRecordsTheKeysRevisionAndNoWrite() throws IOException {
    CannedResponse failed =
        new CannedResponse(412, "{\"detail\":\"changed\",\"currentRevision\":3}");

    assertThat(outcomes(failed, put(A, Invocation.Condition.modRevision(2))))
        .containsExactly(new Response.ConditionFailed(3));
    assertThat(acknowledged.size()).isZero();
  }

  @Test
  void aMalformedResponseFailsTheRun() {
    assertThatThrownBy(() -> outcomes(new CannedResponse(412, "not JSON"), PUT_A))
        .hasMessageContaining("412: not JSON");
  }

  @Test
  void aWriteOfUnknownOutcomeIsRepeatedWithItsNumber() throws IOException {
    answers.add(new CannedResponse(504, ""));

    assertThat(outcomes(new CannedResponse(200, "{}"), PUT_A))
        .containsExactly(new Response.Applied(7));
    assertThat(acknowledged.size()).isEqualTo(1);
    assertThat(sequences).containsExactly("1", "1");
  }
}
