package synod.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.io.Failures;
import synod.cli.io.Http;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.testkit.PackagedNodes;

class ExerciseCommandTest {
  private static final String UP =
      "{\"node\":\"%s\",\"roles\":{\"acceptor\":{\"state\":\"%s\"}},\"config\":"
          + "{\"acceptors\":[\"n1\",\"n2\",\"n3\"],\"quorums\":{\"phase1\":2,\"phase2\":2}}}";

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> changes = Collections.synchronizedList(new ArrayList<>());
  private final StringWriter err = new StringWriter();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** Starts a fake node that reports itself as healthy but rejects fault injection requests. */
  private String node(String name, String acceptor) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/status", exchange -> send(exchange, 200, UP.formatted(name, acceptor)));
    server.createContext("/", exchange -> send(exchange, 403, "{\"detail\":\"chaos is off\"}"));
    server.start();
    servers.add(server);
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private void send(HttpExchange exchange, int status, String body) throws IOException {
    if (!exchange.getRequestMethod().equals("GET")) {
      changes.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
    }
    exchange.sendResponseHeaders(status, body.length());
    exchange.getResponseBody().write(body.getBytes(UTF_8));
    exchange.close();
  }

  private int exercise(String... arguments) {
    return new CommandLine(new ExerciseCommand())
        .setErr(new PrintWriter(err))
        .setExecutionExceptionHandler(new Failures())
        .execute(arguments);
  }

  @Test
  void aClusterThatForbidsChaosIsLeftAlone() throws IOException {
    String nodes = String.join(",", node("n1", "up"), node("n2", "up"), node("n3", "up"));

    assertThat(exercise("--http", nodes)).isEqualTo(1);
    assertThat(err.toString()).contains("n1: chaos is off");
    assertThat(changes).isEmpty();
  }

  @Test
  void aClusterThatLacksAnAcceptorIsLeftAlone() throws IOException {
    String nodes = String.join(",", node("n1", "up"), node("n2", "down"), node("n3", "up"));

    assertThat(exercise("--http", nodes)).isEqualTo(1);
    assertThat(err.toString()).contains("n2 acceptor");
    assertThat(changes).isEmpty();
  }

  @Test
  void allAcceptorsMustBeNamed() throws IOException {
    assertThat(exercise("--http", node("n1", "up"))).isEqualTo(1);
    assertThat(err.toString()).contains("n2 and n3 also vote in this cluster");
  }

  @Tag("slow")
  @Test
  void onlyPreexistingDataRemainsAfterTheExercise(@TempDir Path directory) throws Exception {
    PackagedNodes.use();
    LocalCluster cluster =
        LocalCluster.create(
            directory.resolve("cluster"), Ports.free(3), "", NodeLauncher.BESIDE_OTHERS);
    Path result = directory.resolve("result.json");
    try {
      cluster.start(Duration.ofSeconds(60), line -> {});
      LocalNode node = cluster.nodes().get(0);
      ask(node, "/v1/kv/real", "PUT");

      int exitCode =
          exercise(
              "--cluster",
              directory.resolve("cluster/cluster.conf").toString(),
              "--duration",
              "2s", // too short to complete all scheduled acceptor stops
              "--json",
              result.toString());

      JsonNode json = new ObjectMapper().readTree(result.toFile());
      assertThat(json.path("problems")).isEmpty();
      assertThat(exitCode).isZero();
      assertThat(json.at("/stops/n3 acceptor").asInt()).isPositive();
      assertThat(json.path("replicas")).hasSize(3);
      assertThat(json.at("/replicas/0/checked").asInt()).isGreaterThan(20);
      assertThat(ask(node, "/v1/kv", "GET").path("entries"))
          .extracting(entry -> entry.path("key").asText())
          .containsExactly("real");
    } finally {
      cluster.stop(Duration.ofSeconds(20));
    }
  }

  private static JsonNode ask(LocalNode node, String path, String method) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node.url() + path))
            .method(method, HttpRequest.BodyPublishers.noBody());
    return new ObjectMapper()
        .readTree(new Http(Duration.ofSeconds(1)).ask(request, BodyHandlers.ofByteArray()).body());
  }
}
