package synod.node.config;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The ports of a node in a local cluster.
 *
 * @param peer the peer port
 * @param client the client port
 * @param etcd the port for etcd clients; 0 for the default
 */
public record Ports(int peer, int client, int etcd) {
  /** Uses the default port for etcd clients. */
  public Ports(int peer, int client) {
    this(peer, client, 0);
  }

  /** Returns ports that are currently free on this machine. */
  public static List<Ports> free(int nodes) {
    List<Integer> ports = FreePorts.find(3 * nodes);
    return IntStream.range(0, nodes)
        .mapToObj(i -> new Ports(ports.get(i), ports.get(nodes + i), ports.get(2 * nodes + i)))
        .toList();
  }
}
