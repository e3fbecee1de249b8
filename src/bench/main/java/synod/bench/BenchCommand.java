package synod.bench;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import synod.bench.load.Load;
import synod.bench.load.Size;
import synod.bench.report.BenchReport;
import synod.bench.report.Report.Setting;
import synod.bench.scenario.BenchRun;
import synod.bench.target.Machine;
import synod.bench.target.Target;
import synod.cli.io.AddedCommand;

/** {@code synod bench}: measures the throughput, latency and resource use of stores under load. */
@Command(
    name = "bench",
    subcommands = {
      FailoverCommand.class,
      KubernetesCommand.class,
      RecoveryCommand.class,
      SoakCommand.class,
      WatchBenchCommand.class
    },
    description = {
      "Measure the throughput, latency and resource use of stores under load.",
      "Starts a cluster of each target on this machine, runs each load on each of them in turn, round after round, and prints medians.",
      "Targets: synod (the Java client), http (Synod's HTTP interface), grpc (Synod's etcd API), etcd (with the same gRPC client).",
      "To measure another build of Synod, name its synod.jar, which needs its libraries next to it: FILE.jar (this build's Java client), http:FILE.jar, grpc:FILE.jar.",
      ""
    })
public final class BenchCommand extends BenchmarkCommand<BenchReport> implements AddedCommand {
  @Mixin private TargetOptions targets;
  @Mixin private LoadOptions loads;

  private record Options(@JsonUnwrapped TargetOptions targets, @JsonUnwrapped LoadOptions loads) {}

  @Override
  void check() {
    loads.check();
    targets.check();
    sizes().forEach(loads::workload);
  }

  private List<Size> sizes() {
    return loads.sizes(targets.nodes());
  }

  @Override
  BenchReport createReport(Machine machine) {
    String description = targets.description() + "; " + loads.description();
    return new BenchReport(
        new Setting(machine, description, new Options(targets, loads)), targets.base());
  }

  @Override
  void play() throws InterruptedException {
    for (Size size : sizes()) {
      List<Load> all = loads.loads().stream().map(load -> load.at(size.varied())).toList();
      int outstanding = all.stream().mapToInt(Load::outstanding).max().orElseThrow();
      List<Target> made = targets.targets(directory, size.nodes(), outstanding, loads.stale());
      try {
        new BenchRun(made, all, loads.workload(size), report, progress).play(loads.rounds());
      } finally {
        // The version of some servers is available only after they have been started.
        made.forEach(target -> report.addVersion(target.servers().version()));
      }
      made.forEach(Target::close);
      made.forEach(target -> target.servers().close());
    }
  }
}
