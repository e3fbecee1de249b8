package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import synod.cli.io.Failures;
import synod.cli.local.FakeNode;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.cli.local.OwnNodes;
import synod.node.config.ConfigFiles;
import synod.node.config.Ports;
import synod.storage.file.DirectoryLock;

/** Tests the output and exit codes of {@code synod cluster}. */
class ClusterCommandIT {
  private static final NodeLauncher FAKE = new NodeLauncher(FakeNode.class.getName(), List.of());

  @TempDir private Path directory;
  private StringWriter out;
  private StringWriter err;
  private Optional<OwnNodes> byHand = Optional.empty();

  @AfterEach
  void end() {
    if (LocalCluster.exists(cluster())) {
      LocalCluster.open(cluster(), FAKE).nodes().forEach(LocalNode::kill);
    }
  }

  @Test
  void startReportsProgressAndPrintsTheNodeUrls() {
    assertThat(run("start", "--nodes", "2", "--free-ports")).isZero();

    assertThat(err.toString())
        .contains("synod: starting n1, n2 in " + cluster())
        .contains("synod: waiting for n1")
        .contains("synod: serving after ");
    assertThat(out.toString().lines())
        .satisfiesExactly(
            line -> assertThat(line).matches("n1  http://127.0.0.1:\\d+"),
            line -> assertThat(line).matches("n2  http://127.0.0.1:\\d+"));
  }

  @Test
  void aSecondStartFindsEverythingRunning() {
    run("start", "--nodes", "1", "--free-ports");

    assertThat(run("start")).isZero();
    assertThat(err.toString())
        .contains("all 1 nodes are running already")
        .doesNotContain("starting");
  }

  @Test
  void aStartFailsIfPutsAreRefusedAndLeavesTheNodesRunning() throws IOException {
    Files.createFile(Files.createDirectories(cluster().resolve("data")).resolve("n1.full"));

    assertThat(run("start", "--nodes", "1", "--free-ports")).isEqualTo(1);
    assertThat(err.toString()).contains("puts fail: no room").doesNotContain("serving after");
    assertThat(states()).containsExactly(LocalNode.ProcessState.RUNNING);
  }

  @Test
  void aClusterOfAnEarlierVersionIsRefusedBeforeAnyNodeStarts() throws IOException {
    run("start", "--nodes", "1", "--free-ports");
    Path data = Files.createDirectories(cluster().resolve("data/n1"));
    Files.writeString(data.resolve("identity"), "synod-format=7\n");

    assertThat(run("start")).isEqualTo(1);
    assertThat(err.toString()).contains("has format 7", "To begin again", "cluster stop");

    run("stop");
    assertThat(run("start")).isEqualTo(1);
    assertThat(err.toString())
        .contains("rename or delete " + cluster())
        .doesNotContain("cluster stop", "starting");
  }

  @Test
  void anotherSizeNeedsAnotherDirectory() {
    run("start", "--nodes", "1", "--free-ports");

    assertThat(run("start", "--nodes", "3")).isEqualTo(1);
    assertThat(err.toString()).contains("has 1 nodes, not 3").contains("--dir");
  }

  @Test
  void anInvalidSizeIsAUsageError() {
    assertThat(run("start", "--nodes", "0")).isEqualTo(2);
    assertThat(err.toString()).contains("--nodes must lie between 1 and 15, not 0");
    assertThat(LocalCluster.exists(cluster())).isFalse();
  }

  @Test
  void statusShowsProcessesAndNodeStatuses() throws IOException {
    run("start", "--nodes", "2", "--free-ports");
    run("kill", "n2");

    assertThat(run("status")).isZero();
    List<String> table = out.toString().lines().toList();
    assertThat(table.get(0)).startsWith("NODE  PROCESS");
    assertThat(table.get(1))
        .matches("n1 +running +\\d+ +http://127.0.0.1:\\d+ +acceptor down +n2 at 3.n2 +8 +7 +17");
    assertThat(table.get(2)).matches("n2 +dead +- +http://127.0.0.1:\\d+ +unreachable( +-)+");

    assertThat(run("status", "--json")).isZero();
    JsonNode json = new ObjectMapper().readTree(out.toString());
    assertThat(json.at("/directory").asText()).isEqualTo(cluster().toString());
    assertThat(json.at("/nodes/0/name").asText()).isEqualTo("n1");
    assertThat(json.at("/nodes/0/state").asText()).isEqualTo("running");
    assertThat(json.at("/nodes/0/pid").asLong()).isPositive();
    assertThat(json.at("/nodes/0/status/revision").asLong()).isEqualTo(17);
    assertThat(json.at("/nodes/1/state").asText()).isEqualTo("dead");
    assertThat(json.at("/nodes/1/pid").isNull()).isTrue();
    assertThat(json.at("/nodes/1/status").isNull()).isTrue();
  }

  @Test
  void statusSaysHowToStartAStoppedCluster() {
    LocalCluster.create(cluster(), Ports.free(1), "", FAKE);

    assertThat(run("status")).isZero();
    assertThat(err.toString()).contains("\"synod cluster start --dir ");
  }

