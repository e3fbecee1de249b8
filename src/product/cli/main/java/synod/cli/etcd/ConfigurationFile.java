package synod.cli.etcd;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import synod.cli.etcd.FlagTable.Flag;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.platform.text.ByteOrderMark;

/**
 * Reads etcd's configuration file, in YAML or JSON, as flags. Only the syntax tree is built, so
 * values keep their text and the file cannot make the parser instantiate a class.
 */
final class ConfigurationFile {
  /** Maps each group of keys to the prefix of the corresponding flags. */
  private static final Map<String, String> GROUPS =
      Map.of(
          "client-transport-security", "",
          "peer-transport-security", "peer-",
          "socket-options", "socket-",
          "discovery-config", "");

  /** Maps keys (including the group prefix) to flag names, where the two differ. */
  private static final Map<String, String> RENAMED =
      Map.of(
          "allowed-cn", "client-cert-allowed-cn",
          "allowed-hostname", "client-cert-allowed-hostname",
          "peer-allowed-cn", "peer-cert-allowed-cn",
          "peer-allowed-hostname", "peer-cert-allowed-hostname",
          "experimental-snapshot-catch-up-entries", "snapshot-catchup-entries");

  private final Path file;
  private final BiConsumer<Flag, String> flags;
  private final Consumer<String> unknown;

  private ConfigurationFile(Path file, BiConsumer<Flag, String> flags, Consumer<String> unknown) {
    this.file = file;
    this.flags = flags;
    this.unknown = unknown;
  }

  /**
   * Reads the file.
   *
   * @param flags receives each flag that has a value
   * @param unknown receives each key that names no flag; etcd ignores such keys too
   * @throws CommandFailedException if the file cannot be read or is malformed
   */
  static void read(Path file, BiConsumer<Flag, String> flags, Consumer<String> unknown) {
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    try {
      String text = ByteOrderMark.strip(Files.readString(file));
      // JSON may be indented with tabs, which YAML forbids. JSON has no literal tabs anywhere else.
      String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
      Node root = new Yaml(options).compose(new StringReader(yaml));
      if (root != null) {
        new ConfigurationFile(file, flags, unknown).readGroup(root, "");
      }
    } catch (MarkedYAMLException e) {
      throw new CommandFailedException(
          file + ":" + (e.getProblemMark().getLine() + 1) + ": " + e.getProblem(), e);
    } catch (IOException | YAMLException e) {
      throw new CommandFailedException(
          "--config-file " + file + " cannot be read: " + Causes.message(e), e);
    }
  }

  /**
   * @param group the group's key; empty at the top level
   */
  private void readGroup(Node node, String group) {
    if (node.getTag().equals(Tag.NULL)) {
      return;
    }
    if (!(node instanceof MappingNode mapping)) {
      throw expected(node, "settings like \"name: value\"");
    }
    for (NodeTuple entry : mapping.getValue()) {
      String key = scalar(entry.getKeyNode());
      String name = GROUPS.getOrDefault(group, "") + key;
      Optional<Flag> flag = FlagTable.find(RENAMED.getOrDefault(name, name));
      if (group.isEmpty() && GROUPS.containsKey(key)) {
        readGroup(entry.getValueNode(), key);
      } else if (flag.isPresent()) {
        readValue(flag.get(), entry.getValueNode());
      } else {
        unknown.accept(group.isEmpty() ? key : group + "." + key);
      }
    }
  }

  private void readValue(Flag flag, Node node) {
    String value =
        node instanceof SequenceNode list
            ? list.getValue().stream().map(this::scalar).collect(Collectors.joining(","))
            : scalar(node);
    if (!value.isEmpty()) {
      // In a configuration file, etcd expects durations as numbers of nanoseconds.
      boolean isNanos = flag.value().equals("DURATION") && value.matches("-?\\d+");
      flags.accept(flag, isNanos ? value + "ns" : value);
    }
  }

  private String scalar(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw expected(node, "a value or a list of values");
    }
    return node.getTag().equals(Tag.NULL) ? "" : scalar.getValue().strip();
  }

  private CommandFailedException expected(Node node, String what) {
    return new CommandFailedException(
        file + ":" + (node.getStartMark().getLine() + 1) + ": expected " + what);
  }
}
