package synod.bench;

import static synod.bench.Checks.require;

import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.load.Load;
import synod.bench.report.SoakReport;
import synod.bench.scenario.NodeGauges;
import synod.bench.scenario.Soak;
import synod.bench.target.Servers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.Durations;

/** {@code synod bench soak}: checks that a store's resource use doesn't grow over a long time. */
@Command(
    name = "soak",
    description = {
      "Check that a store's resource use doesn't grow over a long time.",
      "Overwrites a fixed set of keys, and prints each node's resource use (disk, log, heap, memory) and the throughput of the cluster at the beginning, in the middle and at the end.",
      ""
    })
final class SoakCommand extends BenchmarkCommand<SoakReport> {

  private static final int SAMPLES_MIN = 5;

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

  @Mixin private TargetOptions targets;
  @Mixin private LoadOptions loads;

  SoakCommand() {
    super(
        new SoakReport(),
        Map.of("--operations", "put", "--outstanding", "64", "--outstanding-max", "64"));
  }

  @Override
  void check() {
    checkNodes(1);
    require(
        duration.dividedBy(every) >= SAMPLES_MIN,
        "--duration: at least " + SAMPLES_MIN + " times --every");
    loads.check(nodeCounts);
    require(
        loads.loads().size() == 1 && loads.sizes(nodeCounts).size() == 1,
        "soak runs one load: give each option only one value");
    require(
        targets.names().size() == 1 && !targets.names().contains(TargetName.ETCD),
        "--targets: soak measures one target, which can't be etcd");
    targets.check(nodeCounts);
  }

  @Override
  void play() throws InterruptedException {
    Load load = loads.loads().get(0);
    try (Target target =
        targets.targets(directory, nodes(), load.outstanding(), loads.stale()).get(0)) {
      Servers servers = target.servers();
      servers.start();
      report.addVersion(servers.version());
      new Soak(target, () -> NodeGauges.read(servers.members()), report, this::say)
          .run(load, loads.workload(loads.sizes(nodeCounts).get(0)), duration, every);
    }
  }
}
