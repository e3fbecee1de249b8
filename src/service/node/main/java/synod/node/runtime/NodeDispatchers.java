package synod.node.runtime;

import akka.actor.typed.DispatcherSelector;

/** The dispatchers that {@code actor-system.conf} defines for a node. */
public final class NodeDispatchers {
  /** The dispatcher for actors and tasks that block on the disk. */
  public static final DispatcherSelector STORAGE =
      DispatcherSelector.fromConfig("synod.storage-dispatcher");

  /**
   * The dispatcher whose single thread runs the roles and the peer I/O. Its tasks must not block.
   */
  public static final DispatcherSelector LOOP =
      DispatcherSelector.fromConfig("synod.loop-dispatcher");

  private NodeDispatchers() {}
}
