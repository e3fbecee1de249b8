package synod.simulation.node;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import synod.simulation.base.Swarm;

/**
 * Delivers messages between nodes. Messages may be lost, duplicated, delayed or reordered. A link
 * can be blocked in one or both directions, and messages in flight on a blocked link are lost.
 */
public final class SimNetwork {
  private final World sim;
  private final SplittableRandom random;

  /** For each directed link, the number of active faults that block it. */
  private final int[][] cuts;

  /** The extra delay of each directed link. */
  private final long[][] lags;

  private Swarm.Net net;
  private Predicate<Object> isLost = message -> false;

  public SimNetwork(World sim, int nodes) {
    this.sim = sim;
    this.random = sim.random();
    this.cuts = new int[nodes][nodes];
    this.lags = new long[nodes][nodes];
    this.net = sim.swarm().net();
  }

  public void cut(Computer from, Computer to, int by) {
    cuts[from.index()][to.index()] += by;
  }

  public void lag(Computer from, Computer to, long by) {
    lags[from.index()][to.index()] += by;
  }

  /** Loses all matching messages between nodes until the network heals. */
  public void lose(Predicate<Object> messages) {
    isLost = isLost.or(messages);
  }

  /** Restores all links and stops losing, duplicating and delaying messages. */
  public void heal() {
    net = net.healthy();
    isLost = message -> false;
    for (int[] row : cuts) {
      Arrays.fill(row, 0);
    }
    for (long[] row : lags) {
      Arrays.fill(row, 0);
    }
  }

  /**
   * Sends a message to another node.
   *
   * @param delivery runs once for each copy of the message that arrives
   */
  public void carry(Computer from, Computer to, Object message, Runnable delivery) {
    if (isCut(from, to) || isLost.test(message) || happens(net.lossPerMille())) {
      return;
    }
    carryOnce(from, to, message, delivery);
    if (happens(net.doublePerMille())) {
      carryOnce(from, to, message, delivery);
    }
  }

  private void carryOnce(Computer from, Computer to, Object message, Runnable delivery) {
    long delay = delay() + lags[from.index()][to.index()];
    if (!net.slow().isEmpty()
        && net.slow().contains(message.getClass().getSimpleName())
        && happens(600)) {
      delay += random.nextLong(net.lateBy());
    }
    sim.queue()
        .after(
            delay,
            () -> {
              if (!isCut(from, to)) {
                delivery.run();
              }
            });
  }

  /**
   * Sends a message between a client and a node. The message may be lost but is never duplicated.
   */
  public void carryForClient(Runnable delivery) {
    if (!happens(net.lossPerMille())) {
      sim.queue().after(delay(), delivery);
    }
  }

  public boolean isCut(Computer from, Computer to) {
    return cuts[from.index()][to.index()] > 0;
  }

  private long delay() {
    long delay = net.delay() + random.nextLong(net.jitter());
    return happens(net.latePerMille()) ? delay + random.nextLong(net.lateBy()) : delay;
  }

  private boolean happens(int perMille) {
    return perMille > 0 && random.nextInt(1000) < perMille;
  }
}
