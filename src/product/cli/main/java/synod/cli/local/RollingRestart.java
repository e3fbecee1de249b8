package synod.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import synod.cli.io.CommandFailedException;

/**
 * Restarts the nodes of a local cluster one at a time, without downtime. A node is restarted only
 * while the cluster's health allows it to stop. The leader is restarted last, so that leadership
 * moves only once.
 */
public final class RollingRestart {
  private RollingRestart() {}

  /**
   * Restarts all nodes, and returns the names of the nodes that had to be killed.
   *
   * @param starting starts a node's process; throws if no more nodes may be started
   * @param startTimeout how long a restarted node may take to become available
   * @param stopTimeout how long a node may take to stop before it is killed
   * @param progress receives progress messages, one line each
   * @throws CommandFailedException if a node isn't running at the start or doesn't recover after
   *     its restart; the remaining nodes are not touched
   */
  public static List<String> run(
      LocalCluster cluster,
      Consumer<LocalNode> starting,
      Duration startTimeout,
      Duration stopTimeout,
      Consumer<String> progress) {
    for (LocalNode node : cluster.nodes()) {
      if (node.state() != LocalNode.ProcessState.RUNNING) {
        throw new CommandFailedException(
            "%s is %s: all nodes must be running before one is restarted"
                .formatted(node.name(), node.state().label()));
      }
    }
    cluster.awaitHealthy(cluster.nodes(), startTimeout, progress);
    List<String> killed = new ArrayList<>();
    for (LocalNode node : leaderLast(cluster)) {
      cluster.awaitStoppable(node, startTimeout, progress);
      long begin = System.nanoTime();
      boolean ended = node.stop(stopTimeout);
      long stopped = System.nanoTime();
      if (!ended) {
        killed.add(node.name());
      }
      starting.accept(node);
      cluster.awaitHealthy(List.of(node), startTimeout, progress);
      progress.accept(
          String.format(
              Locale.ROOT,
              "restarted %s: %s after %.1f s, serves again after %.1f s",
              node.name(),
              ended ? "ended" : "KILLED",
              (stopped - begin) / 1e9,
              (System.nanoTime() - begin) / 1e9));
    }
    return killed;
  }

  private static List<LocalNode> leaderLast(LocalCluster cluster) {
    List<LocalNode> order = new ArrayList<>(cluster.nodes());
    Optional<LocalNode> leader = cluster.leader();
    leader.ifPresent(order::remove);
    leader.ifPresent(order::add);
    return order;
  }
}
