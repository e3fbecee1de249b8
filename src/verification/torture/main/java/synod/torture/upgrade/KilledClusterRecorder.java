package synod.torture.upgrade;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.platform.concurrent.Poll;
import synod.storage.file.DurableFiles;
import synod.teaching.workload.NodeStatuses;
import synod.torture.upgrade.MixedCluster.Node;

/**
 * The entry point of {@code scripts/dev/record-killed-cluster}. It kills five nodes under load, and
 * saves their data directories in a ZIP file for {@code KilledClusterIT}. The entry {@code
 * acknowledged} has a line with the revision, the key and the value of each acknowledged put.
 */
public final class KilledClusterRecorder {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final int WRITERS = 8;
  private static final int WRITES_PER_STAGE = 200;

  /**
   * The data names these ports, so a test's nodes try them. They lie below the range of {@code
   * FreePorts}, so that no other test's node answers there.
   */
  private static final int PEER_PORTS = 19_520;

  private static final int CLIENT_PORTS = 19_080;

  /** A node recreates the native library, and RocksDB's own log describes this machine. */
  private static final Pattern OMITTED = Pattern.compile("native(/.*)?|(.*/)?LOG(\\.old.*)?");

  private final MixedCluster cluster;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

  private KilledClusterRecorder(MixedCluster cluster) {
    this.cluster = cluster;
  }

  /** The arguments are the built tree whose nodes run, and the ZIP file, which must not exist. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    UpgradeCheck.logOnlyWarnings();
    Path directory = Files.createTempDirectory("synod-record-");
    MixedCluster cluster = new MixedCluster(NodeStart.NODE, directory);
    Runtime.getRuntime().addShutdownHook(new Thread(cluster::kill));
    KilledClusterRecorder recorder = new KilledClusterRecorder(cluster);
    try {
      recorder.start(new Build("recorded", Path.of(arguments[0])));
      recorder.fillAndKill();
    } finally {
      cluster.kill();
    }
    recorder.save(Path.of(arguments[1]));
    DurableFiles.deleteTree(directory);
  }

  private void start(Build build) throws IOException {
    for (int i = 1; i <= MixedCluster.MEMBERS; i++) {
      cluster.add(PEER_PORTS + i, CLIENT_PORTS + i);
    }
    for (Node node : cluster.nodes()) {
      cluster.start(node, build);
    }
    Http http = new Http(REQUEST_TIMEOUT);
    await("the cluster", () -> isLed(NodeStatuses.read(cluster.nodes(), http)));
  }

  private static boolean isLed(NodeStatuses statuses) {
    return statuses.isWhole(MixedCluster.MEMBERS) && statuses.leader().isPresent();
  }

  private void fillAndKill() throws IOException, InterruptedException {
    List<Node> nodes = cluster.nodes();
    new Users().enable(nodes.getFirst());
    try (SynodClient client =
            SynodClient.connect(Users.settings(Users.APP, nodes, REQUEST_TIMEOUT));
        ExecutorService writers = Executors.newCachedThreadPool()) {
      try {
        LastingData.write(client);
        Lease lease = client.grantLease(Duration.ofHours(1)).block();
        client.put("leased", "held", WriteOptions.DEFAULT.withLease(lease)).block();
        for (int i = 1; i <= WRITERS; i++) {
          String prefix = "load/" + i + "/";
          // The first put that fails ends the writer.
          var _ = writers.submit(() -> writeUntilFailure(client, prefix));
        }
        awaitMoreWrites();
        // These values cause a snapshot, so some writes are in RocksDB, and others only in the log.
        for (String key : List.of("large/1", "large/2")) {
          client.put(key, "0123456789".repeat(100_000)).block();
        }
        awaitMoreWrites();
      } finally {
        cluster.kill();
      }
    }
  }

  private void writeUntilFailure(SynodClient client, String prefix) {
    for (int i = 1; ; i++) {
      long revision = client.put(prefix + i, "v" + i).block().revision();
      acknowledged.add(revision + " " + prefix + i + " v" + i);
    }
  }

  private void awaitMoreWrites() {
    int goal = acknowledged.size() + WRITES_PER_STAGE;
    await("the writes", () -> acknowledged.size() >= goal);
  }

  private void await(String what, BooleanSupplier condition) {
    boolean holds =
        Poll.repeat(
            TIMEOUT,
            Poll.INTERVAL,
            () -> {
              cluster.requireNoFault();
              return condition.getAsBoolean();
            },
            Boolean::booleanValue);
    if (!holds) {
      throw new CommandFailedException("timed out waiting for " + what + "\n" + cluster.describe());
    }
  }

  private void save(Path file) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", true))) {
      Files.write(zip.getPath("acknowledged"), acknowledged);
      for (Map.Entry<String, Path> node : cluster.dataDirectories().entrySet()) {
        try (Stream<Path> files = Files.walk(node.getValue())) {
          for (Path each : files.toList()) {
            String name = node.getValue().relativize(each).toString();
            if (!OMITTED.matcher(name).matches()) {
              Files.copy(each, zip.getPath(node.getKey(), name));
            }
          }
        }
      }
    }
  }
}
