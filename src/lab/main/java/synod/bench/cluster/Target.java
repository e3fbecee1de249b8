package synod.bench.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import synod.bench.load.Driver;

/** A cluster under test, together with the clients that send requests to it. Not thread-safe. */
public final class Target implements AutoCloseable {
  private final String name;
  private final Servers servers;
  private final IntFunction<Driver> connecting;
  private final List<Driver> clients = new ArrayList<>();

  /**
   * @param servers the cluster, which may be shared with other targets
   * @param connecting creates the client for a given zero-based number, once the servers are
   *     running
   */
  public Target(String name, Servers servers, IntFunction<Driver> connecting) {
    this.name = name;
    this.servers = servers;
    this.connecting = connecting;
  }

  /** Returns a target whose clients use the leader, and are of the kind that the name selects. */
  public static Target atLeader(String name, Servers servers) {
    return new Target(
        name, servers, number -> TargetName.of(name).connect(List.of(servers.leader())));
  }

  public String name() {
    return name;
  }

  public Servers servers() {
    return servers;
  }

  /**
   * Returns the first {@code count} clients, creating them if necessary. Each client has its own
   * connections and is prepared for its share of the in-flight operations.
   */
  public List<Driver> clients(int count, int outstanding) {
    while (clients.size() < count) {
      clients.add(connecting.apply(clients.size()));
    }
    List<Driver> first = List.copyOf(clients.subList(0, count));
    first.forEach(client -> client.prepare((outstanding + count - 1) / count));
    return first;
  }

  /** Calls {@link Driver#end} on all clients. */
  public void endLoad() throws InterruptedException {
    for (Driver client : clients) {
      client.end();
    }
  }

  /** Closes the clients, not the servers. */
  @Override
  public void close() {
    clients.forEach(Driver::close);
    clients.clear();
  }
}
