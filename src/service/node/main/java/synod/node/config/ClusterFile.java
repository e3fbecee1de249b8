package synod.node.config;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.log.Log;
import synod.membership.MembershipSettings;

/**
 * Reads the list of nodes again while a node runs, so that the members can list a new node without
 * a restart. Thread-safe.
 */
public final class ClusterFile {
  /** The pause between two checks of a running node. */
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Log LOG = Log.of(ClusterFile.class);

  private static final String NAME = "synod.cluster.name";

  private final NodeConfig config;

  /** The file's settings at the last check; null before the first check. */
  private @Nullable String content;

  public ClusterFile(NodeConfig config) {
    this.config = config;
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
      Config read =
          source
              .loadCluster()
              .withFallback(ConfigFactory.parseMap(Map.of(NAME, config.clusterName())));
      Settings settings = new Settings(read);
      ClusterReader cluster = new ClusterReader(settings);
      if (!settings.problems().isEmpty()) {
        throw new ConfigurationException(settings.problems());
      }
      if (!read.getString(NAME).equals(config.clusterName())) {
        throw new ConfigurationException(
            List.of("a cluster keeps its name, so restore " + NAME + " = " + config.clusterName()));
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
