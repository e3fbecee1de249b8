package synod.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.io.CommandFailedException;
import synod.cli.io.UsageException;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.FreePorts;
import synod.node.config.Ports;
import synod.platform.concurrent.Causes;

/**
 * Options for creating a local cluster. The ports that it chooses stay claimed until it is closed,
 * which should be after the nodes have started.
 */
public final class NewClusterOptions implements AutoCloseable {
  private static final int DEFAULT_NODES = 5;
  private static final int MAX_NODES = 15;
  private static final int MAX_PORT = 65_535;

  /** The usual ports of the first node. */
  private static final Ports USUAL = new Ports(25521, 8081);

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description =
          "Number of nodes in a new cluster (5). Without any option for nodes or ports, a new cluster follows an edited cluster.conf.")
  private @Nullable Integer nodes;

  @Option(
      names = "--free-ports",
      description = "Give a new cluster free ports, even if the usual ports are not taken.")
  private boolean freePorts;

  @Option(
      names = "--peer-port",
      paramLabel = "PORT",
      description = "Peer port of the first node of a new cluster (25521 if it is free).")
  private @Nullable Integer peerPort;

  @Option(
      names = "--client-port",
      paramLabel = "PORT",
      description = "Client port of the first node of a new cluster (8081 if it is free).")
  private @Nullable Integer clientPort;

  private final Ports usual;

  /**
   * Ports look free until the nodes have started. So that simultaneous commands do not choose the
   * same ones, only the command that has bound this socket may take the usual ports.
   */
  private final Socket claim = new Socket();

  public NewClusterOptions() {
    this(USUAL);
  }

  NewClusterOptions(Ports usual) {
    this.usual = usual;
  }

  /** Whether any option was given. */
  public boolean describesNodes() {
    return nodes != null || freePorts || peerPort != null || clientPort != null;
  }

  private int count() {
    if (nodes != null && (nodes < 1 || nodes > MAX_NODES)) {
      throw new UsageException("--nodes must lie between 1 and " + MAX_NODES + ", not " + nodes);
    }
    return nodes == null ? DEFAULT_NODES : nodes;
  }

  /**
   * Returns the ports of each node: those that were asked for, or else the usual ones, or else free
   * ones.
   *
   * @param warn receives a message if usual ports for clients are taken
   * @throws CommandFailedException if a port that was asked for is taken
   */
  List<Ports> choosePorts(Consumer<String> warn) {
    List<Integer> peers = asked("--peer-port", peerPort);
    List<Integer> clients = asked("--client-port", clientPort);
    boolean mayBeUsual = !freePorts && claimUsualPorts();
    peers = peers.isEmpty() ? usualOrFree(usual.peer(), mayBeUsual) : peers;
    clients = clients.isEmpty() ? usualOrFree(usual.client(), mayBeUsual) : clients;
    if (clientPort == null && !freePorts && clients.get(0) != usual.client()) {
      warn.accept("usual ports are taken, so this cluster gets free ones, and keeps them");
      warn.accept("WARNING: the addresses in the README belong to something else");
    }
    List<Ports> ports = new ArrayList<>();
    for (int i = 0; i < count(); i++) {
      ports.add(new Ports(peers.get(i), clients.get(i)));
    }
    return ports;
  }

  /** Returns the consecutive ports that an option asks for; empty if it was not given. */
  private List<Integer> asked(String option, @Nullable Integer first) {
    if (first == null) {
      return List.of();
    }
    int highest = MAX_PORT + 1 - count();
    if (first < 1 || first > highest) {
      throw new UsageException(option + " must lie between 1 and " + highest + ", not " + first);
    }
    for (int port : from(first)) {
      Addresses.whyTaken(LocalCluster.LOOPBACK, port)
          .ifPresent(
              why -> {
                throw new CommandFailedException(
                    "%s: port %d cannot be used: %s. Name another port, or leave the option out"
                        .formatted(option, port, why));
              });
    }
    return from(first);
  }

  private List<Integer> usualOrFree(int first, boolean mayBeUsual) {
    boolean areFree =
        mayBeUsual
            && from(first).stream()
                .allMatch(port -> Addresses.whyTaken(LocalCluster.LOOPBACK, port).isEmpty());
    return areFree ? from(first) : FreePorts.find(count());
  }

  private List<Integer> from(int first) {
    return IntStream.range(first, first + count()).boxed().toList();
  }

  private boolean claimUsualPorts() {
    try {
      claim.bind(new InetSocketAddress(LocalCluster.LOOPBACK, usual.peer() - 1));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  /**
   * Checks that an existing cluster is what the options ask for.
   *
   * @throws CommandFailedException if it is not
   */
  public void requireMatch(LocalCluster cluster) {
    Member first = cluster.nodes().get(0).config();
    String has = "the cluster in " + cluster.directory() + " has ";
    String advice = "; use another --dir for a new one";
    if (nodes != null && count() != cluster.nodes().size()) {
      throw new CommandFailedException(
          "%s%d nodes, not %d%s, or run \"synod cluster add\""
              .formatted(has, cluster.nodes().size(), nodes, advice));
    }
    if (differs(peerPort, first.peerPort(), usual.peer())
        || differs(clientPort, first.clientPort(), usual.client())) {
      throw new CommandFailedException(
          "%sthe peer ports from %d and the client ports from %d, and keeps them%s"
              .formatted(has, first.peerPort(), first.clientPort(), advice));
    }
  }

  private boolean differs(@Nullable Integer asked, int actual, int usualPort) {
    return asked == null ? freePorts && actual == usualPort : asked != actual;
  }

  @Override
  public void close() {
    try {
      claim.close();
    } catch (IOException e) {
      throw new CommandFailedException("cannot release a port: " + Causes.message(e), e);
    }
  }
}
