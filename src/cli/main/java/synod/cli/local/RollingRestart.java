package synod.cli.local;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import synod.cli.io.CommandFailedException;

/**
 * Restarts the nodes of a local cluster one after the other without downtime: each only while all
 * others are healthy, and the leader last, so that leadership moves only once.
 */
public final class RollingRestart {
  private final LocalCluster cluster;
  private final Consumer<LocalNode> starting;
  private final Duration startPatience;
  private final Duration stopPatience;
  private final Consumer<String> progress;

  /**
   * @param starting starts a node's process; throws if no more nodes may be started
   * @param startPatience time limit for a node to serve again
   * @param stopPatience time limit for a node to stop before it is killed
   * @param progress receives progress messages, one line each
   */
  public RollingRestart(
      LocalCluster cluster,
      Consumer<LocalNode> starting,
      Duration startPatience,
      Duration stopPatience,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.starting = starting;
    this.startPatience = startPatience;
    this.stopPatience = stopPatience;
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
    cluster.awaitHealthy(cluster.nodes(), startPatience, progress);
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
    cluster
        .leader()
        .ifPresent(
            leader -> {
              order.remove(leader);
              order.add(leader);
            });
    return order;
  }

  /** Returns whether the node stopped in time, without being killed. */
  private boolean restart(LocalNode node) {
    long begin = System.nanoTime();
    boolean ended = node.stop(stopPatience);
    long stopped = System.nanoTime();
    starting.accept(node);
    cluster.awaitHealthy(List.of(node), startPatience, progress);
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
