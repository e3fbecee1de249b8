package synod.net;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connections that are not admitted: new connections, those without valid credentials, and
 * those of monitoring ports. They borrow the memory that admitted clients leave free, so a whole
 * fleet can wait for its handshakes and logins. Confined to the event loop, except for {@link
 * #bytes}.
 */
final class UnauthenticatedConnections {
  /** The most that unauthenticated clients may hold with any heap, in and outside the heap. */
  static final long MAX_BYTES = 128 << 20;

  /**
   * Maximum number of open requests on one connection. It is the smallest limit that RFC 9113
   * recommends, and keeps an unauthenticated client from slowing down Netty's table of streams with
   * colliding IDs.
   */
  static final int MAX_STREAMS = 100;

  /** The memory of an idle connection whose client has filled the table of header compression. */
  static final int CONNECTION_BYTES = 24 << 10;

  /** Least recently used first. */
  private final Set<Connection> connections = new LinkedHashSet<>();

  private final Map<String, Long> bytesOfAddress = new HashMap<>();
  private volatile long bytes;

  /** Adds a connection, or marks it as the most recently used one. */
  void touch(Connection connection) {
    connections.remove(connection);
    connections.add(connection);
  }

  void remove(Connection connection) {
    connections.remove(connection);
  }

  int size() {
    return connections.size();
  }

  boolean isEmpty() {
    return connections.isEmpty();
  }

  /** The memory of all these connections. Thread-safe. */
  long bytes() {
    return bytes;
  }

  /** Increases or decreases the memory that an address holds. */
  void count(String address, long more) {
    long total = bytes + more;
    bytes = total;
    if (more != 0 && bytesOfAddress.merge(address, more, Long::sum) == 0) {
      bytesOfAddress.remove(address);
    }
  }

  /**
   * Chooses the connection to evict, from the addresses that hold the most. That is the least
   * recently used one that does not wait for the node. If all of them wait, it is the newest, so
   * that the handshakes and logins that have begun can finish. There must be a connection.
   */
  Connection evictionCandidate() {
    Connection chosen = null;
    long most = -1;
    for (Connection each : connections) {
      // Small differences between addresses must not decide, so only whole connections count.
      long share = bytesOfAddress.getOrDefault(each.address, 0L) / (2 * CONNECTION_BYTES);
      if (share > most || (share == most && requireNonNull(chosen).waitsForNode())) {
        chosen = each;
        most = share;
      }
    }
    return requireNonNull(chosen);
  }
}
