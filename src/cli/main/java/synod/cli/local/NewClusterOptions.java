package synod.cli.local;

import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.node.config.Ports;

/** Options for creating a local cluster. */
public final class NewClusterOptions {
  private static final int DEFAULT_NODES = 5;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes in a new cluster (5).")
  private @Nullable Integer nodes;

  @Option(
      names = "--witnesses",
      paramLabel = "NODE",
      split = ",",
      description = "The nodes of a new cluster that vote, but store no keys.")
  private List<String> witnesses = List.of();

  @Option(names = "--free-ports", description = "Use free ports instead of the default ports.")
  private boolean freePorts;

  @Option(
      names = "--peer-port",
      paramLabel = "PORT",
      defaultValue = "25521",
      description = "Peer port of the first node (${DEFAULT-VALUE}).")
  private int peerPort;

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      defaultValue = "8081",
      description = "Client port of the first node (${DEFAULT-VALUE}).")
  private int clientPort;

  /** Requested number of nodes; null if not given. */
  public @Nullable Integer nodes() {
    return nodes;
  }

  /** The names of the nodes that are only acceptors. */
  public List<String> witnesses() {
    return witnesses;
  }

  /** The ports of each node. */
  public List<Ports> ports() {
    int count = nodes == null ? DEFAULT_NODES : nodes;
    return freePorts ? Ports.free(count) : Ports.from(peerPort, clientPort, count);
  }
}
