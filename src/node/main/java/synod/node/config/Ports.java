package synod.node.config;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The ports of a node of a local cluster.
 *
 * @param akka for the other nodes
 * @param http for clients
 * @param etcd for clients of etcd; 0 for the default
 */
public record Ports(int akka, int http, int etcd) {
  /** With the default port for clients of etcd. */
  public Ports(int akka, int http) {
    this(akka, http, 0);
  }

  /** Consecutive ports for this many nodes. */
  public static List<Ports> from(int akka, int http, int nodes) {
    return IntStream.range(0, nodes).mapToObj(i -> new Ports(akka + i, http + i)).toList();
  }

  /** Ports at which nobody on this machine listens now. */
  public static List<Ports> free(int nodes) {
    List<Integer> ports = FreePorts.find(3 * nodes);
    return IntStream.range(0, nodes)
        .mapToObj(i -> new Ports(ports.get(i), ports.get(nodes + i), ports.get(2 * nodes + i)))
        .toList();
  }
}
