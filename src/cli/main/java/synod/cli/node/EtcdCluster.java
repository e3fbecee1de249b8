package synod.cli.node;

import static com.typesafe.config.ConfigUtil.quoteString;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.Hosts;
import synod.node.config.NodeConfig;
import synod.node.membership.RunningCluster;
import synod.node.peer.Introduction;
import synod.node.peer.Introduction.Member;
import synod.storage.file.DurableFiles;

/**
 * Determines which cluster a node belongs to when it is started with etcd's flags. This is either a
 * new cluster of the listed members, or a running cluster to which the node was added. As in etcd,
 * the flags apply only until the node first becomes available. After that, the membership is read
 * from the data directory.
 */
final class EtcdCluster {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The maximum time that any member takes to learn of a membership change. */
  private static final Duration NEWS_WITHIN = Duration.ofSeconds(2);

  private static final String NODES = "synod.cluster.nodes";

  private final Path data;
  private final Path file;
  private final String name;
  private final String clusterName;
  private final Map<String, URI> members;
  private final boolean isRunning;
  private final Optional<URI> advertised;
  private final int clientPort;

  /**
   * This node's name. If the node joins a running cluster, the name is assigned by that cluster.
   */
  private String node;

  /**
   * @param members peer URLs by name, including this node
   * @param isRunning whether the node was added to a running cluster
   * @param advertised the node's current peer URL; empty to keep the stored URL
   */
  EtcdCluster(
      Path data,
      String name,
      String clusterName,
      Map<String, URI> members,
      boolean isRunning,
      Optional<URI> advertised,
      int clientPort) {
    this.data = data;
    this.file = data.resolve("cluster.conf");
    this.name = name;
    this.clusterName = clusterName;
    this.members = members;
    this.isRunning = isRunning;
    this.advertised = advertised;
    this.clientPort = clientPort;
    this.node = name;
  }

  /** The node's name in the configuration. */
  String node() {
    return node;
  }

  /**
   * Returns the node's complete configuration. Blocks while querying a running cluster's members.
   *
   * @param settings all settings except the cluster's
   * @throws CommandFailedException if the node is not a member of the running cluster
   */
  Config config(Map<String, String> settings) {
    if (isKept()) {
      return kept(settings);
    }
    Config formed = formed(settings);
    if (Files.exists(data.resolve(name))
        || new EtcdData(data).isRestored()
        || !(isRunning || wasAddedAgain(formed))) {
      return formed;
    }
    return config(settings, true, find(formed).members());
  }

  /** Returns the configuration of a new cluster of the members that the flags name. */
  Config formed(Map<String, String> settings) {
    List<Member> founders = new ArrayList<>();
    members.forEach(
        (founder, url) ->
            founders.add(new Member(founder, Hosts.bare(url.getHost()), url.getPort(), true)));
    return config(settings, false, founders);
  }

  /**
   * Refuses to form a cluster from restored data when the flags list no members. Each restored
   * member would otherwise form its own cluster, and their data would diverge.
   */
  void refuseImplicitRestore() {
    if (!isKept() && new EtcdData(data).isRestoredBySynod()) {
      throw new CommandFailedException(
          "--data-dir %s was restored, so --initial-cluster must list all members of the new cluster; for this member alone, add --initial-cluster %s=%s"
              .formatted(data, name, members.get(name)));
    }
  }

  /**
   * Takes the stopped node out of its cluster, and keeps its data for the given new cluster.
   * Blocks. Can be repeated after an interruption.
   */
  void leave(Config alone) {
    String old = isKept() ? ConfigFactory.parseFile(file.toFile()).getString("node") : name;
    new EtcdData(data).detach(old, () -> store(alone));
  }

  /** Whether the cluster file has been stored. An empty file counts as missing. */
  private boolean isKept() {
    return file.toFile().length() > 0;
  }

  /** Loads the stored cluster file, and overrides this node's peer address and client port. */
  private Config kept(Map<String, String> others) {
    Config kept = ConfigFactory.parseFile(file.toFile());
    int acceptors = kept.getStringList("synod.cluster.acceptors").size();
    if (acceptors < members.size()) {
      // The node does not learn of the flags' members, so it cannot make this check itself.
      RunningCluster.refuseForeignData(
          ConfigReader.read(formed(others), name), data.resolve(kept.getString("node")), acceptors);
    }
    node = kept.getString("node");
    Map<String, String> settings = new HashMap<>(others);
    settings.put(
        NODES,
        kept.getConfigList(NODES).stream()
            .map(each -> each.getString("name").equals(node) ? moved(each) : each)
            .map(each -> each.root().render(ConfigRenderOptions.concise()))
            .collect(Collectors.joining(",", "[", "]")));
    return new ConfigFiles(null, file, settings).load();
  }

