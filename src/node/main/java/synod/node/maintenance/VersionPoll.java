package synod.node.maintenance;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import synod.model.internal.Command;
import synod.node.config.NodeConfig;
import synod.node.runtime.NodeContext;

/**
 * Finds the highest format version that all nodes support. Only the latest poll counts, because a
 * node may have been downgraded since an earlier one. Not thread-safe.
 */
final class VersionPoll {
  private final NodeContext node;
  private final Map<String, Integer> versions = new TreeMap<>();

  VersionPoll(NodeContext node) {
    this.node = node;
  }

  /** Publishes the answers in the node's status, and then clears them. */
  void finish() {
    node.status().announcedVersions(versions);
    versions.clear();
  }

  /** Records a node's answer. Returns a command to raise the version if all nodes support it. */
  Optional<Command> heard(String from, int version, List<NodeConfig.Node> members) {
    versions.put(from, version);
    int common =
        members.stream()
            .mapToInt(member -> versions.getOrDefault(member.name(), 0))
            .min()
            .orElse(0);
    return common > node.state().replica().view().clusterVersion()
        ? Optional.of(new Command.RaiseVersion(common))
        : Optional.empty();
  }
}
