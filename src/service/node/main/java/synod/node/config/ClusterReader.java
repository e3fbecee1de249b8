package synod.node.config;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.membership.Member;
import synod.membership.MemberRules;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;

/**
 * Reads and validates {@code synod.cluster}: the nodes and quorums of the cluster. Only the names
 * and hosts of the nodes are required. Reports problems to its {@link Settings} and continues, so
 * its results are valid only if there are none.
 */
public final class ClusterReader {
  /** The name of a cluster whose file states none. */
  static final String DEFAULT_NAME = "synod";

  /** The default ports are those of etcd, where its tools look first. */
  static final int DEFAULT_PEER_PORT = 2380;

  static final int DEFAULT_CLIENT_PORT = 2379;

  static final String NAME = "synod.cluster.name";
  static final String NODES = "synod.cluster.nodes";
  private static final String ALLOWED = "synod.cluster.allowed";
  private static final String SEEDS = "synod.cluster.seed-nodes";

  private static final String PHASE1 = "synod.cluster.quorum.phase1";
  private static final String PHASE2 = "synod.cluster.quorum.phase2";

  /** Akka's syntax for the name of an actor system. */
  private static final Pattern CLUSTER_NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_-]{0,63}");

  private static final Pattern ALLOWED_NODE = Pattern.compile("[a-zA-Z0-9_.*-]+@[^@\\s]+:[0-9*]+");

  private static final Pattern MAJORITY_OR_NUMBER = Pattern.compile("majority|[0-9]{1,4}");

  private final Settings settings;

  private final List<String> allowed;
  private final Map<String, Integer> akkaPorts = new HashMap<>();
  private final String name;
  private final List<Member> nodes;

  private final List<String> seedNodes;
  private final @Nullable Quorums quorums;

  ClusterReader(Settings settings) {
    this.settings = settings;
    name =
        settings.has(NAME)
            ? settings.text(NAME, CLUSTER_NAME, "1 to 64 letters, digits, \"-\" or \"_\"")
            : DEFAULT_NAME;
    int problems = settings.problems().size();
    List<Settings> entries = settings.objects(NODES);
    nodes = entries.stream().map(this::node).toList();
    boolean areNodesReadable = settings.problems().size() == problems;
    seedNodes = settings.has(SEEDS) ? checkedSeedNodes() : names();
    allowed = settings.has(ALLOWED) ? settings.words(ALLOWED) : List.of();
    checkAllowed();
    quorums = checkedQuorums();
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
    Member read =
        new Member(
            node.text("name", MemberRules.NAME, "1 to 64 letters, digits, \"-\", \"_\" or \".\""),
            node.host("host"),
            node.has("peer-port") ? node.integer("peer-port", 1, 65535) : DEFAULT_PEER_PORT,
            node.has("client-port") ? node.integer("client-port", 0, 65535) : DEFAULT_CLIENT_PORT,
            node.has("roles") ? ConfigReader.roles(node, "roles") : EnumSet.allOf(Role.class));
    if (node.has("akka-port")) {
      akkaPorts.put(read.name(), node.integer("akka-port", 0, 65535));
    }
    node.refuseUnknown("");
    return read;
  }

  private void checkAllowed() {
    for (String pattern : allowed) {
      if (!ALLOWED_NODE.matcher(pattern).matches()) {
        settings.problem(
            ALLOWED, pattern + " must be like NAME@HOST:PORT, in which * may stand for a part");
      }
    }
  }

  private List<String> checkedSeedNodes() {
    List<String> seeds = settings.words(SEEDS);
    if (seeds.isEmpty() && settings.valid(SEEDS)) {
      settings.problem(SEEDS, "is empty: no node could join");
    }
    for (String seed : seeds) {
      if (!names().contains(seed)) {
        settings.problem(SEEDS, seed + " is not a node: the nodes are " + Settings.list(names()));
      }
    }
    return seeds;
  }

  private @Nullable Quorums checkedQuorums() {
    List<String> acceptors =
        nodes.stream()
            .filter(node -> node.has(Role.ACCEPTOR))
            .map(Member::name)
            .distinct()
            .toList();
    int phase1 = quorum(PHASE1, acceptors.size());
    int phase2 = quorum(PHASE2, acceptors.size());
    if (acceptors.isEmpty() || !settings.valid(PHASE1, PHASE2)) {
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
    String text =
        settings.has(path)
            ? settings.text(path, MAJORITY_OR_NUMBER, "\"majority\" or a number")
            : "majority";
    if (!settings.valid(path)) {
      return 0;
    }
    return text.equals("majority") ? acceptors / 2 + 1 : Integer.parseInt(text);
  }

  private List<String> names() {
    return nodes.stream().map(Member::name).toList();
  }
}
