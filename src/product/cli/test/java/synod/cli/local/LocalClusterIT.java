package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.node.config.Ports;

/**
 * Tests starting, finding, signalling and stopping node processes, and checks that other processes
 * are not affected.
 */
class LocalClusterIT {
  private static final NodeLauncher FAKE = new NodeLauncher(FakeNode.class.getName(), List.of());
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private LocalCluster cluster;
  private final List<String> said = new ArrayList<>();

  @BeforeEach
  void create() {
    cluster = LocalCluster.create(directory.resolve("c"), Ports.free(2), "", FAKE);
  }

  @AfterEach
  void end() {
    cluster.nodes().forEach(LocalNode::kill);
  }

  @Test
  void aClusterServesAfterStartAndHasNoProcessesAfterStop() {
    cluster.start(TIMEOUT, said::add);

    assertThat(cluster.nodes())
        .extracting(LocalNode::state)
        .containsOnly(LocalNode.ProcessState.RUNNING);
    assertThat(said.get(0)).isEqualTo("starting n1, n2 in " + cluster.directory());
    assertThat(said).anySatisfy(line -> assertThat(line).contains("n1 (doesn't answer yet)"));
    List<ProcessHandle> processes = handles();
    assertThat(cluster.stop(TIMEOUT)).isEmpty();
    assertThat(processes)
        .allSatisfy(process -> assertThat(process.onExit()).succeedsWithin(TIMEOUT));
    assertThat(cluster.nodes())
        .extracting(LocalNode::state)
        .containsOnly(LocalNode.ProcessState.STOPPED);
  }

  @Test
  void aNewClusterKeepsTheSettingsThatAreInItsDirectory() throws IOException {
    LocalFiles files = new LocalFiles(directory);
    Files.writeString(files.settings(), "synod.chaos.http = off");

    LocalCluster.create(directory, Ports.free(1), "", FAKE);

    assertThat(files.load().getBoolean("synod.chaos.http")).isFalse();
  }

  @Test
  void theStatusSaysWhatRunningNodesWaitFor() throws IOException {
    cluster.start(TIMEOUT, said::add);
    cluster.node("n1").kill();
    Files.createFile(cluster.node("n1").dataDirectory().resolveSibling("n1.forming"));
    cluster.node("n1").start();
    CancellableWaits.require(
        TIMEOUT,
        () -> "n1 listens",
        () -> cluster.node("n1").whyNotReady().equals(Optional.of("waiting for n3")));

    assertThat(ClusterStatus.table(cluster))
        .containsPattern("n1 +running .* not ready")
        .endsWith("n1: waiting for n3");
  }

  @Test
  void anotherRunFindsTheProcessesAgain() {
    cluster.start(TIMEOUT, said::add);

    LocalCluster again = LocalCluster.open(cluster.directory(), FAKE);

    assertThat(again.nodes()).extracting(LocalNode::pid).isEqualTo(pids());
    assertThat(again.node("n1").start()).isFalse();
    again.node("n1").kill();
    assertThat(cluster.node("n1").state()).isEqualTo(LocalNode.ProcessState.DEAD);
    assertThat(cluster.node("n2").state()).isEqualTo(LocalNode.ProcessState.RUNNING);
  }

  @Test
  void aKilledNodeIsStartedAgainByTheNextStart() {
    cluster.start(TIMEOUT, said::add);
    long first = cluster.node("n1").pid().orElseThrow();
    cluster.node("n1").kill();

    cluster.start(TIMEOUT, said::add);

    assertThat(cluster.node("n1").pid().orElseThrow()).isNotEqualTo(first);
    assertThat(said).contains("starting n1 in " + cluster.directory());
  }

  @Test
  void aPausedNodeAnswersNothingUntilItIsResumed() {
    cluster.start(TIMEOUT, said::add);
    LocalNode node = cluster.node("n2");

    node.pause();
    assertThat(node.state()).isEqualTo(LocalNode.ProcessState.PAUSED);
    assertThat(node.status()).isEmpty();

    node.resume();
    assertThat(node.state()).isEqualTo(LocalNode.ProcessState.RUNNING);
    assertThat(node.status()).isPresent();
  }

