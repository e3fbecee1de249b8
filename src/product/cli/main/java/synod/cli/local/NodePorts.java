package synod.cli.local;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.io.CommandFailedException;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.FreePorts;

/** Options for the ports of a node that joins a local cluster, or that moves within it. */
public final class NodePorts {
  private static final int MAX_PORT = 65_535;

  @Option(names = "--peer-port", paramLabel = "PORT", description = "The port for other nodes.")
  private @Nullable Integer peerPort;

  @Option(names = "--client-port", paramLabel = "PORT", description = "The port for clients.")
  private @Nullable Integer clientPort;

  public boolean isEmpty() {
    return peerPort == null && clientPort == null;
  }

  /**
   * Returns a new node's address as settings of the cluster file. A port that was not given follows
   * those of the other nodes, if that one is free.
   *
   * @throws CommandFailedException if a given port is taken
   */
  public Map<String, ?> forNewNode(LocalCluster cluster) {
    return Map.of(
        "host",
        LocalCluster.LOOPBACK,
        "peer-port",
        peerPort == null ? next(cluster, Member::peerPort) : requireFree(peerPort),
        "client-port",
        clientPort == null ? next(cluster, Member::clientPort) : requireFree(clientPort));
  }

  /**
   * Returns the given ports that differ from a node's, as settings of the cluster file.
   *
   * @throws CommandFailedException if one of them is taken
   */
  public Map<String, Integer> changesOf(Member node) {
    Map<String, Integer> changes = new LinkedHashMap<>();
    if (peerPort != null && peerPort != node.peerPort()) {
      changes.put("peer-port", requireFree(peerPort));
    }
    if (clientPort != null && clientPort != node.clientPort()) {
      changes.put("client-port", requireFree(clientPort));
    }
    return changes;
  }

  private static int next(LocalCluster cluster, ToIntFunction<Member> kind) {
    int port = cluster.nodes().stream().map(LocalNode::config).mapToInt(kind).max().orElse(0) + 1;
    boolean isListed =
        cluster.nodes().stream()
            .map(LocalNode::config)
            .anyMatch(node -> node.peerPort() == port || node.clientPort() == port);
    return port > MAX_PORT
            || isListed
            || Addresses.whyTaken(LocalCluster.LOOPBACK, port).isPresent()
        ? FreePorts.find(1).getFirst()
        : port;
  }

  private static int requireFree(int port) {
    String why =
        port < 1 || port > MAX_PORT
            ? "it is not between 1 and " + MAX_PORT
            : Addresses.whyTaken(LocalCluster.LOOPBACK, port).orElse(null);
    if (why != null) {
      throw new CommandFailedException("port %d cannot be used: %s".formatted(port, why));
    }
    return port;
  }
}
