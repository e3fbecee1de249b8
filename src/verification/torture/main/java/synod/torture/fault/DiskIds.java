package synod.torture.fault;

import java.util.HashMap;
import java.util.Map;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;

/**
 * Checks that no intact disk gives up its ID. The cluster would repair a single such disk, so no
 * other check would notice. Used by one thread.
 */
final class DiskIds {
  private final Map<String, String> expected = new HashMap<>();

  /** Fails the run if a member's disk ID has changed since the previous call. */
  void requireUnchanged(LocalNode node) {
    String id = DataDirectories.record(node).disk();
    String before = expected.putIfAbsent(node.name(), id);
    if (before != null && !before.equals(id)) {
      throw new CommandFailedException(
          "the intact disk of %s has given up its ID %s; see %s"
              .formatted(node.name(), before, node.log()));
    }
  }

  /** Accepts the ID with which a node has recovered from a fault of its disk. */
  void replaced(LocalNode node, String id) {
    expected.put(node.name(), id);
  }
}
