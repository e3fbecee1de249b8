package synod.net;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * The new clients whose requests wait for their first response. Such a client may repeat its
 * request, whereas a connection in the {@link Backlog} costs nothing. Confined to the event loop.
 *
 * <p>Invariant: a connection counts at most once, and only during its first {@link #NEW_FOR}.
 * Whatever the clients do, and even if the cluster answers nothing, this limit therefore lets a
 * full backlog start within gRPC's connection timeout of 20 s.
 */
final class UnansweredClients {
  static final int MAX = 256;

  static final Duration NEW_FOR = Duration.ofSeconds(1);

  /** Also holds connections that have ceased to count since the last {@link #recount}. */
  private final Set<Connection> connections = new HashSet<>();

  /** The result of the last {@link #recount}, for other threads. */
  private volatile int count;

  /** Records that an authenticated client has begun a request. */
  void asked(Connection connection) {
    if (connection.isYoungerThan(NEW_FOR)) {
      connections.add(connection);
    }
  }

  void closed(Connection connection) {
    if (connections.remove(connection) && connections.isEmpty()) {
      count = 0;
    }
  }

  int recount() {
    connections.removeIf(each -> !each.isYoungerThan(NEW_FOR) || !each.awaitsResponse());
    count = connections.size();
    return count;
  }

  /** Thread-safe. */
  int lastCount() {
    return count;
  }
}