  private Config moved(Config self) {
    Map<String, Object> now =
        new HashMap<>(Map.of("client-port", clientPort, "etcd-port", clientPort));
    advertised.ifPresent(
        url -> {
          now.put("host", Hosts.bare(url.getHost()));
          now.put("peer-port", url.getPort());
        });
    return ConfigFactory.parseMap(now).withFallback(self);
  }

  private Config config(Map<String, String> others, boolean joins, List<Member> members) {
    List<String> voters =
        members.stream()
            .filter(member -> member.hasVote() || member.name().equals(node))
            .map(Member::name)
            .toList();
    Map<String, String> settings = new HashMap<>(others);
    settings.put("synod.cluster.name", quoteString(clusterName));

    settings.put(
        NODES, members.stream().map(this::node).collect(Collectors.joining(",", "[", "]")));
    settings.put("synod.cluster.acceptors", list(voters));
    settings.put(
        "synod.cluster.seed-nodes",
        // A joining node must not list itself as a seed node. As the first seed node, it would form
        // a new cluster whenever its peers were slow to respond.
        list(voters.stream().filter(seed -> !joins || !seed.equals(node)).toList()));
    return new ConfigFiles(null, null, settings).load();
  }

  private static String list(List<String> names) {
    return names.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(",", "[", "]"));
  }

  /**
   * Renders a member's configuration entry. The local node uses one port for all clients. The
   * client ports of other members are unknown.
   */
  private String node(Member member) {
    boolean isSelf = member.name().equals(node);
    return "{ name = %s, host = %s, peer-port = %s, client-port = %s, roles = [%slearner, gateway] }"
        .formatted(
            quoteString(member.name()),
            quoteString(member.host()),
            member.peerPort(),
            isSelf ? clientPort + ", etcd-port = " + clientPort : 0,
            isSelf || member.hasVote() ? "acceptor, proposer, " : "");
  }

  /**
   * Queries the other members for the member list, and finds this node by its peer URL.
   *
   * @param formed a configuration with the addresses of the members that the flags name
   */
  private Introduction find(Config formed) {
    NodeConfig config = ConfigReader.read(formed, name);
    String own = Hosts.withPort(config.self().host(), config.self().peerPort());
    List<NodeConfig.Node> peers = peers(config);
    List<String> others = peers.stream().map(EtcdCluster::address).toList();
    Predicate<Introduction> listsSelf = answer -> memberAt(own, answer).isPresent();
    List<Introduction> answers = RunningCluster.ask(config, peers, all -> !all.isEmpty(), TIMEOUT);
    if (!answers.isEmpty() && answers.stream().noneMatch(listsSelf)) {
      answers =
          RunningCluster.ask(config, peers, all -> all.stream().anyMatch(listsSelf), NEWS_WITHIN);
    }
    Introduction running =
        Stream.concat(answers.stream().filter(listsSelf), answers.stream())
            .findFirst()
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        "--initial-cluster-state existing: no member answers at "
                            + (others.isEmpty() ? "any other URL" : String.join(", ", others))
                            + " (in --initial-cluster); are they running with --initial-cluster-token "
                            + clusterName
                            + "?"));
    Member self =
        memberAt(own, running)
            .orElseThrow(
                () ->
                    new CommandFailedException(
                        "the running cluster has no member at "
                            + own
                            + ": add it first, with etcdctl member add "
                            + name
                            + " --peer-urls="
                            + members.get(name)));
    node = self.name();
    return running;
  }

  /**
   * Whether a running cluster knows this node's address under another name, because etcdctl has
   * removed and added the member. The flags may still be those of the first start.
   */
  private boolean wasAddedAgain(Config formed) {
    if (members.size() == 1) {
      return false;
    }
    NodeConfig config = ConfigReader.read(formed, name);
    return RunningCluster.ask(config, peers(config), any -> true, Duration.ZERO).stream()
        .flatMap(answer -> memberAt(address(config.self()), answer).stream())
        .anyMatch(member -> !member.name().equals(name));
  }

  private static List<NodeConfig.Node> peers(NodeConfig config) {
    String own = address(config.self());
    return config.nodes().stream().filter(peer -> !address(peer).equals(own)).toList();
  }

  private static String address(NodeConfig.Node node) {
    return Hosts.withPort(node.host(), node.peerPort());
  }

  private static Optional<Member> memberAt(String address, Introduction cluster) {
    return cluster.members().stream()
        .filter(member -> Hosts.withPort(member.host(), member.peerPort()).equals(address))
        .findFirst();
  }

  /** Stores the cluster's configuration for later starts. Called once the node has joined. */
  void keep(Config config) {
    if (!isKept()) {
      store(config);
    }
  }

  private void store(Config config) {
    String text =
        """
        # Written when this node had joined its cluster. --initial-cluster now has no effect, as with etcd.
        node = %s
        synod.cluster = %s
        """
            .formatted(
                quoteString(node),
                config.getValue("synod.cluster").render(ConfigRenderOptions.concise()));
    try {
      DurableFiles.replace(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(file + " can't be written: " + e, e);
    }
  }
}
