package synod.cli.local;

import synod.cli.io.CommandFailedException;

/** Thrown when the process of a node exits while a command waits for that node. */
final class NodeExitedException extends CommandFailedException {
  private static final long serialVersionUID = 1L;

  private final String node;

  NodeExitedException(LocalNode node, String message) {
    super(message);
    this.node = node.name();
  }

  String node() {
    return node;
  }
}
