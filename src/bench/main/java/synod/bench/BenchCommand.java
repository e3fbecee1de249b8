package synod.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.bench.load.Load;
import synod.bench.load.Size;
import synod.bench.report.BenchReport;
import synod.bench.report.Results;
import synod.bench.scenario.BenchRun;
import synod.bench.scenario.ProgressBar;
import synod.bench.target.RunDirectory;
import synod.bench.target.Target;
import synod.cli.io.AddedCommand;

/** {@code synod bench}: measures the throughput, latency and resource use of stores under load. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    subcommands = {
      FailoverCommand.class,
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
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all measurements are complete",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
public final class BenchCommand implements AddedCommand {
  @Spec private CommandSpec spec;

  @Mixin private TargetOptions targets;
  @Mixin private LoadOptions loads;
  @Mixin private RunOptions run;

  @Override
  public Integer call() throws Exception {
    check();
    Results results = new Results();
    List<String> versions = new CopyOnWriteArrayList<>();
    Map<String, Object> options = new LinkedHashMap<>(targets.toMap());
    options.putAll(loads.toMap());
    String description = targets.description() + "; " + loads.description();
    return run.run(
        machine ->
            new BenchReport(
                results,
                new BenchReport.Setting(machine, versions, description, options),
                targets.base()),
        (directory, report, progress) -> {
          for (Size size : sizes()) {
            play(size, directory, results, versions, progress);
          }
        });
  }

  /** Validates the command line before anything is started. */
  private void check() {
    try {
      targets.check();
      loads.loads();
      sizes().forEach(loads::workload);
      loads.stale();
      loads.plan();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  private List<Size> sizes() {
    return Size.of(targets.nodes(), loads.keys(), loads.valueBytes());
  }

  private void play(
      Size size,
      RunDirectory directory,
      Results results,
      List<String> versions,
      ProgressBar progress)
      throws InterruptedException {
    String name = size.varied() == null ? "1" : Integer.toString(size.varied().value());
    List<Target> made =
        targets.targets(
            directory,
            directory.directory().resolve(name),
            size,
            loads.mostOutstanding(),
            loads.stale());
    try {
      List<Load> here = loads.loads().stream().map(load -> load.at(size.varied())).toList();
      new BenchRun(made, here, loads.plan(), loads.workload(size), results, progress).play();
    } finally {
      // Some servers know their version only once they have been started.
      made.stream()
          .map(target -> target.servers().version())
          .filter(version -> !versions.contains(version))
          .forEach(versions::add);
    }
    made.forEach(Target::close);
    made.forEach(target -> target.servers().close());
  }
}
