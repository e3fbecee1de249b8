package synod.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import synod.cli.io.CancelledException;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.paxos.Role;

/**
 * One start of a local cluster. A node that cannot start makes the start fail, but the other nodes
 * keep running. If they can serve without that node, the start first waits until they do.
 */
final class ClusterStart {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final LocalCluster cluster;
  private final Consumer<String> progress;

  /** Why each failed node is not running, by name. */
  private final Map<String, String> failures = new LinkedHashMap<>();

  ClusterStart(LocalCluster cluster, Consumer<String> progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  /** See {@link LocalCluster#start(Duration, Consumer)}. */
  void run(Duration timeout) {
    for (LocalNode node : cluster.nodes()) {
      cluster.whyBlocked(node).ifPresent(why -> failures.put(node.name(), why));
    }
    // So many taken ports suggest another user's cluster, which these nodes must not contact.
    if (2 * failures.size() >= cluster.nodes().size()) {
      throw new CommandFailedException(failures.values().iterator().next());
    }
    List<LocalNode> started = remaining().stream().filter(LocalNode::start).toList();
    if (!started.isEmpty()) {
      progress.accept("starting " + LocalCluster.names(started) + " in " + cluster.directory());
    }
    List<String> errors = new ArrayList<>();
    boolean serves = false;
    try {
      serves = awaitRemaining(timeout);
    } catch (CancelledException e) {
      started.forEach(LocalNode::terminate);
      started.forEach(node -> node.stop(STOP_TIMEOUT));
      throw e;
    } catch (CommandFailedException timedOut) {
      errors.add(timedOut.getMessage());
    }
    errors.addAll(0, failures.values());
    if (!errors.isEmpty()) {
      reportRemaining(serves);
      throw new CommandFailedException(String.join(System.lineSeparator(), errors));
    }
  }

  private List<LocalNode> remaining() {
    return cluster.nodes().stream().filter(node -> !failures.containsKey(node.name())).toList();
  }

  /** Returns whether the remaining nodes serve. */
  private boolean awaitRemaining(Duration timeout) {
    while (failures.isEmpty() || canServeWithoutFailed()) {
      try {
        NodeWaits.await(remaining(), timeout, progress, LocalNode::whyNotServingItself);
        return true;
      } catch (NodeExitedException e) {
        failures.put(e.node(), e.getMessage());
      }
    }
    return false;
  }

  /** A new cluster needs all of its acceptors, and an existing one needs a majority. */
  private boolean canServeWithoutFailed() {
    return 2 * acceptors(remaining()) > acceptors(cluster.nodes())
        && remaining().stream()
            .anyMatch(node -> OwnNodes.clusterId(node.dataDirectory()).isPresent());
  }

  private static long acceptors(List<LocalNode> nodes) {
    return nodes.stream().filter(node -> node.config().has(Role.ACCEPTOR)).count();
  }

  private void reportRemaining(boolean serves) {
    String running = LocalCluster.names(remaining().stream().filter(LocalNode::isAlive).toList());
    String failed = String.join(" ", failures.keySet());
    String directory = Text.shellWord(cluster.directory());
    if (serves) {
      progress.accept(
          "the cluster serves with %s. To go on without %s, run \"synod cluster remove %s --dir %s\""
              .formatted(running, String.join(", ", failures.keySet()), failed, directory));
    } else if (!running.isEmpty()) {
      progress.accept(
          "still running: %s. To stop the cluster, run \"synod cluster stop --dir %s\""
              .formatted(running, directory));
    }
  }
}
