package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.state.NodeSummary;
import synod.paxos.Ballot;
import synod.server.ClientEndpoint;
import synod.testsupport.Await;
import synod.testsupport.CapturedLog;

/** Each of a node's two event loops keeps working while the other is stuck, and reports that. */
class StuckLoopsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final HttpClient WEB = HttpClient.newHttpClient();
  private static final List<Synod> NODES = new ArrayList<>();
  private static final List<ClientEndpoint> ENDPOINTS = new ArrayList<>();

  @TempDir private static Path directory;

  private final CompletableFuture<Void> resumed = new CompletableFuture<>();

  @BeforeAll
  static void start() {
    TestCluster cluster = new TestCluster(directory, 3, "");
    for (int i = 0; i < 3; i++) {
      ClientEndpoint endpoint = new ClientEndpoint();
      ENDPOINTS.add(endpoint);
      NODES.add(cluster.startSynod("n" + (i + 1), endpoint));
    }
  }

  @AfterAll
  static void stop() {
    NODES.forEach(Synod::close);
  }

  private static NodeSummary view(int node) {
    return NODES.get(node).api().monitor().summary();
  }

  /** Waits until the cluster is healthy and has served a write, and returns its leader. */
  private static int leader() {
    Await.until(
        TIMEOUT,
        () ->
            send(0, "GET", "/v1/health").body().contains("\"healthy\"")
                && IntStream.range(0, 3)
                    .allMatch(node -> send(node, "PUT", "/v1/kv/k").statusCode() < 300));
    return Integer.parseInt(view(0).leader().proposer().substring(1)) - 1;
  }

  private static HttpResponse<String> send(int node, String method, String target) {
    URI uri = URI.create("http://127.0.0.1:" + ENDPOINTS.get(node).server().port() + target);
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .method(method, BodyPublishers.noBody())
            .timeout(TIMEOUT)
            .build();
    return WEB.sendAsync(request, BodyHandlers.ofString()).join();
  }

  @Test
  void aBlockedServerCausesNoElectionAndIsReported() {
    int leader = leader();
    int other = (leader + 1) % 3;
    Ballot before = view(leader).leader();
    String thread = "clients-n" + (leader + 1);

    try (CapturedLog log = new CapturedLog("synod.node.loop.EventLoopWatchdog")) {
      ENDPOINTS.get(leader).server().resources().loop().execute(resumed::join);
      Await.until(
          TIMEOUT, () -> send(other, "GET", "/v1/health").body().contains(thread + " is stuck"));

      assertThat(send(other, "PUT", "/v1/kv/k").statusCode()).isEqualTo(200);
      assertThat(view(other).leader()).isEqualTo(before);
      assertThat(log.warnings())
          .anyMatch(line -> line.getFormattedMessage().startsWith(thread + " has been busy"));
    } finally {
      resumed.complete(null);
    }
    assertThat(send(leader, "GET", "/metrics").body())
        .containsPattern("synod_client_turns_long_total [1-9]");
  }

  @Test
  void aNodeWhoseRolesAreStuckEndsItsRequestsAndFailsItsProbes() {
    int node = (leader() + 1) % 3;

    try {
      NODES.get(node).api().threads().loops().roles().execute(resumed::join);

      assertThat(send(node, "PUT", "/v1/kv/k?timeout=100ms").body()).contains("outcome-unknown");
      Await.until(TIMEOUT, () -> send(node, "GET", "/livez").statusCode() == 503);
      assertThat(send(node, "GET", "/health/live").body())
          .contains("synod-n" + (node + 1) + " is stuck");
      assertThat(send(node, "GET", "/readyz").statusCode()).isEqualTo(503);
      assertThat(send(node, "PUT", "/v1/kv/k").statusCode()).isEqualTo(503);
    } finally {
      resumed.complete(null);
    }
    Await.until(TIMEOUT, () -> send(node, "GET", "/livez").statusCode() == 200);
  }
}
