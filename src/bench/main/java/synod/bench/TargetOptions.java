package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.oneOf;
import static synod.bench.Checks.require;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.load.Driver;
import synod.bench.target.EtcdDriver;
import synod.bench.target.EtcdServers;
import synod.bench.target.HttpDriver;
import synod.bench.target.RunDirectory;
import synod.bench.target.Servers;
import synod.bench.target.Servers.Member;
import synod.bench.target.SynodDriver;
import synod.bench.target.SynodServers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.node.config.NodeConfig;

/** Options that select the stores to measure. */
final class TargetOptions {
  private static final String ANY = "any";
  private static final String FOLLOWER = "follower";

  @Option(
      names = "--targets",
      split = ",",
      paramLabel = "TARGET",
      defaultValue = TargetName.SYNOD,
      description =
          "Targets to measure: synod, http, grpc, etcd, or another build as FILE.jar, http:FILE.jar or grpc:FILE.jar (${DEFAULT-VALUE}).")
  private List<String> targets;

  @Option(
      names = "--compare",
      paramLabel = "TARGET",
      description =
          "Also measure this target, and print the other targets' results relative to it.")
  private String base;

  @Option(
      names = "--node",
      paramLabel = "WHICH",
      defaultValue = "any",
      description =
          "The Synod node that receives the load: leader, follower or any. With any, the Java client chooses, HTTP uses all nodes in turn, and gRPC uses the leader (${DEFAULT-VALUE}).")
  private String node;

  @Option(
      names = "--nodes",
      split = ",",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Nodes of each cluster; give several numbers to compare them (${DEFAULT-VALUE}).")
  private List<Integer> nodes;

  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description =
          "Measure the running Synod cluster that this cluster.conf describes. It must not use TLS or tokens.")
  private Path clusterFile;

  @Mixin private EtcdOption etcd;

  /** Returns the names of the targets, in the order in which they are measured. */
  private Set<String> names() {
    Set<String> names = new LinkedHashSet<>(targets);
    if (base != null) {
      names.add(base);
    }
    return names;
  }

  /** The baseline target for comparisons; null if there is none. */
  String base() {
    return base;
  }

  /** The cluster sizes to measure. */
  List<Integer> nodes() {
    return nodes;
  }

  /**
   * @throws IllegalArgumentException naming the invalid option
   */
  void check() {
    oneOf("--node", node, ANY, "leader", FOLLOWER);
    nodes.forEach(count -> inRange("--nodes", count, 1, Checks.NODES_MAX));
    require(
        !node.equals(FOLLOWER) || !nodes.contains(1) || clusterFile != null,
        "--node: a cluster of one node has no follower");
    names().forEach(name -> etcd.requireInstalled(TargetName.of(name)));
  }

  /**
   * Prepares all targets, with new clusters of the given size, without starting them.
   *
   * @param directory the run directory, which stops all started servers at the end
   * @param outstanding the maximum number of operations in flight
   */
  List<Target> targets(RunDirectory directory, int size, int outstanding, boolean stale) {
    // All targets that use the same Synod build share one cluster.
    Map<Path, SynodServers> clusters = new HashMap<>();
    List<Target> made = new ArrayList<>();
    for (String name : names()) {
      TargetName parts = TargetName.of(name);
      if (parts.client().equals(TargetName.ETCD)) {
        Servers servers = directory.hold(new EtcdServers(directory.next(), size, etcd.program));
        made.add(
            new Target(name, servers, number -> new EtcdDriver(servers.leader().grpc(), stale)));
      } else {
        SynodServers servers =
            clusters.computeIfAbsent(
                parts.build(), build -> directory.synod(clusterFile, size, build));
        made.add(
            new Target(name, servers, connecting(parts.client(), servers, outstanding, stale)));
      }
    }
    return made;
  }

  private IntFunction<Driver> connecting(
      String client, SynodServers servers, int outstanding, boolean stale) {
    return switch (client) {
      case TargetName.HTTP ->
          number -> new HttpDriver(addresses(servers.nodes(asked(servers)), number), stale);
      case TargetName.GRPC -> number -> new EtcdDriver(one(servers).grpc(), stale);
      default -> number -> new SynodDriver(servers.nodes(asked(servers)), outstanding, stale);
    };
  }

  /** The nodes that receive the load. */
  private List<Member> asked(SynodServers servers) {
    return node.equals(ANY) ? servers.members() : List.of(one(servers));
  }

  /**
   * Returns the node that receives all requests when a client can use only one node. This node may
   * be a follower or the leader.
   */
  private Member one(SynodServers servers) {
    if (!node.equals(FOLLOWER)) {
      return servers.leader();
    }
    return servers.without(servers.leader()).stream()
        .findFirst()
        .orElseThrow(() -> new CommandFailedException("there is no follower"));
  }

  /**
   * Returns the nodes' addresses in a different order for each client, so that the clients are
   * spread over all nodes.
   */
  private static List<InetSocketAddress> addresses(List<NodeConfig.Node> nodes, int client) {
    List<InetSocketAddress> addresses = new ArrayList<>();
    nodes.forEach(each -> addresses.add(new InetSocketAddress(each.host(), each.httpPort())));
    Collections.rotate(addresses, -client);
    return addresses;
  }

  String description() {
    return (clusterFile == null
            ? LoadOptions.listed(nodes) + " nodes"
            : "the nodes of " + clusterFile)
        + (node.equals(ANY) ? "" : ", asking a " + node);
  }

  /** Returns these options as recorded in the JSON results. */
  @JsonAnyGetter
  Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("targets", List.copyOf(names()));
    json.put("compare", base);
    json.put("node", node);
    json.put("nodes", clusterFile == null ? nodes : null);
    json.put("cluster", clusterFile == null ? null : clusterFile.toString());
    return json;
  }
}
