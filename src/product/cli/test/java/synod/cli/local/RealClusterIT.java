package synod.cli.local;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.admin.status.StatusJson;
import synod.cli.EmptyBackup;
import synod.cli.Main;
import synod.cli.io.CancellableWaits;
import synod.cli.io.Streams;
import synod.cli.logs.MergedLogs;
import synod.node.config.Ports;
import synod.testsupport.PackagedNodes;

/**
 * Checks with real processes that acknowledged writes survive {@code kill -9} and that nodes stop
 * cleanly.
 */
@Timeout(240)
class RealClusterIT {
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
    long revision = status(first).revision();
    LocalNode leader = cluster.node(requireNonNull(status(first).leader()).proposer());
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
    assertThat(status(leader).revision()).isEqualTo(revision + 3);
  }

  @Test
  @Tag("nightly")
  void theMergedLogsShowAFailureAndNoEffectBeforeItsCause() throws Exception {
    cluster = create(3);
    LocalFiles files = new LocalFiles(cluster.directory());
    String file = files.cluster().toString();
    synod("cluster", "start", "--verbose", "--allow-chaos", "--dir", files.directory().toString());
    synod("chaos", "kill", "acceptor", "on", "n3", "for", "10m", "--cluster", file);
    for (int i = 0; i < 30; i++) {
      put(cluster.node("n1"), "k" + i, "v");
    }
    synod("chaos", "restart", "acceptor", "on", "n3", "--cluster", file);
    cluster.stop(TIMEOUT);

    assertThat(logs(files))
        .containsSubsequence(
            "prepares ballot",
            "leads at ballot",
            "n3 acceptor is stopped",
            "PUT k29 is chosen",
            "by n1, n2",
            "n3 acceptor is up")
        .doesNotContain("n3 acceptor is restarted", "check-puts", " accepts PUT");
    for (int i = 0; i < 30; i++) {
      String path = logs(files, "--key", "k" + i);
      for (String vote : List.of("n1 accepts", "n2 accepts")) {
        assertThat(
                Stream.of("receives", "proposes", vote, "is chosen", "applies").map(path::indexOf))
            .as(path)
            .doesNotContain(-1)
            .isSorted();
      }
    }
  }

  private static String logs(LocalFiles files, String... options) {
    StringJoiner lines = new StringJoiner("\n");
    CommandLine.populateCommand(new MergedLogs(), options)
        .print(files::logs, lines::add, remark -> {});
    return lines.toString();
  }

  @Test
  @Tag("nightly")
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
  void listedNodesJoinAndRemovedNodesExit() throws Exception {
    cluster = create(5);
    Path file = new LocalFiles(cluster.directory()).cluster();
    String five = Files.readString(file);
    Files.writeString(
        file, five.replaceAll("(?m)^.*name = n[45],.*\n", "").replace(", n4, n5", ""));
    synod("cluster", "start", "--dir", cluster.directory().toString());
    put(cluster.node("n1"), "k", "kept");

    Files.writeString(file, five);
    cluster.start(TIMEOUT, System.out::println);
    assertThat(synod("member", "list", "--cluster", file.toString()))
        .contains("5 of 5 acceptors vote");
    assertThat(get(cluster.node("n5"), "k")).isEqualTo("kept");

    synod("member", "remove", "n4", "n5", "--cluster", file.toString());
    eventually(() -> assertThat(cluster.nodes()).filteredOn(LocalNode::isAlive).hasSize(3));
    assertThat(synod("member", "list", "--cluster", file.toString()))
        .contains("3 of 3 acceptors vote");
  }

  @Test
  @Tag("nightly")
  void aRestoredClusterIsRestartedAndSurvivesTheLossOfAVoter() throws Exception {
    String dir = "--dir=" + directory.resolve("c");
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    synod("cluster", "restore", backup.toString(), dir, "--nodes=3", "--free-ports");
    cluster = LocalCluster.open(directory.resolve("c"), NodeLauncher.BESIDE_OTHERS);
    cluster.start(TIMEOUT, System.out::println);
    put(cluster.node("n1"), "k", "kept");

    synod("cluster", "rolling-restart", dir);
    assertThat(
            synod(
                "member",
                "list",
                "--cluster",
                new LocalFiles(cluster.directory()).cluster().toString()))
        .containsPattern("n3 .* voter +yes +ready");

    cluster.node("n1").kill();
    assertThat(get(cluster.node("n2"), "k")).isEqualTo("kept");
    put(cluster.node("n2"), "k", "changed");
  }

  private static String synod(String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    int code =
        Main.commandLine(new Streams(InputStream.nullInputStream(), out, Streams.Format.RAW))
            .setErr(new PrintWriter(err))
            .execute(arguments);
    assertThat(code).as(err.toString()).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aNodeSurvivesGarbageInputAndExitsWithZeroWhenStopped() throws Exception {
    cluster = create(1);
    LocalFiles files = new LocalFiles(cluster.directory());
    LocalNode node = cluster.node("n1");
    Process process =
        NodeLauncher.BESIDE_OTHERS.start(
            "n1",
            files.nodeArguments(),
            files.workingDirectory(),
            directory.resolve("log"),
            Map.of());
    try {
      eventually(() -> put(node, "k", "v"));
      Random random = new Random(1);
      for (int i = 0; i < 20; i++) {
        sendGarbage("", random, node.config().peerPort());
        sendGarbage("", random, node.config().clientPort());
        sendGarbage("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", random, node.config().clientPort());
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

  private StatusJson status(LocalNode node) {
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
        CancellableWaits.pause(Duration.ofMillis(20));
      }
    }
  }

  @Test
  void aNodeWhoseStartWasNotRecordedExits() throws Exception {
    cluster = create(1);
    LocalFiles files = new LocalFiles(cluster.directory());
    Path log = directory.resolve("log");
    Process process =
        NodeLauncher.BESIDE_OTHERS.start(
            "n1",
            files.nodeArguments(),
            files.workingDirectory(),
            log,
            Map.of(PidFile.VARIABLE, files.pid("n1").toString()));
    try {
      process.getOutputStream().close();

      assertThat(process.onExit()).succeedsWithin(LocalCluster.START_TIMEOUT);
      assertThat(log).content().contains("the start was interrupted");
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @Tag("nightly")
  void aNodeStopsWithoutASignalOnRequestOrWhenItsPidFileIsGone() throws Exception {
    cluster = create(2);
    cluster.start(cluster.startTimeout(), progress -> {});
    LocalFiles files = new LocalFiles(cluster.directory());
    List<ProcessHandle> processes =
        cluster.nodes().stream()
            .map(node -> ProcessHandle.of(node.pid().orElseThrow()).orElseThrow())
            .toList();
    try {
      Files.createFile(PidFile.stopRequest(files.pid("n1")));
      Files.delete(files.pid("n2"));

      processes.forEach(
          process -> assertThat(process.onExit()).succeedsWithin(LocalCluster.START_TIMEOUT));
      assertThat(files.log("n1")).content().contains("because a command has requested it");
      assertThat(files.log("n2")).content().contains("n2.pid is gone");
    } finally {
      processes.forEach(ProcessHandle::destroyForcibly);
    }
  }
}