  @Test
  void aPausedNodeCanBeStopped() {
    cluster.start(TIMEOUT, said::add);
    cluster.node("n2").pause();

    assertThat(cluster.stop(TIMEOUT)).isEmpty();
    assertThat(cluster.node("n2").isAlive()).isFalse();
  }

  @Test
  void stopEndsTheRestWhenSomeAreDead() {
    cluster.start(TIMEOUT, said::add);
    cluster.node("n1").kill();

    assertThat(cluster.stop(TIMEOUT)).isEmpty();
    assertThat(cluster.nodes())
        .extracting(LocalNode::state)
        .containsOnly(LocalNode.ProcessState.STOPPED);
  }

  @Test
  void aNodeThatDoesNotEndWhenAskedIsKilledAndNamed() throws IOException {
    misbehave("n2.stubborn");
    cluster.start(TIMEOUT, said::add);

    assertThat(cluster.stop(Duration.ofMillis(300))).contains("n2");
    assertThat(cluster.node("n2").isAlive()).isFalse();
  }

  @Test
  void aNodeThatDiesIsReportedWithItsLogTailAndTheRestKeepRunning() throws IOException {
    misbehave("n2.dies");
    Files.createDirectories(cluster.node("n2").log().getParent());
    Files.writeString(cluster.node("n2").log(), "an earlier run\n");

    assertThatThrownBy(() -> cluster.start(TIMEOUT, said::add))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("n2 exited unexpectedly")
        .hasMessageContaining("cannot go on")
        .hasMessageNotContaining("an earlier run");
    assertThat(cluster.nodes()).extracting(LocalNode::isAlive).containsExactly(true, false);
  }

