package synod.node.config;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Causes;
import synod.membership.Member;
import synod.membership.MemberRules;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Reads and validates {@code synod.cluster}: the nodes and acceptors of the cluster. Reports
 * problems to its {@link Settings} and continues, so its results are valid only if there are none.
 */
public final class ClusterReader {
  private static final String NODES = "synod.cluster.nodes";
  private static final String ACCEPTORS = "synod.cluster.acceptors";
  private static final String ALLOWED = "synod.cluster.allowed";
  private static final String SEEDS = "synod.cluster.seed-nodes";

  private static final String PHASE1 = "synod.cluster.quorum.phase1";
  private static final String PHASE2 = "synod.cluster.quorum.phase2";

  private static final int ETCD_PORT = 2379;

  /** Akka's syntax for the name of an actor system. */
  private static final Pattern CLUSTER_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}");

  private static final Pattern ALLOWED_NODE = Pattern.compile("[a-zA-Z0-9_.*-]+@[^@\\s]+:[0-9*]+");

  private static final Pattern MAJORITY_OR_NUMBER = Pattern.compile("majority|[0-9]{1,4}");

  private final Settings settings;

  private final List<String> allowed;
  private final Map<String, Integer> nodesByHost = new HashMap<>();
  private final Map<String, Integer> akkaPorts = new HashMap<>();
  private final String name;
  private final List<Member> nodes;

  private final List<String> seedNodes;
  private final @Nullable Quorums quorums;

  ClusterReader(Settings settings) {
    this.settings = settings;
    name =
        settings.text(
            "synod.cluster.name", CLUSTER_NAME, "1 to 64 letters, digits, \"-\" or \"_\"");
    int problems = settings.problems().size();
    List<Settings> entries = settings.objects(NODES);
    nodes = entries.stream().map(this::node).toList();
    boolean areNodesReadable = settings.problems().size() == problems;
    List<String> acceptors = settings.words(ACCEPTORS);
    seedNodes = settings.words(SEEDS);
    allowed = settings.has(ALLOWED) ? settings.words(ALLOWED) : List.of();
    checkAllowed();
    checkAcceptors(acceptors);
    checkSeedNodes();
    quorums = quorums(acceptors);
    if (nodes.isEmpty() && settings.valid(NODES)) {
      settings.problem(NODES, "is empty: a cluster has at least one node");
    } else if (areNodesReadable) {
      checkNodes(entries);
    }
  }

  /** Reports the problem of an entry with the entry's own line. */
  private void checkNodes(List<Settings> entries) {
    List<MemberRules.Problem> ofEntries = MemberRules.problemsOfEntries(nodes);
    ofEntries.forEach(
        problem -> entries.get(problem.index()).problem(problem.field(), problem.text()));
    if (ofEntries.isEmpty()) {
      checkAkkaPorts(entries);
      MemberRules.problems(nodes).forEach(problem -> settings.problem(NODES, problem));
    }
  }

  /** Akka starts before the client port opens, and would take a port that is meant for that. */
  private void checkAkkaPorts(List<Settings> entries) {
    for (int i = 0; i < nodes.size(); i++) {
      Member node = nodes.get(i);
      int port = akkaPort(node.name());
      for (Member other : nodes) {
        boolean isTaken =
            port == other.peerPort()
                || port == other.clientPort()
                || port == other.etcdPort().number()
                || (!other.equals(node) && port == akkaPort(other.name()));
        if (port != 0 && other.host().equals(node.host()) && isTaken) {
          entries.get(i).problem("akka-port", other.name() + " uses port " + port + " already");
        }
      }
    }
  }

  /** Returns a node's Akka port, or 0 if it may use any free port. */
  int akkaPort(String node) {
    return akkaPorts.getOrDefault(node, 0);
  }

  String name() {
    return name;
  }

  List<Member> nodes() {
    return nodes;
  }

  List<String> allowed() {
    return allowed;
  }

  /** The file that lists the nodes; empty if they come from somewhere else. */
  Optional<Path> file() {
    return settings.file(NODES);
  }

  List<String> seedNodes() {
    return seedNodes;
  }

  /** Returns the quorums, or null if their settings are invalid. */
  @Nullable Quorums quorums() {
    return quorums;
  }

  private Member node(Settings node) {
    String host = node.host("host");
    Member read =
        new Member(
            node.text("name", MemberRules.NAME, "1 to 64 letters, digits, \"-\", \"_\" or \".\""),
            host,
            node.integer("peer-port", 1, 65535),
            node.integer("client-port", 0, 65535),
            etcdPort(node, host),
            ConfigReader.roles(node, "roles"));
    if (node.has("akka-port")) {
      akkaPorts.put(read.name(), node.integer("akka-port", 0, 65535));
    }
    node.refuseUnknown("");
    return read;
  }

  /**
   * Reads a node's etcd port. The default is etcd's standard port, incremented for each earlier
   * node on the same host.
   */
  private Member.EtcdPort etcdPort(Settings node, String host) {
    int before = nodesByHost.merge(host, 1, Integer::sum) - 1;
    return node.has("etcd-port")
        ? new Member.EtcdPort(node.integer("etcd-port", 1, 65535), true)
        : new Member.EtcdPort(ETCD_PORT + before, false);
  }

  private void checkAllowed() {
    for (String pattern : allowed) {
      if (!ALLOWED_NODE.matcher(pattern).matches()) {
        settings.problem(
            ALLOWED, pattern + " must be like NAME@HOST:PORT, in which * may stand for a part");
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
    Map<String, Member> byName = byName();
    for (String acceptor : acceptors) {
      Member node = byName.get(acceptor);
      if (node == null) {
        settings.problem(ACCEPTORS, acceptor + " is not a node: the nodes are " + known());
      } else if (!node.roles().contains(Role.ACCEPTOR)) {
        settings.problem(ACCEPTORS, "node " + acceptor + " lacks the role acceptor");
      }
    }
    for (Member node : nodes) {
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

  private Map<String, Member> byName() {
    return nodes.stream()
        .collect(Collectors.toMap(Member::name, node -> node, (first, second) -> first));
  }

  private String known() {
    return Settings.list(nodes.stream().map(Member::name).toList());
  }
}
