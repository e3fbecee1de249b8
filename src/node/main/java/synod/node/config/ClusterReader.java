package synod.node.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Causes;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Reads and validates {@code synod.cluster}: the nodes and acceptors of the cluster. Reports
 * problems to its {@link Settings} and continues, so its results are valid only if there are none.
 */
public final class ClusterReader {
  private static final String NODES = "synod.cluster.nodes";
  private static final String ACCEPTORS = "synod.cluster.acceptors";
  private static final String SEEDS = "synod.cluster.seed-nodes";

  private static final String PHASE1 = "synod.cluster.quorum.phase1";
  private static final String PHASE2 = "synod.cluster.quorum.phase2";

  private static final int ETCD_PORT = 2379;

  /** Akka's syntax for the name of an actor system. */
  private static final Pattern CLUSTER_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}");

  public static final Pattern NODE_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}");

  private static final Pattern MAJORITY_OR_NUMBER = Pattern.compile("majority|[0-9]{1,4}");

  private final Settings settings;
  private final Set<String> names = new HashSet<>();
  private final Set<String> addresses = new HashSet<>();
  private final Map<String, Integer> nodesByHost = new HashMap<>();
  private final String name;
  private final List<NodeConfig.Node> nodes;

  private final List<String> seedNodes;
  private final @Nullable Quorums quorums;

  ClusterReader(Settings settings) {
    this.settings = settings;
    name =
        settings.text(
            "synod.cluster.name", CLUSTER_NAME, "1 to 64 letters, digits, \"-\" or \"_\"");
    nodes = settings.objects(NODES).stream().map(this::node).toList();
    List<String> acceptors = settings.words(ACCEPTORS);
    seedNodes = settings.words(SEEDS);
    checkNodes();
    checkAcceptors(acceptors);
    checkSeedNodes();
    quorums = quorums(acceptors);
  }

  String name() {
    return name;
  }

  List<NodeConfig.Node> nodes() {
    return nodes;
  }

  List<String> seedNodes() {
    return seedNodes;
  }

  /** Returns the quorums, or null if their settings are invalid. */
  @Nullable Quorums quorums() {
    return quorums;
  }

  private NodeConfig.Node node(Settings node) {
    String host = node.host("host");
    NodeConfig.Node read =
        new NodeConfig.Node(
            node.text("name", NODE_NAME, "1 to 64 letters, digits, \"-\", \"_\" or \".\""),
            host,
            node.integer("peer-port", 1, 65535),
            node.integer("client-port", 0, 65535),
            etcdPort(node, host),
            ConfigReader.roles(node, "roles"));
    node.refuseUnknown("");
    if (node.valid("name") && !names.add(read.name())) {
      node.problem("name", "another node is named " + read.name());
    }
    claim(node, "peer-port", read.host(), read.peerPort());
    if (read.clientPort() != 0) {
      claim(node, "client-port", read.host(), read.clientPort());
    }
    if (read.etcdPort().isNamed() && !read.hasOnePort()) {
      claim(node, "etcd-port", read.host(), read.etcdPort().number());
    }
    checkRoles(node, read.roles());
    return read;
  }

  /**
   * Reads a node's etcd port. The default is etcd's standard port, incremented for each earlier
   * node on the same host.
   */
  private NodeConfig.EtcdPort etcdPort(Settings node, String host) {
    int before = nodesByHost.merge(host, 1, Integer::sum) - 1;
    return node.has("etcd-port")
        ? new NodeConfig.EtcdPort(node.integer("etcd-port", 1, 65535), true)
        : new NodeConfig.EtcdPort(ETCD_PORT + before, false);
  }

  private void claim(Settings node, String path, String host, int port) {
    if (node.valid("host", path) && !addresses.add(Hosts.withPort(host, port))) {
      node.problem(path, Hosts.withPort(host, port) + " is taken by another setting above");
    }
  }

  private static void checkRoles(Settings node, Set<Role> roles) {
    if (!node.valid("roles")) {
      return;
    }
    if (roles.isEmpty()) {
      node.problem("roles", "is empty: a node has at least one role");
    }
    for (Role role : List.of(Role.PROPOSER, Role.GATEWAY)) {
      if (roles.contains(role) && !roles.contains(Role.LEARNER)) {
        node.problem("roles", "a " + role.label() + " needs a learner on the same node");
      }
    }
  }

  private void checkNodes() {
    if (nodes.isEmpty() && settings.valid(NODES)) {
      settings.problem(NODES, "is empty: a cluster has at least one node");
    }
    for (Role needed : List.of(Role.PROPOSER, Role.GATEWAY)) {
      if (!nodes.isEmpty() && nodes.stream().noneMatch(node -> node.roles().contains(needed))) {
        settings.problem(NODES, "no node has the role " + needed.label());
      }
    }
  }

  private void checkAcceptors(List<String> acceptors) {
    if (!settings.valid(ACCEPTORS)) {
      return;
    }
    if (acceptors.isEmpty()) {
      settings.problem(
          ACCEPTORS, "is empty: at least one acceptor is needed, three to tolerate a failure");
    }
    Map<String, NodeConfig.Node> byName = byName();
    for (String acceptor : acceptors) {
      NodeConfig.Node node = byName.get(acceptor);
      if (node == null) {
        settings.problem(ACCEPTORS, acceptor + " is not a node: the nodes are " + known());
      } else if (!node.roles().contains(Role.ACCEPTOR)) {
        settings.problem(ACCEPTORS, "node " + acceptor + " lacks the role acceptor");
      }
    }
    for (NodeConfig.Node node : nodes) {
      if (node.roles().contains(Role.ACCEPTOR) && !acceptors.contains(node.name())) {
        settings.problem(ACCEPTORS, "lacks " + node.name() + ", which has the role acceptor");
      }
    }
  }

  private void checkSeedNodes() {
    if (!settings.valid(SEEDS)) {
      return;
    }
    if (seedNodes.isEmpty()) {
      settings.problem(SEEDS, "is empty: no node could join");
    }
    for (String seed : seedNodes) {
      if (!byName().containsKey(seed)) {
        settings.problem(SEEDS, seed + " is not a node: the nodes are " + known());
      }
    }
  }

  private @Nullable Quorums quorums(List<String> acceptors) {
    int phase1 = quorum(PHASE1, acceptors.size());
    int phase2 = quorum(PHASE2, acceptors.size());
    if (acceptors.isEmpty() || !settings.valid(ACCEPTORS, PHASE1, PHASE2)) {
      return null;
    }
    try {
      return new Quorums(acceptors, phase1, phase2);
    } catch (IllegalArgumentException e) {
      settings.problem("synod.cluster.quorum", Causes.message(e));
      return null;
    }
  }

  private int quorum(String path, int acceptors) {
    String text = settings.text(path, MAJORITY_OR_NUMBER, "\"majority\" or a number");
    if (!settings.valid(path)) {
      return 0;
    }
    return text.equals("majority") ? acceptors / 2 + 1 : Integer.parseInt(text);
  }

  private Map<String, NodeConfig.Node> byName() {
    return nodes.stream()
        .collect(Collectors.toMap(NodeConfig.Node::name, node -> node, (first, second) -> first));
  }

  private String known() {
    return Settings.list(nodes.stream().map(NodeConfig.Node::name).toList());
  }
}
