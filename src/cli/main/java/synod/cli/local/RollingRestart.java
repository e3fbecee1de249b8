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
 * while all other nodes are healthy. The leader is restarted last, so that leadership moves only
 * once.
 */
public final class RollingRestart {
  private final LocalCluster cluster;
  private final Consumer<LocalNode> starting;
  private final Duration startTimeout;
  private final Duration stopTimeout;
  private final Consumer<String> progress;

  /**
   * @param starting starts a node's process; throws if no more nodes may be started
   * @param startTimeout how long a restarted node may take to become available
   * @param stopTimeout how long a node may take to stop before it is killed
   * @param progress receives progress messages, one line each
   */
  public RollingRestart(
      LocalCluster cluster,
      Consumer<LocalNode> starting,
      Duration startTimeout,
      Duration stopTimeout,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.starting = starting;
    this.startTimeout = startTimeout;
    this.stopTimeout = stopTimeout;
    this.progress = progress;
  }

  /**
   * @return the names of the killed nodes
   * @throws CommandFailedException if a node isn't running at the start or doesn't recover after
   *     its restart; the remaining nodes are not touched
   */
  public List<String> run() {
    for (LocalNode node : cluster.nodes()) {
      if (node.state() != LocalNode.State.RUNNING) {
        throw new CommandFailedException(
            "%s is %s: all nodes must be running before one is restarted"
                .formatted(node.name(), node.state().label()));
      }
    }
    cluster.awaitHealthy(cluster.nodes(), startTimeout, progress);
    List<String> killed = new ArrayList<>();
    for (LocalNode node : leaderLast()) {
      if (!restart(node)) {
        killed.add(node.name());
      }
    }
    return killed;
  }

  private List<LocalNode> leaderLast() {
    List<LocalNode> order = new ArrayList<>(cluster.nodes());
    Optional<LocalNode> leader = cluster.leader();
    leader.ifPresent(order::remove);
    leader.ifPresent(order::add);
    return order;
  }

  /**
   * Restarts a node. Returns true if the node stopped in time, and false if it had to be killed.
   */
  private boolean restart(LocalNode node) {
    long begin = System.nanoTime();
    boolean ended = node.stop(stopTimeout);
    long stopped = System.nanoTime();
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
    return ended;
  }
}
