package synod.node.runtime;

import akka.actor.typed.DispatcherSelector;

/** The dispatchers that {@code application.conf} defines for a node. */
public final class NodeDispatchers {
  /** The dispatcher for actors and tasks that block on the disk. */
  public static final DispatcherSelector STORAGE =
      DispatcherSelector.fromConfig("synod.storage-dispatcher");

  /** The thread that runs the roles and serves the channels. Nothing on it may block. */
  public static final DispatcherSelector LOOP =
      DispatcherSelector.fromConfig("synod.loop-dispatcher");

  private NodeDispatchers() {}
}
