package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.oneOf;
import static synod.bench.Checks.require;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import synod.bench.cluster.RunDirectory;
import synod.bench.cluster.Servers;
import synod.bench.cluster.Servers.Member;
import synod.bench.cluster.SynodServers;
import synod.bench.cluster.Target;
import synod.bench.cluster.TargetName;
import synod.cli.io.CommandFailedException;

/** Options that select the stores to measure, and the nodes that receive the load. */
final class TargetOptions extends StoreOptions {
  private static final String ANY = "any";
  private static final String FOLLOWER = "follower";

  @Option(
      names = "--node",
      paramLabel = "WHICH",
      defaultValue = "any",
      description =
          "The node that receives the load: leader, follower or any. With any, the Java client chooses, and gRPC uses the leader (${DEFAULT-VALUE}).")
  private String node;

  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description =
          "Measure the running Synod cluster that this cluster.conf describes. It must not use TLS or tokens.")
  private Path clusterFile;

  /**
   * @throws IllegalArgumentException naming the invalid option
   */
  void check(List<Integer> nodes) {
    oneOf("--node", node, ANY, "leader", FOLLOWER);
    nodes.forEach(count -> inRange("--nodes", count, 1, Checks.NODES_MAX));
    require(
        !node.equals(FOLLOWER) || !nodes.contains(1) || clusterFile != null,
        "--node: a cluster of one node has no follower");
    require(
        clusterFile == null || !names().contains(TargetName.AKKA),
        "--cluster: a running cluster has its own transport, so use the target grpc instead of akka");
    check(false);
  }

  /**
   * Prepares all targets, with new clusters of the given size, without starting them.
   *
   * @param directory the run directory, which stops all started servers at the end
   * @param outstanding the maximum number of operations in flight
   */
  List<Target> targets(RunDirectory directory, int size, int outstanding, boolean stale) {
    // All targets that use the same build and transport share one cluster. This build with the
    // transport direct has the key null.
    Map<Object, Servers> clusters = new HashMap<>();
    if (clusterFile != null) {
      clusters.put(null, SynodServers.running(clusterFile));
    }
    List<Target> made = new ArrayList<>();
    for (String name : names()) {
      TargetName client = TargetName.of(name);
      Object store = name.equals(TargetName.ETCD) || client.usesAkka() ? name : client.build();
      Servers servers = clusters.computeIfAbsent(store, key -> servers(name, size, directory));
      made.add(
          new Target(
              name,
              servers,
              number -> client.connect(asked(servers, client, number), outstanding, stale)));
    }
    return made;
  }

  /**
   * Returns the nodes that receive the load. Each client gets them in a different order, so that
   * the clients are spread over all nodes.
   */
  private List<Member> asked(Servers servers, TargetName client, int number) {
    if (node.equals(FOLLOWER)) {
      return List.of(
          servers.without(servers.leader()).stream()
              .findFirst()
              .orElseThrow(() -> new CommandFailedException("there is no follower")));
    }
    if (client.usesGrpc() || !node.equals(ANY)) {
      return List.of(servers.leader());
    }
    List<Member> all = new ArrayList<>(servers.members());
    Collections.rotate(all, -number);
    return all;
  }
}
