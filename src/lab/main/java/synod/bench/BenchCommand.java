package synod.bench;

import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.cluster.Target;
import synod.bench.load.Load;
import synod.bench.load.Size;
import synod.bench.report.BenchReport;
import synod.bench.scenario.BenchRun;
import synod.cli.io.AddedCommand;

/** {@code synod bench}: measures the throughput, latency and resource use of stores under load. */
@Command(
    name = "bench",
    subcommands = {
      CapacityCommand.class,
      FailoverCommand.class,
      KubernetesCommand.class,
      StartCommand.class
    },
    description = {
      "Measure the throughput, latency and resource use of stores under load.",
      "Starts a cluster of each target on this machine, runs each load on each of them in turn, round after round, and prints medians.",
      "Targets: synod (the Java client), grpc (Synod's etcd API), etcd (with the same gRPC client).",
      "These use Synod's transport direct. The target akka is grpc with the transport akka.",
      "To measure another build of Synod, name its synod.jar, which needs its libraries next to it: FILE.jar (this build's Java client) or grpc:FILE.jar.",
      ""
    })
public final class BenchCommand extends BenchmarkCommand<BenchReport> implements AddedCommand {
  @Mixin private TargetOptions targets;

  @Option(
      names = "--compare",
      paramLabel = "TARGET",
      description =
          "Also measure this target, and print the other targets' results relative to it.")
  private String base;

  @Mixin private LoadOptions loads;
  @Mixin private WarmRoundOptions rounds;

  public BenchCommand() {
    super(new BenchReport(), Map.of());
  }

  @Override
  void check() {
    if (base != null) {
      targets.targets.add(base);
      report.compareWith(base);
    }
    loads.check(nodeCounts);
    rounds.check();
    targets.check(nodeCounts);
  }

  @Override
  void play() throws InterruptedException {
    for (Size size : loads.sizes(nodeCounts)) {
      List<Load> all = loads.loads().stream().map(load -> load.at(size.varied())).toList();
      int outstanding = all.stream().mapToInt(Load::outstanding).max().orElseThrow();
      List<Target> made = targets.targets(directory, size.nodes(), outstanding, loads.stale());
      new BenchRun(made, all, loads.workload(size), report, this::say)
          .play(rounds.rounds(), rounds.passes);
      made.forEach(target -> target.servers().close());
    }
  }
}
