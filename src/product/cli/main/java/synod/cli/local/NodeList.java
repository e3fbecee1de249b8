package synod.cli.local;

import static java.util.stream.Collectors.joining;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.parser.ConfigDocument;
import com.typesafe.config.parser.ConfigDocumentFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import synod.cli.io.CommandFailedException;
import synod.node.config.ConfigReader;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;

/**
 * An edit of the nodes in a local cluster's file. The file's other settings and their comments are
 * kept. Each instance is a valid list, so a command can check its edit before it changes anything.
 */
public final class NodeList {
  private static final String NODES = "synod.cluster.nodes";
  private static final String SEEDS = "synod.cluster.seed-nodes";
  private static final ConfigRenderOptions HOCON = ConfigRenderOptions.concise().setJson(false);

  private final LocalFiles files;
  private final Config config;

  private NodeList(LocalFiles files, Config config) {
    ConfigReader.nodes(config);
    this.files = files;
    this.config = config;
  }

  public static NodeList of(LocalCluster cluster) {
    LocalFiles files = new LocalFiles(cluster.directory());
    return new NodeList(files, files.load());
  }

  /**
   * Changes some settings of a node, or appends the node.
   *
   * @throws synod.node.config.ConfigurationException if the result is invalid
   */
  public NodeList with(String name, Map<String, ?> settings) {
    List<ConfigObject> nodes = new ArrayList<>(config.getObjectList(NODES));
    ConfigObject changes =
        ConfigValueFactory.fromMap(settings, "the command line")
            .withValue("name", ConfigValueFactory.fromAnyRef(name, "the command line"));
    if (nodes.stream().noneMatch(node -> nameOf(node).equals(name))) {
      nodes.add(changes);
    }
    nodes.replaceAll(node -> nameOf(node).equals(name) ? changes.withFallback(node) : node);
    return new NodeList(files, config.withValue(NODES, ConfigValueFactory.fromIterable(nodes)));
  }

  /**
   * Leaves out nodes, also as seed nodes.
   *
   * @throws synod.node.config.ConfigurationException if the result is invalid
   */
  public NodeList without(List<String> names) {
    List<? extends ConfigObject> nodes =
        config.getObjectList(NODES).stream().filter(node -> !names.contains(nameOf(node))).toList();
    Config edited = config.withValue(NODES, ConfigValueFactory.fromIterable(nodes));
    if (config.hasPath(SEEDS) && config.getStringList(SEEDS).stream().anyMatch(names::contains)) {
      List<String> seeds = nodes.stream().map(NodeList::nameOf).limit(2).toList();
      edited = edited.withValue(SEEDS, ConfigValueFactory.fromIterable(seeds));
    }
    return new NodeList(files, edited);
  }

  /** Writes the file. Running nodes read it again by themselves. */
  public void save() {
    String nodes =
        config.getObjectList(NODES).stream()
            .map(NodeList::line)
            .collect(joining("\n  ", "[\n  ", "\n]"));
    ConfigDocument file =
        ConfigDocumentFactory.parseFile(files.cluster().toFile()).withValueText(NODES, nodes);
    if (config.hasPath(SEEDS)) {
      String seeds =
          config.getList(SEEDS).stream()
              .map(seed -> seed.render(HOCON))
              .collect(joining(", ", "[", "]"));
      file = file.withValueText(SEEDS, seeds);
    }
    try {
      DurableFiles.replace(files.cluster(), file.render());
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot write " + files.cluster() + ": " + Causes.message(e), e);
    }
  }

  private static String line(ConfigObject node) {
    return node.entrySet().stream()
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(NodeList::position)))
        .map(setting -> setting.getKey() + " = " + setting.getValue().render(HOCON))
        .collect(joining(", ", "{ ", " }"));
  }

  private static int position(String key) {
    return List.of("name", "host", "peer-port", "akka-port", "client-port", "roles").indexOf(key);
  }

  private static String nameOf(ConfigObject node) {
    return node.toConfig().getString("name");
  }
}