  @Test
  void startAndStatusRecognizeNodesThatWereStartedByHand() throws IOException {
    List<Ports> ports = Ports.free(1);
    LocalFiles files = new LocalFiles(directory.resolve("terminals"));
    LocalCluster.create(files.directory(), ports, "", FAKE);
    Path data = Files.createDirectory(files.data().resolve("n1"));
    Map<String, String> settings = Map.of("synod.data-directory", files.data().toString());
    byHand = OwnNodes.startedByHand(new ConfigFiles(null, files.cluster(), settings));
    String running = "started by hand are running (n1)";

    DirectoryLock lock = DirectoryLock.acquire(data);
    try (lock;
        ServerSocket listener = new ServerSocket()) {
      listener.bind(new InetSocketAddress("127.0.0.1", ports.get(0).client()));
      assertThat(run("start")).isOne();
      assertThat(err.toString()).contains(running);
      assertThat(LocalCluster.exists(cluster())).isFalse();

      LocalCluster.create(cluster(), ports, "", FAKE);
      assertThat(run("start")).isOne();
      assertThat(err.toString()).contains(running, "kill " + ProcessHandle.current().pid());

      assertThat(run("status")).isZero();
      assertThat(out.toString()).doesNotContain("stopped");
      assertThat(err.toString()).contains(running, "\"synod status\"");
    }
  }

  @Test
  void aRollingRestartRestartsTheLeaderLast() {
    run("start", "--nodes", "3", "--free-ports");
    List<Long> before = pids();

    assertThat(run("rolling-restart")).isZero();

    assertThat(err.toString().lines().filter(line -> line.contains("restarted")))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("synod: restarted n1: ended after "),
            line -> assertThat(line).startsWith("synod: restarted n3"),
            line -> assertThat(line).startsWith("synod: restarted n2"));
    assertThat(pids()).doesNotContainAnyElementsOf(before);
  }

  @Test
  void aRollingRestartStopsNoNodeWhileAnotherIsDown() {
    run("start", "--nodes", "2", "--free-ports");
    run("kill", "n2");
    List<Long> before = pids();

    assertThat(run("rolling-restart")).isEqualTo(1);
    assertThat(err.toString()).contains("n2 is dead: all nodes must be running");
    assertThat(pids()).isEqualTo(before);
  }

  private List<Long> pids() {
    return LocalCluster.open(cluster(), FAKE).nodes().stream()
        .flatMapToLong(node -> node.pid().stream())
        .boxed()
        .toList();
  }

  @Test
  void aNodeIsKilledPausedResumedAndRestarted() {
    run("start", "--nodes", "2", "--free-ports");

    assertThat(run("pause", "n1")).isZero();
    assertThat(run("pause", "n1")).isEqualTo(1);
    assertThat(err.toString()).contains("n1 is paused");
    assertThat(run("resume", "n1")).isZero();
    assertThat(run("resume", "n1")).isEqualTo(1);
    assertThat(err.toString()).contains("n1 is running");
    assertThat(run("kill", "n1", "n2")).isZero();
    assertThat(run("kill", "n1")).isEqualTo(1);
    assertThat(err.toString()).contains("n1 is dead");
    assertThat(run("restart", "n1")).isZero();
    assertThat(err.toString()).contains("restarted n1");
    assertThat(states())
        .containsExactly(LocalNode.ProcessState.RUNNING, LocalNode.ProcessState.DEAD);
    assertThat(run("restart", "n1")).isZero();
  }

  @Test
  void stopEndsAllNodesAndReportsIfNoneIsRunning() {
    run("start", "--nodes", "2", "--free-ports");

    assertThat(run("stop")).isZero();
    assertThat(err.toString()).contains("stopping n1, n2");
    assertThat(states()).containsOnly(LocalNode.ProcessState.STOPPED);
    assertThat(run("stop")).isZero();
    assertThat(err.toString()).contains("no node is running in " + cluster());
  }

  @Test
  void withoutAClusterEveryCommandSaysWhereItLooked() {
    for (List<String> command :
        List.of(
            List.of("stop"),
            List.of("status"),
            List.of("kill", "n1"),
            List.of("pause", "n1"),
            List.of("resume", "n1"),
            List.of("restart", "n1"))) {
      assertThat(run(command.toArray(String[]::new))).isEqualTo(1);
      assertThat(err.toString())
          .isEqualToIgnoringNewLines("synod: there is no cluster in " + cluster());
    }
  }

  @Test
  void anUnknownNodeNameListsTheNodesAndChangesNothing() {
    run("start", "--nodes", "1", "--free-ports");

    assertThat(run("kill", "n1", "n7")).isEqualTo(1);
    assertThat(err.toString()).contains("no node is named n7: the nodes are n1");
    assertThat(states()).containsExactly(LocalNode.ProcessState.RUNNING);
  }

  @Test
  void aMissingNodeOrCommandIsAUsageError() {
    assertThat(run("kill")).isEqualTo(2);
    assertThat(err.toString()).contains("NODE");
    assertThat(run()).isEqualTo(2);
    assertThat(err.toString()).contains("Missing required subcommand");
  }

  private Path cluster() {
    return directory.resolve("c");
  }

  private List<LocalNode.ProcessState> states() {
    return LocalCluster.open(cluster(), FAKE).nodes().stream().map(LocalNode::state).toList();
  }

  private int run(String... arguments) {
    out = new StringWriter();
    err = new StringWriter();
    String[] all =
        Stream.concat(Stream.of("--dir", cluster().toString()), Stream.of(arguments))
            .toArray(String[]::new);
    return new CommandLine(new ClusterCommand(FAKE, () -> byHand))
        .setExecutionExceptionHandler(new Failures())
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(all);
  }
}
