package synod.benchmarks.cluster;

import java.util.List;
import java.util.function.Supplier;
import synod.benchmarks.load.Driver;

/** A cluster under test, together with the client that sends requests to it. Not thread-safe. */
public final class Target implements AutoCloseable {
  private final String name;
  private final Servers servers;
  private final Supplier<Driver> connecting;
  private Driver client;

  /**
   * @param servers the cluster, which may be shared with other targets
   * @param connecting creates the client once the servers are running
   */
  public Target(String name, Servers servers, Supplier<Driver> connecting) {
    this.name = name;
    this.servers = servers;
    this.connecting = connecting;
  }

  /** Returns a target whose client uses the leader, and is of the kind that the name selects. */
  public static Target atLeader(String name, Servers servers) {
    return new Target(name, servers, () -> TargetName.of(name).connect(List.of(servers.leader())));
  }

  /** Like {@link #atLeader}, for a node that does not lead. */
  public static Target atFollower(String name, Servers servers) {
    return new Target(
        name,
        servers,
        () -> TargetName.of(name).connect(List.of(servers.without(servers.leader()).getFirst())));
  }

  public String name() {
    return name;
  }

  public Servers servers() {
    return servers;
  }

  /** Returns the client, and connects it if necessary. */
  public Driver client() {
    if (client == null) {
      client = connecting.get();
    }
    return client;
  }

  /** Calls {@link Driver#end} on the client. */
  public void endLoad() throws InterruptedException {
    if (client != null) {
      client.end();
    }
  }

  /** Closes the client, not the servers. */
  @Override
  public void close() {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
