package synod.bench;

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
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import synod.bench.load.Size;
import synod.bench.target.EtcdDriver;
import synod.bench.target.HttpDriver;
import synod.bench.target.RunDirectory;
import synod.bench.target.Servers;
import synod.bench.target.SynodDriver;
import synod.bench.target.SynodServers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.node.config.NodeConfig;

/**
 * Options that select the stores to measure. Each method throws an {@link IllegalArgumentException}
 * that names the invalid option.
 */
final class TargetOptions {
  private static final String ANY = "any";
  private static final List<String> PLACES = List.of(ANY, "leader", "follower");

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

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program (the one on the PATH).")
  private Path etcd;

  /** The targets' names, in the order in which they take turns. */
  Set<String> names() {
    Set<String> names = new LinkedHashSet<>(targets);
    if (base != null) {
      names.add(base);
    }
    names.forEach(TargetName::of);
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

  void check() {
    names();
    if (!PLACES.contains(node)) {
      throw new IllegalArgumentException("--node: any, leader or follower, not \"" + node + "\"");
    }
    for (int count : nodes) {
      if (count < 1 || count > 9) {
        throw new IllegalArgumentException("--nodes: from 1 to 9, not " + count);
      }
    }
    if (node.equals("follower") && nodes.contains(1) && clusterFile == null) {
      throw new IllegalArgumentException("--node: a cluster of one has no follower");
    }
  }

  /**
   * Prepares all targets for one size, in a new directory; starts nothing.
   *
   * @param runDirectory stops all started servers at the end
   * @param mostOutstanding the maximum number of operations in flight
   */
  List<Target> targets(
      RunDirectory runDirectory, Path directory, Size size, int mostOutstanding, boolean stale) {
    Map<Path, SynodServers> clusters = new HashMap<>();
    List<Target> made = new ArrayList<>();
    for (String name : names()) {
      TargetName parts = TargetName.of(name);
      if (parts.usesGrpc()) {
        requireGrpc();
      }
      Path own = directory.resolve(Integer.toString(made.size()));
      if (parts.client().equals(TargetName.ETCD)) {
        Servers servers = runDirectory.hold(parts.servers(own, size.nodes(), etcd));
        made.add(
            new Target(
                name, servers, number -> new EtcdDriver(servers.leading().address(), stale)));
        continue;
      }
      // All targets of a build share its cluster.
      SynodServers servers =
          clusters.computeIfAbsent(
              parts.build(),
              build ->
                  runDirectory.hold(
                      build == null && clusterFile != null
                          ? SynodServers.running(clusterFile)
                          : parts.synod(own, size.nodes())));
      made.add(
          new Target(
              name,
              servers,
              switch (parts.client()) {
                case TargetName.HTTP ->
                    number -> new HttpDriver(addresses(asked(servers), number), stale);
                case TargetName.GRPC ->
                    number -> new EtcdDriver(etcdMember(servers).address(), stale);
                default -> number -> new SynodDriver(asked(servers), mostOutstanding, stale);
              }));
    }
    return made;
  }

  /**
   * Checks that gRPC is on the class path.
   *
   * @throws CommandFailedException if it is missing
   */
  static void requireGrpc() {
    if (TargetOptions.class.getResource("/io/grpc/Channel.class") == null) {
      throw new CommandFailedException(
          "etcd and grpc can't be measured here: release packages don't include gRPC; build from source");
    }
  }

  /** The node that receives the gRPC requests. */
  private Servers.Member etcdMember(SynodServers servers) {
    return node.equals(ANY) ? servers.leading() : servers.member(asked(servers).get(0));
  }

  private List<NodeConfig.Node> asked(SynodServers servers) {
    if (node.equals(ANY)) {
      return servers.nodes();
    }
    NodeConfig.Node leader =
        servers.leader().orElseThrow(() -> new CommandFailedException("Synod has no leader"));
    if (node.equals("leader")) {
      return List.of(leader);
    }
    return List.of(
        servers.nodes().stream()
            .filter(each -> !each.name().equals(leader.name()))
            .findFirst()
            .orElseThrow(() -> new CommandFailedException("there is no follower")));
  }

  /**
   * The nodes' addresses, in a different order for each client, so that together they use all
   * nodes.
   */
  private static List<InetSocketAddress> addresses(List<NodeConfig.Node> nodes, int client) {
    List<InetSocketAddress> addresses =
        new ArrayList<>(
            nodes.stream()
                .map(each -> new InetSocketAddress(each.host(), each.httpPort()))
                .toList());
    Collections.rotate(addresses, -client);
    return addresses;
  }

  /** A human-readable summary of the options. */
  String description() {
    return (clusterFile == null ? listed() + " nodes" : "the nodes of " + clusterFile)
        + (node.equals(ANY) ? "" : ", asking a " + node);
  }

  private String listed() {
    return nodes.stream().map(String::valueOf).collect(Collectors.joining(" / "));
  }

  /** The options as JSON values. */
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
