package synod.node.cluster;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import synod.node.config.NodeConfig;
import synod.node.runtime.Introduction;
import synod.wire.Inquiry;
import synod.wire.NodeLoop;
import synod.wire.PeerPort;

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
            .map(node -> new InetSocketAddress(node.host(), node.akkaPort()))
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
}
