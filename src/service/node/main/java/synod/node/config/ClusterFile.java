package synod.node.config;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.membership.Member;
import synod.membership.MembershipSettings;
import synod.paxos.Role;

/**
 * Writes the text of a cluster file, and reads the list of nodes again while a node runs, so that
 * the members can list a new node without a restart. Thread-safe.
 */
public final class ClusterFile {
  /** The pause between two checks of a running node. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Log LOG = Log.of(ClusterFile.class);

  private final NodeConfig config;

  /** The file's settings at the last check; null before the first check. */
  private @Nullable String content;

  public ClusterFile(NodeConfig config) {
    this.config = config;
  }

  /**
   * Returns the text of a cluster file with majority quorums, which omits every default. The first
   * two voters are the seed nodes.
   *
   * @param akkaPorts the fixed Akka port of a node, or 0 for any free port
   */
  public static String text(String name, List<Member> nodes, ToIntFunction<Member> akkaPorts) {
    StringBuilder text = new StringBuilder("synod.cluster {\n");
    if (!name.equals(ClusterReader.DEFAULT_NAME)) {
      text.append("  name = ").append(name).append('\n');
    }
    List<String> seeds =
        nodes.stream().filter(node -> node.has(Role.ACCEPTOR)).limit(2).map(Member::name).toList();
    text.append("  seed-nodes = ").append(seeds).append("\n  nodes = [\n");
    for (Member node : nodes) {
      text.append("    { name = ").append(node.name());
      text.append(", host = ").append(ConfigUtil.quoteString(node.host()));
      text.append(port("peer-port", node.peerPort(), ClusterReader.DEFAULT_PEER_PORT));
      text.append(port("akka-port", akkaPorts.applyAsInt(node), 0));
      text.append(port("client-port", node.clientPort(), ClusterReader.DEFAULT_CLIENT_PORT));
      if (node.roles().size() < Role.values().length) {
        text.append(", roles = ").append(node.roles().stream().map(Role::label).toList());
      }
      text.append(" }\n");
    }
    return text.append("  ]\n}\n").toString();
  }

  /** Returns the text of a cluster file with the default name and without fixed Akka ports. */
  public static String text(List<Member> nodes) {
    return text(ClusterReader.DEFAULT_NAME, nodes, node -> 0);
  }

  private static String port(String setting, int port, int byDefault) {
    return port == byDefault ? "" : ", " + setting + " = " + port;
  }

  /** Returns the membership settings if the file has changed and is valid. Blocks. */
  public synchronized Optional<MembershipSettings> readIfChanged() {
    ConfigFiles source = config.joining().file().orElse(null);
    if (source == null) {
      return Optional.empty();
    }
    Path file = source.membersFile().orElseThrow();
    String before = content;
    content = read(source);
    if (content.equals(before)) {
      return Optional.empty();
    }
    try {
      Settings settings = new Settings(source.loadCluster());
      ClusterReader cluster = new ClusterReader(settings);
      settings.requireNoProblem();
      if (!cluster.name().equals(config.clusterName())) {
        throw new ConfigurationException(
            List.of(
                "a cluster keeps its name, so restore "
                    + ClusterReader.NAME
                    + " = "
                    + config.clusterName()));
      }
      // A node that is no longer listed is about to be removed, and has no say in who joins.
      String self = config.self().name();
      if (cluster.nodes().stream().noneMatch(node -> node.name().equals(self))) {
        throw new ConfigurationException(
            List.of(
                "it does not list this node. To remove the node, run \"synod member remove "
                    + self
                    + "\""));
      }
      return Optional.of(
          config.membership(cluster.nodes(), requireNonNull(cluster.quorums()), cluster.allowed()));
    } catch (ConfigurationException e) {
      // At the start, other sources of settings may have completed the file.
      if (before != null) {
        LOG.warn("{} has changed, but is not used: {}", file, e.getMessage());
      }
      return Optional.empty();
    }
  }

  /** Returns the resolved settings as text, which also changes with the files that are included. */
  private static String read(ConfigFiles source) {
    try {
      return source.loadCluster().root().render(ConfigRenderOptions.concise());
    } catch (ConfigurationException e) {
      return e.problems().toString(); // The caller reports each problem once.
    }
  }
}
