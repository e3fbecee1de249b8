package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.console.ActorWorker;
import synod.cli.io.CancellableWaits;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.health.AkkaStatus;
import synod.node.health.NodeMonitor;
import synod.paxos.Role;
import synod.server.ClientEndpoint;

/**
 * Uses three real nodes, whose messages travel through Akka, while an acceptor is down. {@code
 * scripts/test} runs this class on any machine, so nothing here depends on speed, and only a hang
 * ends it.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class EndToEndIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final HttpClient WEB = HttpClient.newHttpClient();

  private TestCluster cluster;

  @Test
  void everyInterfaceWorksWhileAnAcceptorIsDown(@TempDir Path directory) throws Exception {
    String settings =
        "synod { chaos.http = on, timing { request-timeout = 10m, request-timeout-max = 10m } }";
    try (TestCluster started = new TestCluster(directory, 3, TestCluster.AKKA + settings)) {
      cluster = started;
      List<Synod> nodes =
          NAMES.stream().map(name -> cluster.startSynod(name, new ClientEndpoint())).toList();
      assertThat(nodes).allMatch(Synod::awaitReady);
      NodeMonitor first = nodes.get(0).api().monitor();
      await(() -> first.routes().values().stream().allMatch(AkkaStatus.Route::usesAkka));

      send("n3", "POST", "/v1/chaos/kill", "{\"role\": \"acceptor\", \"downtime\": \"10m\"}");
      await(() -> !nodes.get(2).api().monitor().summary().isUp(Role.ACCEPTOR));

      ClientSettings client =
          ClientSettings.builder()
              .address(address("n1"))
              .requestTimeout(Duration.ofMinutes(10))
              .build();
      try (SynodClient actor = InternalClient.create(new ActorWorker(client))) {
        actor.put("a", "1").block();
        assertThat(send("n2", "GET", "/v1/kv/a", "")).isEqualTo("1");
        send("n2", "PUT", "/v1/kv/a", "2");
        assertThat(
                send("n3", "POST", "/v3/kv/deleterange", "{\"key\": \"YQ==\", \"prev_kv\": true}"))
            .contains("\"value\":\"Mg==\"");
        assertThat(actor.get("a").block().text()).isEmpty();
      }
      assertThat(first.peers().values()).anyMatch(peer -> peer.akkaMessages() > 0);
    }
  }

  private String address(String node) {
    return "127.0.0.1:" + cluster.config(node).self().clientPort();
  }

  private String send(String node, String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address(node) + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = WEB.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isBetween(200, 202);
    return response.body();
  }

  private static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      CancellableWaits.pause(Duration.ofMillis(20));
    }
  }
}
