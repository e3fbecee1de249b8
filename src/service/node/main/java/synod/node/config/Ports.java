package synod.node.config;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The ports of a node in a local cluster.
 *
 * @param peer the peer port
 * @param client the client port
 */
public record Ports(int peer, int client) {

  /** Returns ports that are currently free on this machine. */
  public static List<Ports> free(int nodes) {
    List<Integer> ports = FreePorts.find(2 * nodes);
    return IntStream.range(0, nodes)
        .mapToObj(i -> new Ports(ports.get(i), ports.get(nodes + i)))
        .toList();
  }
}
