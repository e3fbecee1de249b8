package synod.node.cluster;

import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import synod.node.config.NodeConfig;

/**
 * The format versions that the nodes' programs support, from the latest poll only, because a node
 * may have been downgraded since an earlier poll. Not thread-safe.
 */
final class AnnouncedVersions {
  private final Map<String, Integer> versions = new TreeMap<>();

  /** Forgets earlier answers. */
  void clear() {
    versions.clear();
  }

  void heard(String node, int version) {
    versions.put(node, version);
  }

  Map<String, Integer> byNode() {
    return Map.copyOf(versions);
  }

  /** The highest version that every one of these nodes has announced; 0 if one hasn't. */
  int common(Collection<NodeConfig.Node> nodes) {
    return nodes.stream().mapToInt(node -> versions.getOrDefault(node.name(), 0)).min().orElse(0);
  }
}
