package synod.bench;

import static synod.bench.Checks.atLeast;
import static synod.bench.Checks.inRange;
import static synod.bench.Checks.require;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.Report.Setting;
import synod.bench.report.SoakReport;
import synod.bench.scenario.NodeGauges;
import synod.bench.scenario.Soak;
import synod.bench.target.Machine;
import synod.bench.target.SynodDriver;
import synod.bench.target.SynodServers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.Durations;
import synod.model.internal.RequestLimits;
import synod.node.config.NodeConfig;

/** {@code synod bench soak}: checks that a store's resource use doesn't grow over a long time. */
@Command(
    name = "soak",
    description = {
      "Check that a store's resource use doesn't grow over a long time.",
      "Overwrites a fixed set of keys, and prints each node's resource use (disk, log, heap, memory) and the throughput of the cluster at the beginning, in the middle and at the end.",
      ""
    })
final class SoakCommand extends BenchmarkCommand<SoakReport> {
  private static final int KEY_BYTES = 16;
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
          "Start puts at this fixed rate per second (an open loop). Latency counts from the time when a put was due.")
  private Integer rate;

  @Override
  void check() {
    inRange("--nodes", nodes, 1, Checks.NODES_MAX);
    require(
        duration.dividedBy(every) >= SAMPLES_MIN,
        "--duration: at least " + SAMPLES_MIN + " times --every");
    atLeast("--keys", keys, 1);
    inRange("--value-bytes", valueBytes, 0, RequestLimits.DEFAULT_BYTES);
    inRange("--outstanding", outstanding, 1, Checks.OUTSTANDING_MAX);
    require(rate == null || rate >= 1, "--rate: at least 1, not " + rate);
  }

  @Override
  SoakReport createReport(Machine machine) {
    String description =
        "%s; puts over %,d keys of %d bytes, values of %,d bytes; %s"
            .formatted(
                clusterFile == null ? nodes + " nodes" : "the nodes of " + clusterFile,
                keys,
                KEY_BYTES,
                valueBytes,
                rate != null
                    ? "%,d started per second".formatted(rate)
                    : outstanding + " in flight");
    return new SoakReport(new Setting(machine, description, toMap()));
  }

  @Override
  void play() throws LostException, InterruptedException {
    SynodServers servers = directory.synod(clusterFile, nodes, null);
    report.addVersion(servers.version());
    servers.start(progress::begin);
    List<NodeConfig.Node> all = servers.nodes(servers.members());
    Load load = Load.puts(outstanding, rate == null ? 0 : rate);
    try (Target target =
        new Target(TargetName.SYNOD, servers, number -> new SynodDriver(all, outstanding, false))) {
      new Soak(target, () -> NodeGauges.read(servers.members()), report, progress)
          .run(load, Workload.uniform(keys, KEY_BYTES, valueBytes), duration, every);
    }
  }

  /** Returns the command's options, as recorded in the JSON results. */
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
