package synod.bench;

import static synod.bench.Checks.require;

import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
import synod.bench.cluster.EtcdServers;
import synod.bench.cluster.LocalSynodServers;
import synod.bench.cluster.RunDirectory;
import synod.bench.cluster.Servers;
import synod.bench.cluster.TargetName;

/** Options that select the stores to measure. */
class StoreOptions {
  @Option(
      names = "--targets",
      split = ",",
      paramLabel = "TARGET",
      defaultValue = TargetName.SYNOD,
      description =
          "Targets to measure, by the names that bench --help explains (${DEFAULT-VALUE}).")
  List<String> targets;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program (default: from the PATH).")
  private Path etcd;

  /** Returns the names of the targets, in the order in which they are measured. */
  final List<String> names() {
    return targets.stream().distinct().toList();
  }

  /**
   * Checks the names, and that etcd is installed if it is needed.
   *
   * @param grpcOnly whether the benchmark needs etcd's API
   */
  void check(boolean grpcOnly) {
    for (String name : targets) {
      require(
          TargetName.of(name).usesGrpc() || !grpcOnly,
          "--targets: grpc, akka or etcd, not \"" + name + "\"");
    }
    if (targets.contains(TargetName.ETCD)) {
      EtcdServers.find(etcd);
    }
  }

  /** Prepares a new cluster for a target, without starting it. */
  Servers servers(String name, int nodes, RunDirectory directory) {
    return directory.hold(
        name.equals(TargetName.ETCD)
            ? new EtcdServers(directory.next(), nodes, etcd)
            : LocalSynodServers.create(directory.next(), nodes, TargetName.of(name)));
  }
}
