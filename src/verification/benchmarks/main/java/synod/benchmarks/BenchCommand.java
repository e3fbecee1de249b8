package synod.benchmarks;

import static synod.benchmarks.Checks.atLeast;
import static synod.benchmarks.Checks.inRange;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OperationKind;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.scenario.BenchRun;
import synod.cli.io.AddedCommand;
import synod.model.internal.RequestLimits;

/** {@code synod bench}: measures the throughput, latency and resource use of stores under load. */
@Command(
    name = "bench",
    subcommands = {
      CapacityCommand.class,
      FailoverCommand.class,
      FeaturesCommand.class,
      FleetCommand.class,
      KubernetesCommand.class,
      NetworkCommand.class,
      StartCommand.class
    },
    description = {
      "Measure the throughput, latency and resource use of stores under load.",
      "Starts a cluster of each target on this machine, runs puts and gets on each of them in turn, round after round, and prints medians and their ratios to etcd.",
      "Targets: synod (the Java client), grpc (Synod's etcd API), etcd (with the same gRPC client).",
      "These use Synod's transport direct. The target akka is grpc with the transport akka.",
      ""
    })
public final class BenchCommand extends BenchmarkCommand<BenchReport> implements AddedCommand {
  private static final int KEY_BYTES = 16;

  @Mixin private StoreOptions stores;

  @Option(
      names = "--outstanding",
      split = ",",
      paramLabel = "N",
      defaultValue = "1,64",
      description = "Operations in flight; each number is a separate load (${DEFAULT-VALUE}).")
  private List<Integer> outstanding;

  @Option(
      names = "--keys",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Number of keys (${DEFAULT-VALUE}).")
  private int keys;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "100",
      description = "Size of each value (${DEFAULT-VALUE}).")
  private int valueBytes;

  @Option(
      names = "--follower",
      description = "Send gRPC's requests to a follower, and not to the leader.")
  private boolean usesFollower;

  @Mixin private WarmRoundOptions rounds;

  public BenchCommand() {
    super(new BenchReport(), Map.of());
  }

  @Override
  void check() {
    outstanding.forEach(count -> inRange("--outstanding", count, 1, Checks.OUTSTANDING_MAX));
    Checks.require(
        outstanding.stream().distinct().count() == outstanding.size(),
        "--outstanding: a number is listed twice");
    atLeast("--keys", keys, 1);
    inRange("--value-bytes", valueBytes, 0, RequestLimits.DEFAULT_BYTES);
    rounds.check();
    checkNodes(usesFollower ? 3 : 1);
    stores.check(false);
  }

  @Override
  void play() throws InterruptedException {
    List<Load> loads = new ArrayList<>();
    outstanding.forEach(count -> loads.add(Load.puts(count, 0)));
    outstanding.forEach(count -> loads.add(new Load("get", OperationKind.GET, count, 0)));
    report.compareWith(TargetName.ETCD);
    new BenchRun(targets(), loads, Workload.uniform(keys, KEY_BYTES, valueBytes), report, this::say)
        .play(rounds.rounds(), rounds.passes);
  }

  /** Prepares the targets. The Java client may use any node, and a gRPC client uses one. */
  private List<Target> targets() {
    int most = outstanding.stream().mapToInt(count -> count).max().orElseThrow();
    Map<String, Servers> clusters = new HashMap<>();
    List<Target> targets = new ArrayList<>();
    for (String name : stores.names()) {
      TargetName client = TargetName.of(name);
      // The targets synod and grpc are two clients of one cluster.
      String store = client.usesGrpc() ? name : TargetName.GRPC;
      Servers servers =
          clusters.computeIfAbsent(store, key -> stores.servers(key, nodes(), directory));
      targets.add(
          client.usesGrpc()
              ? atOneNode(name, servers)
              : new Target(name, servers, () -> client.connect(servers.members(), most)));
    }
    return targets;
  }

  private Target atOneNode(String name, Servers servers) {
    return usesFollower ? Target.atFollower(name, servers) : Target.atLeader(name, servers);
  }
}
