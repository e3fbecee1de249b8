package synod.benchmarks.cluster;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.torture.machine.Network;

/**
 * A Synod cluster with a separate network namespace for each node (see {@link Network}). The fault
 * that it injects disconnects a node from all other nodes and from the clients.
 */
public final class IsolatedSynodServers extends LocalSynodServers implements ServerFault {
  private static final Ports PORTS = new Ports(25_520, 8_080);

  /** TLS and tokens aren't needed, because the network is private to these nodes. */
  private static final String SETTINGS =
      "synod.transport = direct\nsynod.security.allow-insecure = on";

  private final Network network;

  private IsolatedSynodServers(LocalCluster cluster, Network network) {
    super(cluster, TargetName.of(TargetName.SYNOD), Security.NONE);
    this.network = network;
  }

  /**
   * Prepares the network and the cluster without starting any node.
   *
   * @throws CommandFailedException if the user lacks permission to create network namespaces, or
   *     this machine doesn't support them
   */
  public static IsolatedSynodServers create(Path directory, int nodes) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    Network network = Network.create("synod-" + ProcessHandle.current().pid(), names);
    List<String> hosts = names.stream().map(network::address).toList();
    List<Ports> ports = Collections.nCopies(nodes, PORTS);
    NodeLauncher launcher =
        new NodeLauncher(
            NodeLauncher.REAL.mainClass(),
            NodeLauncher.REAL.jvmFlags(),
            names.stream().collect(Collectors.toMap(name -> name, network::enter)));
    try {
      return new IsolatedSynodServers(
          LocalCluster.create(directory, hosts, ports, SETTINGS, launcher), network);
    } catch (CommandFailedException e) {
      network.close();
      throw e;
    }
  }

  @Override
  public void strike(Member victim) {
    network.unplug(victim.name());
  }

  @Override
  public void undo(Member victim) {
    network.replug(victim.name());
  }

  @Override
  public synchronized void close() {
    super.close();
    network.close();
  }
}