  @Test
  void aTakenPortKeepsOnlyItsOwnNodeFromStarting() throws IOException {
    cluster = LocalCluster.create(directory.resolve("three"), Ports.free(3), "", FAKE);
    int port = cluster.node("n2").config().clientPort();

    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> cluster.start(TIMEOUT, said::add))
          .hasMessageContaining("n2 cannot listen on 127.0.0.1:" + port);
    }

    assertThat(cluster.nodes()).extracting(LocalNode::isAlive).containsExactly(true, false, true);
  }

  @Test
  void startGivesUpOnNodesThatNeverServe() throws IOException {
    misbehave("n1.idle");
    // The deadline below is for serving, and must not depend on how fast a JVM starts.
    cluster.nodes().forEach(LocalNode::start);
    CancellableWaits.require(
        TIMEOUT,
        () -> "n1 answers",
        () -> cluster.node("n1").whyNotReady().equals(Optional.of("no leader is known")));

    assertThatThrownBy(() -> cluster.start(Duration.ofSeconds(5), said::add))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("gave up after 5 s waiting for n1 (no leader is known)");
    assertThat(cluster.nodes()).allMatch(LocalNode::isAlive);
  }

  @Test
  void aSlowFirstReadIsReportedAsOrdinaryWaiting() throws IOException {
    misbehave("n1.cold");
    Path cold = new LocalFiles(cluster.directory()).data().resolve("n1.cold");

    cluster.start(
        TIMEOUT,
        line -> {
          said.add(line);
          if (line.contains("serve")) {
            cold.toFile().delete();
          }
        });

    assertThat(said)
        .contains("waiting for n1 (doesn't serve requests yet)")
        .noneMatch(line -> line.contains("linearizable"));
  }

  @Test
  void aSlowNodeDoesNotDelayTheFirstRequestToTheNext() throws IOException {
    cluster = LocalCluster.create(directory.resolve("three"), Ports.free(3), "", FAKE);
    misbehave("n2.last");

    cluster.start(TIMEOUT, said::add);

    assertThat(cluster.nodes()).allMatch(node -> node.whyNotServing().isEmpty());
  }

  @Test
  void nodesThatShareACoreHaveLongerToStart() {
    LocalCluster one = LocalCluster.create(directory.resolve("one"), Ports.free(1), "", FAKE);
    LocalCluster seven = LocalCluster.create(directory.resolve("seven"), Ports.free(7), "", FAKE);
    int cores = Math.min(7, Runtime.getRuntime().availableProcessors());

    assertThat(one.startTimeout()).isEqualTo(Duration.ofMinutes(1));
    assertThat(seven.startTimeout()).isEqualTo(Duration.ofMinutes(7).dividedBy(cores));
  }

  @Test
  void aStartThatFailsOnAFullDiskNamesTheDisk() throws IOException {
    misbehave("n1.idle");
    misbehave("n1.full");

    assertThatThrownBy(() -> cluster.start(Duration.ofSeconds(5), said::add))
        .hasMessageContaining("waiting for n1 (its disk has less than");
  }

  @Test
  void aProcessThatReusesThePidIsNeverSignalled() throws IOException {
    Process stranger = new ProcessBuilder("sleep", "600").start();
    try {
      StartedProcess older = new StartedProcess(stranger.pid(), "1@another-boot");
      older.write(new LocalFiles(cluster.directory()).pid("n1"));

      assertThat(cluster.node("n1").state()).isEqualTo(LocalNode.ProcessState.DEAD);
      cluster.node("n1").kill();
      cluster.stop(TIMEOUT);

      assertThat(stranger.isAlive()).isTrue();
    } finally {
      stranger.destroyForcibly();
    }
  }

  @Test
  void nodesOfAnotherMachineAreNeitherStartedNorForgotten() throws IOException {
    LocalFiles files = new LocalFiles(cluster.directory());
    cluster.start(TIMEOUT, said::add);
    cluster.node("n1").kill();
    assertThat(files.host("n1")).hasContent(StartedProcess.machine());
    Files.writeString(files.host("n1"), "lab7\n");
    assertThat(cluster.node("n1").state())
        .as("the same boot under another name")
        .isEqualTo(LocalNode.ProcessState.DEAD);
    new StartedProcess(4711, "1@another-boot").write(files.pid("n1"));

    assertThat(cluster.node("n1").state()).isEqualTo(LocalNode.ProcessState.ELSEWHERE);
    assertThatThrownBy(() -> cluster.lock().exclusively(() -> cluster.stop(TIMEOUT)))
        .hasMessageContaining("was started on the machine lab7");
    assertThat(files.pid("n1")).exists();

    // A machine that has only been renamed still finds its processes.
    Files.move(files.host("n1"), files.host("n2"), StandardCopyOption.REPLACE_EXISTING);
    cluster.lock().exclusively(() -> cluster.stop(TIMEOUT));
    assertThat(cluster.nodes()).noneMatch(LocalNode::isAlive);
  }

  @Test
  void anUnknownNodeNameListsTheKnownNodes() {
    assertThatThrownBy(() -> cluster.node("n9"))
        .isInstanceOf(CommandFailedException.class)
        .hasMessage("no node is named n9: the nodes are n1, n2");
  }

  @Test
  void aDirectoryHoldsOneCluster() {
    assertThatThrownBy(() -> LocalCluster.create(cluster.directory(), Ports.free(1), "", FAKE))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("there is already a cluster in " + cluster.directory());
    assertThatThrownBy(() -> LocalCluster.open(directory.resolve("other"), FAKE))
        .isInstanceOf(CommandFailedException.class)
        .hasMessageContaining("there is no cluster in " + directory.resolve("other"));
  }

  @Test
  void twoCommandsDoNotWorkInOneDirectoryAtOnce() {
    cluster
        .lock()
        .exclusively(
            () ->
                assertThatThrownBy(() -> cluster.lock().exclusively(() -> said.add("both")))
                    .isInstanceOf(CommandFailedException.class)
                    .hasMessageContaining("another command is starting or stopping nodes"));

    cluster.lock().exclusively(() -> said.add("later"));
    assertThat(said).containsExactly("later");
  }

  private void misbehave(String file) throws IOException {
    Files.createFile(new LocalFiles(cluster.directory()).data().resolve(file));
  }

  private List<ProcessHandle> handles() {
    return cluster.nodes().stream()
        .map(node -> ProcessHandle.of(node.pid().orElseThrow()).orElseThrow())
        .toList();
  }

  private List<OptionalLong> pids() {
    return cluster.nodes().stream().map(LocalNode::pid).toList();
  }
}
