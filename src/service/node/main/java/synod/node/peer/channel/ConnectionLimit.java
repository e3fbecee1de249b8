package synod.node.peer.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A bounded set of open connections. When the limit is exceeded, the oldest connection is closed,
 * so that an attacker cannot lock out a peer by holding connections open. Confined to the event
 * loop thread.
 */
final class ConnectionLimit {
  private final int limit;
  private final Set<Channel> connections = new LinkedHashSet<>();
  private final ChannelFutureListener onClose = closed -> connections.remove(closed.channel());

  ConnectionLimit(int limit) {
    this.limit = limit;
  }

  /** Adds a connection. Adding a connection again does not reset its age. */
  void add(Channel connection) {
    if (connections.add(connection)) {
      connection.closeFuture().addListener(onClose);
    }
    if (connections.size() > limit) {
      Channel oldest = connections.iterator().next();
      remove(oldest);
      oldest.close();
    }
  }

  void remove(Channel connection) {
    if (connections.remove(connection)) {
      connection.closeFuture().removeListener(onClose);
    }
  }

  boolean contains(Channel connection) {
    return connections.contains(connection);
  }
}
