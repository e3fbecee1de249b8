package synod.bench.target;

import synod.bench.load.Driver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** A measured target: servers and clients for them. Used by one thread. */
public final class Target implements AutoCloseable {
  private final String name;
  private final Servers servers;
  private final IntFunction<Driver> connecting;
  private final List<Driver> clients = new ArrayList<>();

  /**
   * @param servers possibly shared with other targets
   * @param connecting creates the client with this number, from 0, once the servers are running
   */
  public Target(String name, Servers servers, IntFunction<Driver> connecting) {
    this.name = name;
    this.servers = servers;
    this.connecting = connecting;
  }

  public String name() {
    return name;
  }

  public Servers servers() {
    return servers;
  }

  /** The first clients, each with connections of its own; connects those that are missing. */
  public List<Driver> clients(int count) {
    while (clients.size() < count) {
      clients.add(connecting.apply(clients.size()));
    }
    return List.copyOf(clients.subList(0, count));
  }

  /** Closes the clients, not the servers. */
  @Override
  public void close() {
    clients.forEach(Driver::close);
    clients.clear();
  }
}
