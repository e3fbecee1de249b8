package synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Streams;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.cli.node.EtcdCommand;
import synod.node.Synod;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.node.health.AkkaStatus;
import synod.node.health.NodeMonitor;
import synod.platform.concurrent.Causes;
import synod.server.ClientEndpoint;
import synod.storage.file.DurableFiles;

/**
 * {@code synod rehearse}: runs a two-node cluster in this process and makes a few calls, so that
 * the JVM can record the loaded classes in an AOT cache (see {@code scripts/archive}). The command
 * deletes its files afterwards.
 */
@Command(
    name = "rehearse",
    hidden = true,
    description = "Run a cluster of two nodes briefly, to create the AOT cache.")
final class CdsTrainingCommand implements Runnable {
  /** Two nodes are started, so that the classes for inter-node messages are also loaded. */
  private static final int NODES = 2;

  /**
   * Short commands that are run so that their classes are included in the AOT cache. Those that ask
   * the HTTP API also load the classes with which Jackson reads records.
   */
  private static final List<String> COMMANDS =
      List.of(
          "put rehearsal 1",
          "get rehearsal",
          "list rehearsal",
          "status",
          "health",
          "member list",
          "usage",
          "console");

  private static final String CONSOLE_LINES = "put rehearsal 2\nget rehearsal\n";

  private static final String SETTINGS =
      """
      synod.limits.low-space-bytes = 0
      synod.timing.drain-time = 1 ms
      akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
      """;

  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  @Override
  public void run() {
    try {
      Path directory = Files.createTempDirectory("synod-rehearse-");
      try {
        EtcdCommand.rehearse(List.of("--data-dir", directory.resolve("etcd").toString()));
        rehearse(LocalCluster.create(directory, Ports.free(NODES), SETTINGS, NodeLauncher.REAL));
      } finally {
        DurableFiles.deleteTree(directory);
      }
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create or delete a temporary directory: " + Causes.message(e), e);
    }
  }

  private static void rehearse(LocalCluster cluster) {
    LocalFiles files = new LocalFiles(cluster.directory());
    Config config = files.load();
    List<Synod> running = cluster.nodes().stream().map(node -> start(config, node)).toList();
    try {
      awaitServing(cluster.nodes(), START_TIMEOUT);

      for (String command : COMMANDS) {
        Streams streams =
            new Streams(
                new ByteArrayInputStream(CONSOLE_LINES.getBytes(UTF_8)),
                OutputStream.nullOutputStream(),
                Streams.Format.RAW);
        Main.commandLine(streams).execute((command + " --cluster " + files.cluster()).split(" "));
      }
      GrpcRehearsal.run(cluster.nodes().get(0).config().clientPort(), START_TIMEOUT);
      // The classes of the routes through Akka are loaded only after the nodes have joined.
      NodeMonitor monitor = running.get(0).api().monitor();
      running
          .get(0)
          .api()
          .monitor()
          .waiters()
          .until(
              () -> monitor.routes().values().stream().allMatch(AkkaStatus.Route::usesAkka),
              START_TIMEOUT)
          .join();
    } finally {
      running.forEach(Synod::stop);
      running.forEach(Synod::awaitEnd);
    }
  }

  /**
   * Waits until all nodes serve reads and writes.
   *
   * @throws CommandFailedException if the timeout elapses; the message explains why a node is
   *     unavailable
   */
  static void awaitServing(List<LocalNode> nodes, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (LocalNode node : nodes) {
      Duration left = Duration.ofNanos(deadline - System.nanoTime());
      Optional<String> reason =
          CancellableWaits.repeat(left, POLL, node::whyNotServing, Optional::isEmpty);
      if (reason.isPresent()) {
        throw new CommandFailedException(
            "cannot create the AOT cache, because a trial run failed: %s did not serve within %d s (%s)"
                .formatted(node.name(), timeout.toSeconds(), reason.get()));
      }
      // Request the status, so that the classes for status reporting are loaded.
      node.status();
    }
  }

  private static Synod start(Config config, LocalNode local) {
    NodeConfig node = ConfigReader.read(config, local.name());
    return Synod.start(
        node, ConfigReader.akkaConfig(config, node), () -> List.of(new ClientEndpoint()));
  }
}
