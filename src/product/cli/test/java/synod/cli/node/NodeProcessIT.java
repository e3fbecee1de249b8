package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.NodeLauncher;
import synod.cli.logs.LogRotation;
import synod.membership.MembershipEffect;
import synod.membership.NodeRecord;
import synod.node.Endpoint;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.FreePorts;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.testsupport.ChildProcesses;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NodeProcessIT {
  private final List<Synod> started = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    started.forEach(Synod::close);
  }

  @Test
  void aStopDuringTheRestartForARepairStopsTheNewNode(@TempDir Path directory) throws Exception {
    Config settings = cluster(directory, 3);
    try (Synod n1 = Synod.start("n1", settings, List::of);
        Synod n2 = Synod.start("n2", settings, List::of)) {
      try (Synod n3 = Synod.start("n3", settings, List::of)) {
        assertThat(List.of(n1, n2, n3)).allMatch(Synod::awaitReady);
      }
      NodeConfig config = ConfigReader.read(settings, "n3");
      Config akka = ConfigReader.akkaConfig(settings, config);
      NodeProcess process = new NodeProcess(config);

      AtomicInteger starts = new AtomicInteger();
      // Each start of the node asks for its endpoints, after the previous node has ended.
      Supplier<List<Endpoint>> endpoints =
          () -> {
            if (starts.incrementAndGet() == 2) {
              process.requestStop();
            }
            return List.of();
          };

      process.serve(
          () -> {
            started.add(Synod.start(config, akka, endpoints));
            return started.get(0);
          },
          () ->
              TestFacts.stopReasons(started.get(0).api())
                  .discard(new MembershipEffect.Discard(NodeRecord.empty("new"), "a test")));

      assertThat(starts).hasValue(2);
      assertThat(started.get(0).hasEnded()).isTrue();
    }
  }

  @Test
  void aViolatedInvariantEndsTheProcessWithItsNameAndLeavesNoMarker(@TempDir Path directory)
      throws Exception {
    Config settings = cluster(directory, 1);
    NodeProcess process = new NodeProcess(ConfigReader.read(settings, "n1"));
    started.add(Synod.start("n1", settings, List::of));

    process.serve(() -> started.get(0), () -> TestFacts.chooseTwoValues(started.get(0).api()));

    assertThatThrownBy(process::checkStopWasRequested)
        .hasMessage(
            "n1 stopped, because an invariant was violated: two values chosen at slot 1000");
    try (Synod again = Synod.start("n1", settings, List::of)) {
      assertThat(again.awaitReady()).isTrue();
    }
  }

  @Test
  void aNodeStopsWhileItsReadyLineCannotBePrinted(@TempDir Path directory) throws Exception {
    Config settings = cluster(directory, 1);
    NodeProcess process = new NodeProcess(ConfigReader.read(settings, "n1"));
    started.add(Synod.start("n1", settings, List::of));
    CompletableFuture<Void> printed = new CompletableFuture<>();

    process.serve(
        () -> started.get(0),
        () -> {
          process.requestStop();
          printed.join();
        });

    printed.complete(null);
    assertThat(started.get(0).hasEnded()).isTrue();
  }

  @Test
  @Tag("nightly")
  void aNodeWhoseLogFileHangsSaysSoServesAndStops(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    assertThat(new ProcessBuilder("mkfifo", log.toString()).start().waitFor()).isZero();
    ProcessBuilder node = singleNode(directory, log.toString());
    Path output = directory.resolve("output");
    try (ChildProcesses processes = new ChildProcesses()) {
      processes.start("n1", node, output);

      for (String line : List.of(log + " hangs", "n1 serves at")) {
        TestCluster.await(() -> ChildProcesses.read(output).contains(line), line);
      }
      assertThat(processes.stop("n1", Duration.ofSeconds(30))).isTrue();
      assertThat(processes.get("n1").exitValue()).isZero();
    }
  }

  @Test
  void aLogFileIsRotatedAndHasTheSameLinesAsTheOutput(@TempDir Path directory) throws Exception {
    Path log = Files.write(directory.resolve("n1.log"), new byte[(int) LogRotation.PART_BYTES]);
    Path output = directory.resolve("output");
    try (ChildProcesses processes = new ChildProcesses()) {
      processes.start("n1", singleNode(directory, "System.out", "--log-file=" + log), output);

      for (Path file : List.of(output, log)) {
        TestCluster.await(
            () -> ChildProcesses.read(file).contains("n1 is starting"),
            "the first line in " + file);
      }
      assertThat(directory.resolve("n1.log.part-1")).hasSize(LogRotation.PART_BYTES);
      assertThat(Files.size(log)).isLessThan(LogRotation.PART_BYTES);
    }
  }

  @Test
  void aLogFileThatCannotBeWrittenIsRefused(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("missing/n1.log");
    Path output = directory.resolve("output");
    try (ChildProcesses processes = new ChildProcesses()) {
      processes.start("n1", singleNode(directory, "System.out", "--log-file=" + log), output);

      assertThat(processes.get("n1").waitFor()).isEqualTo(2);
      assertThat(ChildProcesses.read(output)).contains("--log-file: " + log);
    }
  }

  private static ProcessBuilder singleNode(Path directory, String logTarget, String... options)
      throws IOException {
    LocalCluster.create(directory, Ports.free(1), "", NodeLauncher.REAL);
    LocalFiles files = new LocalFiles(directory);
    List<String> command =
        new ArrayList<>(
            ChildProcesses.java(
                "-Dsynod.log.target=" + logTarget,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "node",
                "n1",
                "--cluster=" + files.cluster(),
                "--data=" + files.data()));
    Collections.addAll(command, options);
    return new ProcessBuilder(command);
  }

  @Test
  void aStopDuringTheStartIsNoFailure(@TempDir Path directory) throws Exception {
    Path flags = directory.resolve("flags.yaml");
    assertThat(new ProcessBuilder("mkfifo", flags.toString()).start().waitFor()).isZero();
    try (ChildProcesses processes = new ChildProcesses()) {
      processes.start(
          "n1", etcdWithoutTmp(directory, "--config-file=" + flags), directory.resolve("output"));
      // The pipe opens when the node begins to read it, and then blocks the start.
      try (OutputStream pipe = Files.newOutputStream(flags)) {
        pipe.write('#');

        assertThat(processes.stop("n1", Duration.ofSeconds(30))).isTrue();
        assertThat(processes.get("n1").exitValue()).isZero();
      }
    }
  }

  @Test
  void autoTlsNeedsNoTemporaryDirectory(@TempDir Path directory) throws Exception {
    List<Integer> ports = FreePorts.find(2);
    Path output = directory.resolve("output");
    try (ChildProcesses processes = new ChildProcesses()) {
      processes.start(
          "n1",
          etcdWithoutTmp(
              directory,
              "--auto-tls",
              "--data-dir=" + directory.resolve("data"),
              "--listen-client-urls=https://127.0.0.1:" + ports.get(0),
              "--advertise-client-urls=https://127.0.0.1:" + ports.get(0),
              "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
              "--initial-advertise-peer-urls=http://127.0.0.1:" + ports.get(1)),
          output);

      TestCluster.await(
          () -> !processes.isAlive("n1") || ChildProcesses.read(output).contains("serves clients"),
          "the start ends");
      assertThat(output).content().contains("serves clients");
    }
  }

  private static ProcessBuilder etcdWithoutTmp(Path directory, String... flags) {
    List<String> command =
        new ArrayList<>(
            ChildProcesses.java(
                "-Djava.io.tmpdir=" + directory.resolve("missing"),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "etcd"));
    command.addAll(List.of(flags));
    return new ProcessBuilder(command);
  }

  private static Config cluster(Path directory, int size) throws IOException {
    LocalCluster cluster =
        LocalCluster.create(
            directory.resolve("cluster"),
            Collections.nCopies(size, "127.0.0.1"),
            Ports.free(size),
            "",
            NodeLauncher.REAL);
    LocalFiles files = new LocalFiles(cluster.directory());
    return ConfigFactory.parseMap(
            Map.of(
                "synod.data-directory",
                files.data().toString(),
                "synod.limits.low-space-bytes",
                0,
                "synod.timing.drain-time",
                "1 ms"))
        .withFallback(new ConfigFiles(files.settings(), files.cluster(), Map.of()).load());
  }
}
