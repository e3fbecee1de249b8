package synod.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A bounded set of open connections. Above the limit, the oldest connection is closed, so that
 * strangers who hold connections open cannot keep a peer out. Confined to the loop's thread.
 */
final class ConnectionLimit {
  private final int limit;
  private final Set<Channel> connections = new LinkedHashSet<>();
  private final ChannelFutureListener onClose = closed -> connections.remove(closed.channel());

  ConnectionLimit(int limit) {
    this.limit = limit;
  }

  /** Adds a connection. A connection that is already in the set keeps its age. */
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
