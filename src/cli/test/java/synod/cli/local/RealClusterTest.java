package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.LocalMembers;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Waiting;
import synod.node.config.Ports;
import synod.testkit.PackagedNodes;

/**
 * Checks with real processes that acknowledged writes survive {@code kill -9} and that nodes stop
 * cleanly.
 */
@Timeout(240)
@Tag("slow")
class RealClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  @TempDir private Path directory;
  private final HttpClient http = HttpClient.newHttpClient();
  private LocalCluster cluster;

  @BeforeAll
  static void pack() throws Exception {
    PackagedNodes.use();
  }

  @AfterEach
  void end() {
    cluster.nodes().forEach(LocalNode::kill);
  }

  @Test
  void theClusterSurvivesAKilledLeaderWhichThenRejoins() throws Exception {
    cluster = create(3);
    cluster.start(TIMEOUT, System.out::println);
    LocalNode first = cluster.node("n1");
    put(first, "before", "1");
    long revision = status(first).at("/revision").asLong();
    LocalNode leader = cluster.node(status(first).at("/leader/proposer").asText());
    List<LocalNode> others = new ArrayList<>(cluster.nodes());
    others.remove(leader);

    leader.kill();

    assertThat(leader.state()).isEqualTo(LocalNode.ProcessState.DEAD);
    for (LocalNode node : others) {
      put(node, "while-away", node.name());
      assertThat(get(node, "before")).isEqualTo("1");
      assertThat(get(node, "while-away")).isEqualTo(node.name());
    }

    leader.start();
    cluster.awaitServing(List.of(leader), TIMEOUT, System.out::println);

    assertThat(get(leader, "before")).isEqualTo("1");
    assertThat(get(leader, "while-away")).isEqualTo(others.get(1).name());
    put(leader, "after", "2");
    assertThat(get(others.get(0), "after")).isEqualTo("2");
    assertThat(status(leader).at("/revision").asLong()).isEqualTo(revision + 3);
  }

  @Test
  void aWholeClusterThatWasKilledComesBackWithWhatItAcknowledged() throws Exception {
    cluster = create(3);
    cluster.start(TIMEOUT, System.out::println);
    put(cluster.node("n2"), "k", "kept");

    cluster.nodes().forEach(LocalNode::kill);
    cluster.start(TIMEOUT, System.out::println);

    assertThat(get(cluster.node("n3"), "k")).isEqualTo("kept");
    assertThat(cluster.stop(Duration.ofSeconds(20))).isEmpty();
  }

  @Test
  @Tag("nightly")
  void aPermanentlyLostNodeIsReplacedByOneCommand() throws Exception {
    cluster = create(3);
    cluster.start(TIMEOUT, System.out::println);
    put(cluster.node("n1"), "k", "kept");
    cluster.node("n3").kill();

    Consumer<String> breakOff =
        progress -> {
          throw new CommandFailedException("broken off");
        };
    assertThatThrownBy(
            () ->
                new LocalMembers(cluster.directory(), NodeLauncher.BESIDE_OTHERS, breakOff)
                    .replace("n3"))
        .hasMessage("broken off");
    cluster = LocalCluster.open(cluster.directory(), NodeLauncher.BESIDE_OTHERS);

    LocalMembers members =
        new LocalMembers(cluster.directory(), NodeLauncher.BESIDE_OTHERS, System.out::println);
    assertThat(members.replace("n3")).isEqualTo("n4");

    cluster = LocalCluster.open(cluster.directory(), NodeLauncher.BESIDE_OTHERS);
    assertThat(cluster.nodes()).extracting(LocalNode::name).containsExactly("n1", "n2", "n4");
    cluster.node("n1").kill();
    put(cluster.node("n2"), "k", "still there");
    assertThat(get(cluster.node("n4"), "k")).isEqualTo("still there");
  }

  @Test
  void aNodeSurvivesGarbageInputAndExitsWithZeroWhenStopped() throws Exception {
    cluster = create(1);
    LocalFiles files = new LocalFiles(cluster.directory());
    LocalNode node = cluster.node("n1");
    Process process =
        NodeLauncher.BESIDE_OTHERS.start(
            "n1", files.nodeArguments(), directory.resolve("log"), Map.of());
    try {
      eventually(() -> put(node, "k", "v"));
      Random random = new Random(1);
      for (int i = 0; i < 20; i++) {
        sendGarbage("", random, node.config().peerPort());
        sendGarbage("", random, node.config().clientPort());
        sendGarbage("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", random, node.config().etcdPort().number());
      }
      assertThat(get(node, "k")).isEqualTo("v");

      process.destroy();

      assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
      assertThat(process.exitValue()).isZero();
      assertThat(directory.resolve("log"))
          .content()
          .contains("n1 serves at " + node.url())
          .doesNotContainPattern("ERROR .* Connection");
    } finally {
      process.destroyForcibly();
    }
  }

  private LocalCluster create(int nodes) {
    return LocalCluster.create(
        directory.resolve("c"), Ports.free(nodes), "", NodeLauncher.BESIDE_OTHERS);
  }

  private static void sendGarbage(String beginning, Random random, int port) throws IOException {
    byte[] garbage = new byte[1 + random.nextInt(5_000)];
    random.nextBytes(garbage);
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.getOutputStream().write(beginning.getBytes(StandardCharsets.US_ASCII));
      socket.getOutputStream().write(garbage);
    }
  }

  private JsonNode status(LocalNode node) {
    return node.status().orElseThrow();
  }

  /** Retries until the write is acknowledged, since it may be refused during a leader change. */
  private Void put(LocalNode node, String key, String value) throws Exception {
    HttpRequest request = request(node, key).PUT(BodyPublishers.ofString(value)).build();
    eventually(
        () -> assertThat(http.send(request, BodyHandlers.ofString()).statusCode()).isIn(200, 201));
    return null;
  }

  private String get(LocalNode node, String key) throws Exception {
    HttpRequest request = request(node, key).build();
    return eventually(
        () -> {
          var response = http.send(request, BodyHandlers.ofString());
          assertThat(response.statusCode()).isEqualTo(200);
          return response.body();
        });
  }

  private static HttpRequest.Builder request(LocalNode node, String key) {
    return HttpRequest.newBuilder(URI.create(node.url() + "/v1/kv/" + key))
        .timeout(Duration.ofSeconds(10));
  }

  /** Retries until the attempt succeeds. Each attempt has its own deadline. */
  private static <T> T eventually(Callable<T> attempt) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return attempt.call();
      } catch (IOException | AssertionError e) {
        if (System.nanoTime() - deadline > 0) {
          throw e;
        }
        Waiting.pause(Duration.ofMillis(20));
      }
    }
  }
}
