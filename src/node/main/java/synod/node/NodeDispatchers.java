package synod.node;

import akka.actor.typed.DispatcherSelector;

/** The dispatchers that {@code application.conf} defines for a node. */
final class NodeDispatchers {
  /** The dispatcher for actors and tasks that block on the disk. */
  static final DispatcherSelector STORAGE =
      DispatcherSelector.fromConfig("synod.storage-dispatcher");

  /**
   * The thread of the roles, which is the one that serves the channels. Nothing on it may block.
   */
  static final DispatcherSelector LOOP = DispatcherSelector.fromConfig("synod.loop-dispatcher");

  private NodeDispatchers() {}
}
