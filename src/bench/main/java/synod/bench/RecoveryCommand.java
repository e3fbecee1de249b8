package synod.bench;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import synod.bench.load.Distribution;
import synod.bench.load.KeyGenerator;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.RecoveryReport;
import synod.bench.scenario.ProgressBar;
import synod.bench.scenario.Recovery;
import synod.bench.target.RunDirectory;
import synod.bench.target.SynodServers;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;

/** {@code synod bench recovery}: measures the cost of a large state. */
@Command(
    name = "recovery",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure the cost of a large state for snapshots and recovery.",
      "Fills a cluster with a large state and measures how long puts stall while all nodes take a snapshot, how long a node takes from its start until it is ready, how fast a node whose data directory was deleted catches up, and how much of the cluster's throughput is left meanwhile. Prints the goals next to the results.",
      ""
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all measurements are complete, whether or not the goals are met",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
final class RecoveryCommand implements Callable<Integer> {
  private static final int KEY_BYTES = 16;

  private static final int SMALL_KEYS = 10_000;

  /** Differs from the length of the state's keys, so that the two key sets are disjoint. */
  private static final int SMALL_KEY_BYTES = 20;

  private static final int SMALL_VALUE_BYTES = 100;

  /**
   * Upper bound of a node's disk space per byte of state while it is filled, including logs and
   * snapshots.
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

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of rounds of each measurement (${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--window",
      paramLabel = "TIME",
      converter = Durations.class,
      defaultValue = "5s",
      description =
          "Length of each measured interval: with snapshots, without, and at full throughput (${DEFAULT-VALUE}).")
  private Duration window;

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

  @Mixin private RunOptions run;

  /** Parses sizes as in the configuration. */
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
  public Integer call() throws Exception {
    check();
    return run.run(machine -> new RecoveryReport(machine, description()), this::play);
  }

  private void check() {
    run.require(
        valueBytes >= 1 && valueBytes <= 1 << 20,
        "--value-bytes: from 1 to 1048576, not " + valueBytes);
    run.require(
        keys() >= 1 && keys() <= Integer.MAX_VALUE,
        "--state-bytes: from one value to 2^31 of them, not " + stateBytes + " bytes");
    run.require(nodes >= 3 && nodes <= 9, "--nodes: from 3 to 9, not " + nodes);
    run.require(rounds >= 1, "--rounds: at least 1, not " + rounds);
    run.require(rate >= 1 && rate <= 1_000_000, "--rate: from 1 to 1000000, not " + rate);
    run.require(
        outstanding >= 1 && outstanding <= 4_096,
        "--outstanding: from 1 to 4096, not " + outstanding);
  }

  private long keys() {
    return stateBytes / (KEY_BYTES + valueBytes);
  }

  private String description() {
    return String.format(
        Locale.ROOT,
        "%d nodes; a state of %,d MB: %,d values of %,d bytes; %,d puts a second of %d bytes beside snapshots, %d in flight beside a catch-up",
        nodes,
        stateBytes / 1_000_000,
        keys(),
        valueBytes,
        rate,
        SMALL_VALUE_BYTES,
        outstanding);
  }

  private void play(RunDirectory runDirectory, RecoveryReport report, ProgressBar progress)
      throws InterruptedException {
    try {
      requireSpace(runDirectory.directory());
      Path directory = runDirectory.directory().resolve(TargetName.SYNOD);
      SynodServers servers =
          runDirectory.hold(
              SynodServers.create(directory, nodes, "synod.storage.after-disk-loss = learn"));
      progress.begin("starting");
      servers.start(waiting -> progress.step(waiting));
      Recovery.Plan plan = new Recovery.Plan(rounds, window, rate, outstanding);
      Workload state = workload((int) keys(), KEY_BYTES, valueBytes);
      Workload small = workload(SMALL_KEYS, SMALL_KEY_BYTES, SMALL_VALUE_BYTES);
      new Recovery(servers, state, small, plan, report, progress).run();
    } catch (LostException e) {
      report.markIncomplete(e.getMessage());
    } catch (CommandFailedException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      report.markIncomplete(e.getMessage());
    } finally {
      progress.clear();
    }
  }

  private static Workload workload(int keys, int keyBytes, int valueBytes) {
    return new Workload(
        new KeyGenerator(keys, keyBytes), valueBytes, Distribution.uniform(keys), 1);
  }

  /** Fails early instead of filling a disk that other programs may use. */
  private void requireSpace(Path directory) {
    try {
      long needed = SPACE_PER_BYTE * nodes * stateBytes;
      long usable = Files.getFileStore(directory).getUsableSpace();
      if (usable < needed) {
        throw new CommandFailedException(
            String.format(
                Locale.ROOT,
                "%s has room for %,d MB; %d nodes with this state may need %,d MB; choose another --dir or a smaller --state-bytes",
                directory,
                usable / 1_000_000,
                nodes,
                needed / 1_000_000));
      }
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be used: " + e, e);
    }
  }
}
