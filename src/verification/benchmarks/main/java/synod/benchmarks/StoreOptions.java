package synod.benchmarks;

import static synod.benchmarks.Checks.require;

import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.DelayRelay;
import synod.benchmarks.cluster.EtcdServers;
import synod.benchmarks.cluster.LocalSynodServers;
import synod.benchmarks.cluster.RunDirectory;
import synod.benchmarks.cluster.Security;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.TargetName;
import synod.node.config.HeapBudget;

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

  @Option(
      names = "--tls",
      description =
          "Use TLS with client certificates, for clients and between the nodes. Needs openssl.")
  private boolean tls;

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      converter = CapacityCommand.Sizes.class,
      description =
          "The maximum heap of each of Synod's nodes, such as 512MiB (default: half of the memory, up to 4 GiB).")
  private Long heapBytes;

  private Security security;

  /** Whether the servers have neither TLS nor a chosen heap. */
  final boolean hasDefaultServers() {
    return !tls && heapBytes == null;
  }

  final boolean usesTls() {
    return tls;
  }

  final Path etcdProgram() {
    return Path.of(EtcdServers.find(etcd));
  }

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
    require(
        heapBytes == null || heapBytes >= HeapBudget.MINIMUM_HEAP,
        "--heap: at least " + (HeapBudget.MINIMUM_HEAP >> 20) + "MiB");
    if (targets.contains(TargetName.ETCD)) {
      EtcdServers.find(etcd);
    }
  }

  /** Prepares a new cluster for a target, without starting it. */
  Servers servers(String name, int nodes, RunDirectory directory) {
    return servers(name, nodes, directory, null);
  }

  /**
   * @param relay carries the traffic between the nodes; null for direct connections
   */
  Servers servers(String name, int nodes, RunDirectory directory, DelayRelay relay) {
    if (security == null) {
      security = tls ? Security.mutualTls(directory.directory().resolve("certs")) : Security.NONE;
    }
    List<String> flags = heapBytes == null ? List.of() : List.of("-Xmx" + (heapBytes >> 20) + "m");
    return directory.hold(
        name.equals(TargetName.ETCD)
            ? new EtcdServers(directory.next(), nodes, etcd, security, relay)
            : LocalSynodServers.create(
                directory.next(), nodes, TargetName.of(name), security, flags, relay));
  }
}
