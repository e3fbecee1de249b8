package synod.benchmarks;

import static synod.benchmarks.Checks.inRange;
import static synod.benchmarks.Checks.oneOf;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.kubernetes.KubernetesDriver;
import synod.benchmarks.kubernetes.KubernetesLoad;
import synod.benchmarks.load.Load;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.scenario.BenchRun;

/** {@code synod bench kubernetes}: measures the kinds of requests that Kubernetes sends. */
@Command(
    name = "kubernetes",
    description = {
      "Measure guarded updates, lists and counts of objects of 2 to 6 KiB, as Kubernetes uses them.",
      "Uses the same gRPC client for every store, and prints the ratios to etcd.",
      ""
    })
final class KubernetesCommand extends BenchmarkCommand<BenchReport> {
  private static final int OBJECTS_MAX = 100_000;
  private static final int UPDATES_IN_FLIGHT = 32;

  @Mixin private StoreOptions stores;

  @Option(
      names = "--loads",
      split = ",",
      paramLabel = "LOAD",
      defaultValue = "update,update-watched,pages,list,count",
      description = "Loads to measure (${DEFAULT-VALUE}).")
  private List<String> loads;

  @Option(
      names = "--objects",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of objects (${DEFAULT-VALUE}).")
  private int objects;

  @Mixin private WarmRoundOptions rounds;

  KubernetesCommand() {
    super(new BenchReport(), Map.of("--targets", "grpc,etcd"));
  }

  @Override
  void check() {
    String[] known =
        Stream.of(KubernetesLoad.values()).map(KubernetesLoad::label).toArray(String[]::new);
    loads.forEach(load -> oneOf("--loads", load, known));
    inRange("--objects", objects, 1, OBJECTS_MAX);
    rounds.check();
    checkNodes(1);
    stores.check(true);
  }

  @Override
  void play() throws InterruptedException {
    List<Load> all =
        loads.stream()
            .map(label -> KubernetesLoad.of(label).load(UPDATES_IN_FLIGHT))
            .distinct()
            .toList();
    report.compareWith(TargetName.ETCD);
    List<Target> targets = stores.names().stream().map(this::target).toList();
    new BenchRun(targets, all, KubernetesDriver.workload(objects), report, this::say)
        .play(rounds.rounds(), rounds.passes);
  }

  private Target target(String name) {
    Servers servers = stores.servers(name, nodes(), directory);
    return new Target(name, servers, () -> new KubernetesDriver(servers.members()));
  }
}
