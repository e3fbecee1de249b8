package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.require;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import synod.bench.load.Workload;
import synod.bench.report.FigureReport;
import synod.bench.scenario.Recovery;
import synod.bench.target.LocalSynodServers;
import synod.cli.io.CommandFailedException;
import synod.model.internal.RequestLimits;

/** {@code synod bench recovery}: measures backups, restarts and recovery with a large data set. */
@Command(
    name = "recovery",
    description = {
      "Measure the cost of a large state for backups and recovery.",
      "Fills a cluster with a large state and measures how long puts stall while all nodes send a backup, how long a node takes from its start until it is ready, how fast a node whose data directory was deleted catches up, and how much of the cluster's throughput is left meanwhile. Prints the goals next to the results.",
      ""
    })
final class RecoveryCommand extends BenchmarkCommand<FigureReport> {
  private static final int KEY_BYTES = 16;

  /** The minimum and the default of {@code synod.snapshots.after-bytes}. */
  private static final long MIN_LOG_BYTES = 64 << 10;

  private static final long DEFAULT_LOG_BYTES = 64 << 20;

  private static final int SMALL_KEYS = 10_000;

  /**
   * Key length of the small background writes. It differs from the key length of the large data
   * set, so that the two key sets are disjoint.
   */
  private static final int SMALL_KEY_BYTES = 20;

  private static final int SMALL_VALUE_BYTES = 100;

  /**
   * Upper bound on the disk space that a node needs per byte of data while the store is being
   * filled, including logs and snapshots.
   */
  private static final int SPACE_PER_BYTE = 6;

  @Option(
      names = "--state-bytes",
      paramLabel = "SIZE",
      converter = Bytes.class,
      defaultValue = "1GiB",
      description =
          "Size of the state, keys and values together, such as 100MiB or 1GB (${DEFAULT-VALUE}).")
  private long stateBytes;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "4096",
      description = "Size of each value of the state (${DEFAULT-VALUE}).")
  private int valueBytes;

  @Mixin private RoundOptions rounds;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "Puts (of 100 bytes each) per second while snapshots are taken. Latency counts from the time when a put was due (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--outstanding",
      paramLabel = "N",
      defaultValue = "64",
      description = "Puts of 100 bytes in flight while a node catches up (${DEFAULT-VALUE}).")
  private int outstanding;

  RecoveryCommand() {
    super(new FigureReport(), Map.of("--rounds", "3", "--warm-up", "2"));
  }

  /** Parses sizes in the configuration file's syntax, such as 100MiB. */
  static final class Bytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      try {
        return ConfigValueFactory.fromAnyRef(text).atKey("size").getMemorySize("size").toBytes();
      } catch (ConfigException e) {
        throw new TypeConversionException("'" + text + "' is not a size, as in 100MiB or 1GB");
      }
    }
  }

  @Override
  void check() {
    inRange("--value-bytes", valueBytes, 1, RequestLimits.DEFAULT_BYTES);
    require(
        keys() >= 1 && keys() <= Integer.MAX_VALUE,
        "--state-bytes: enough for 1 to 2^31 values, not " + stateBytes + " bytes");
    checkNodes(3);
    rounds.check();
    inRange("--rate", rate, 1, 1_000_000);
    inRange("--outstanding", outstanding, 1, 4_096);
  }

  private long keys() {
    return stateBytes / (KEY_BYTES + valueBytes);
  }

  @Override
  void play() throws InterruptedException {
    requireSpace(directory.directory());
    // A wiped node fetches a snapshot only if the other nodes have trimmed their logs.
    long logBytes = Math.max(MIN_LOG_BYTES, Math.min(DEFAULT_LOG_BYTES, stateBytes / 4));
    String settings =
        "synod.storage.after-disk-loss = learn\nsynod.snapshots.after-bytes = " + logBytes;
    LocalSynodServers servers =
        directory.hold(LocalSynodServers.create(directory.next(), nodes(), settings, null));
    servers.start();
    report.addVersion(servers.version());

    Workload small = Workload.uniform(SMALL_KEYS, SMALL_KEY_BYTES, SMALL_VALUE_BYTES);
    new Recovery(servers, stateBytes, small, rounds.rounds(), rate, outstanding, report, this::say)
        .run(Workload.uniform((int) keys(), KEY_BYTES, valueBytes));
  }

  /**
   * Checks the free disk space, so that the benchmark fails early instead of filling a disk that
   * other programs may use.
   */
  private void requireSpace(Path directory) {
    try {
      long needed = stateBytes * nodes() * SPACE_PER_BYTE;
      long usable = Files.getFileStore(directory).getUsableSpace();
      if (usable < needed) {
        throw new CommandFailedException(
            "%s has room for %,d MB; %d nodes with this state may need %,d MB; choose another --dir or a smaller --state-bytes"
                .formatted(directory, usable / 1_000_000, nodes(), needed / 1_000_000));
      }
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be used: " + e, e);
    }
  }
}
