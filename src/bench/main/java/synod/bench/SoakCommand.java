package synod.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.load.Distribution;
import synod.bench.load.KeyGenerator;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.Mix;
import synod.bench.load.OperationKind;
import synod.bench.load.Workload;
import synod.bench.report.BenchReport;
import synod.bench.report.SoakReport;
import synod.bench.scenario.NodeGauges;
import synod.bench.scenario.ProgressBar;
import synod.bench.scenario.Soak;
import synod.bench.target.RunDirectory;
import synod.bench.target.SynodDriver;
import synod.bench.target.SynodServers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.Durations;
import synod.model.KvLimits;

/** {@code synod bench soak}: checks that a store's resource use doesn't grow over a long time. */
@Command(
    name = "soak",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Check that a store's resource use doesn't grow over a long time.",
      "Overwrites a fixed set of keys, and prints each node's resource use (disk, log, heap, memory) and the throughput of the cluster at the beginning, in the middle and at the end.",
      ""
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all measurements are complete",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
final class SoakCommand implements Callable<Integer> {
  private static final int KEY_BYTES = 16;
  private static final int OUTSTANDING_MAX = 100_000;
  private static final int SAMPLES_MIN = 5;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description =
          "Use the running cluster that this cluster.conf describes. It must not use TLS or tokens.")
  private Path clusterFile;

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      converter = Durations.class,
      defaultValue = "10m",
      description = "Duration of the load (${DEFAULT-VALUE}).")
  private Duration duration;

  @Option(
      names = "--every",
      paramLabel = "TIME",
      converter = Durations.class,
      defaultValue = "5s",
      description = "Sampling interval (${DEFAULT-VALUE}).")
  private Duration every;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of keys, overwritten in random order (${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of each value (${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--outstanding",
      paramLabel = "N",
      defaultValue = "64",
      description = "Puts in flight; with --rate, their maximum (${DEFAULT-VALUE}).")
  private int outstanding;

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      description =
          "Start this many puts per second instead (an open loop). Latency counts from the time when a put was due.")
  private Integer rate;

  @Mixin private RunOptions run;

  @Override
  public Integer call() throws Exception {
    check();
    List<String> versions = new CopyOnWriteArrayList<>();
    return run.run(
        machine ->
            new SoakReport(new BenchReport.Setting(machine, versions, description(), toMap())),
        (directory, report, progress) -> {
          SynodServers servers = servers(directory);
          versions.add(servers.version());
          play(servers, report, progress);
        });
  }

  private SynodServers servers(RunDirectory directory) {
    return directory.hold(
        clusterFile == null
            ? SynodServers.create(directory.directory().resolve(TargetName.SYNOD), nodes)
            : SynodServers.running(clusterFile));
  }

  private void check() {
    run.require(nodes >= 1 && nodes <= 9, "--nodes: from 1 to 9, not " + nodes);
    run.require(
        duration.dividedBy(every) >= SAMPLES_MIN,
        "--duration: at least " + SAMPLES_MIN + " times --every");
    run.require(keys >= 1, "--keys: at least 1, not " + keys);
    run.require(
        valueBytes >= 0 && valueBytes <= KvLimits.MAX_VALUE_BYTES,
        "--value-bytes: from 0 to " + KvLimits.MAX_VALUE_BYTES + ", not " + valueBytes);
    run.require(
        outstanding >= 1 && outstanding <= OUTSTANDING_MAX,
        "--outstanding: from 1 to " + OUTSTANDING_MAX + ", not " + outstanding);
    run.require(rate == null || rate >= 1, "--rate: at least 1, not " + rate);
  }

  private void play(SynodServers servers, SoakReport report, ProgressBar progress)
      throws InterruptedException {
    servers.start(progress::begin);
    Mix puts = Mix.of(OperationKind.PUT);
    Load load =
        rate != null
            ? Load.open("put", puts, outstanding, rate)
            : Load.closed("put", puts, outstanding);
    try (Target target =
        new Target(
            TargetName.SYNOD,
            servers,
            number -> new SynodDriver(servers.nodes(), outstanding, false))) {
      new Soak(
              target,
              new NodeGauges(servers),
              load,
              new Soak.Plan(duration, every),
              report,
              progress)
          .run(
              new Workload(
                  new KeyGenerator(keys, KEY_BYTES), valueBytes, Distribution.uniform(keys), 1));
    } catch (LostException e) {
      report.markIncomplete(e.getMessage());
    }
  }

  /** A human-readable summary of the options. */
  private String description() {
    return String.format(
        Locale.ROOT,
        "%s; puts over %,d keys of %d bytes, values of %,d bytes; %s",
        clusterFile == null ? nodes + " nodes" : "the nodes of " + clusterFile,
        keys,
        KEY_BYTES,
        valueBytes,
        rate != null
            ? String.format(Locale.ROOT, "%,d started a second", rate)
            : outstanding + " in flight");
  }

  /** The options as JSON values. */
  private Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("nodes", clusterFile == null ? nodes : null);
    json.put("cluster", clusterFile == null ? null : clusterFile.toString());
    json.put("durationSeconds", duration.toMillis() / 1e3);
    json.put("everySeconds", every.toMillis() / 1e3);
    json.put("keys", keys);
    json.put("keyBytes", KEY_BYTES);
    json.put("valueBytes", valueBytes);
    json.put("outstanding", outstanding);
    json.put("rate", rate);
    return json;
  }
}
