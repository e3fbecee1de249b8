package synod.node.membership;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import synod.node.config.NodeConfig;
import synod.node.peer.Introduction;
import synod.node.peer.channel.Inquiry;
import synod.node.peer.channel.NodeLoop;
import synod.node.peer.channel.PeerPort;
import synod.storage.DamagedData;
import synod.storage.file.StorageRefusedException;

/** Asks the members of a running cluster about that cluster, for a node that has not started. */
public final class RunningCluster {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private RunningCluster() {}

  /**
   * Queries the peer ports of the given nodes until their answers suffice. Blocks.
   *
   * @param config the configuration of the node that asks
   * @param suffices tests the answers of one round
   * @param timeout the time after which no further round begins
   * @return the answers of the last round, in the order of the nodes
   */
  public static List<Introduction> ask(
      NodeConfig config,
      List<NodeConfig.Node> nodes,
      Predicate<List<Introduction>> suffices,
      Duration timeout) {
    NodeLoop loop = new NodeLoop("synod-inquiry");
    PeerPort port = new PeerPort(loop, config.security().tls().map(tls -> tls));
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (true) {
        List<Introduction> answers = new ArrayList<>();
        nodes.stream()
            .map(node -> new InetSocketAddress(node.host(), node.peerPort()))
            .filter(address -> !address.isUnresolved())
            .map(address -> Inquiry.send(port, address, config.fingerprint()))
            .toList()
            .forEach(answer -> answer.join().map(Introduction::decode).ifPresent(answers::add));
        if (suffices.test(answers) || System.nanoTime() - deadline >= 0) {
          return answers;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    } finally {
      loop.stop();
      loop.terminationFuture().awaitUninterruptibly();
    }
  }

  /**
   * Like {@link #ask}, but returns a wanted answer of a cluster that has a quorum among the nodes.
   */
  public static Optional<Introduction> withQuorum(
      NodeConfig config,
      List<NodeConfig.Node> nodes,
      Predicate<Introduction> isWanted,
      Duration timeout) {
    return quorum(ask(config, nodes, all -> quorum(all, isWanted).isPresent(), timeout), isWanted);
  }

  private static Optional<Introduction> quorum(
      List<Introduction> answers, Predicate<Introduction> isWanted) {
    return answers.stream()
        .filter(isWanted)
        .filter(
            one -> {
              List<Introduction> same =
                  answers.stream().filter(it -> it.clusterId().equals(one.clusterId())).toList();
              long voters =
                  same.stream()
                      .filter(Introduction::votes)
                      .map(Introduction::from)
                      .distinct()
                      .count();
              return same.stream().allMatch(it -> voters >= it.quorum());
            })
        .findFirst();
  }

  /**
   * Keeps a member of a running cluster from serving the data of a smaller cluster, which would
   * need none of the other members for a quorum. Blocks for one round of queries, but only if the
   * smaller cluster is a minority of the configured acceptors.
   *
   * @param directory the node's data directory, which is only read
   * @param acceptors the number of acceptors according to that directory
   * @throws StorageRefusedException if the configured peers are a quorum of another cluster, and
   *     have a member at this node's address
   */
  public static void refuseForeignData(NodeConfig config, Path directory, int acceptors) {
    if (2 * acceptors >= config.quorums().size()) {
      return;
    }
    Optional<String> stored = DamagedData.clusterId(directory);
    if (stored.isEmpty()) {
      return;
    }
    NodeConfig.Node self = config.self();
    Optional<Introduction> other =
        withQuorum(
            config,
            config.nodes().stream().filter(node -> !node.name().equals(self.name())).toList(),
            one ->
                !one.clusterId().equals(stored.get())
                    && one.members().stream()
                        .anyMatch(
                            it ->
                                it.host().equals(self.host()) && it.peerPort() == self.peerPort()),
            Duration.ZERO);
    if (other.isPresent()) {
      throw new StorageRefusedException(
          directory
              + " belongs to the cluster "
              + stored.get()
              + ", but this node is a member of the running cluster "
              + other.get().clusterId()
              + ". Start it with the right data directory, or with an empty one to fetch the data again");
    }
  }
}
