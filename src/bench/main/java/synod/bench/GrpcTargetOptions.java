package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.require;

import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.target.EtcdServers;
import synod.bench.target.RunDirectory;
import synod.bench.target.Servers;
import synod.bench.target.TargetName;

/** Options that select the stores for benchmarks that use only etcd's gRPC API. */
final class GrpcTargetOptions {
  @Option(
      names = "--targets",
      split = ",",
      paramLabel = "TARGET",
      defaultValue = "grpc,etcd",
      description =
          "Stores to measure: grpc (Synod), etcd, or another build of Synod as grpc:FILE.jar (${DEFAULT-VALUE}).")
  List<String> targets;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of each cluster (${DEFAULT-VALUE}).")
  int nodes;

  @Mixin private EtcdOption etcd;

  void check() {
    for (String target : targets) {
      require(
          TargetName.of(target).usesGrpc(),
          "--targets: grpc, etcd or grpc:FILE.jar, not \"" + target + "\"");
    }
    inRange("--nodes", nodes, 1, Checks.NODES_MAX);
  }

  void requireInstalled() {
    targets.forEach(target -> etcd.requireInstalled(TargetName.of(target)));
  }

  /** Prepares the cluster of a target without starting it. */
  Servers servers(String name, RunDirectory directory) {
    return name.equals(TargetName.ETCD)
        ? directory.hold(new EtcdServers(directory.next(), nodes, etcd.program))
        : directory.synod(null, nodes, TargetName.of(name).build());
  }
}
