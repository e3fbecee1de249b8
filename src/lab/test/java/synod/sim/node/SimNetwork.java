package synod.sim.node;

import java.util.Arrays;
import java.util.SplittableRandom;
import synod.sim.Schedule;
import synod.sim.Swarm;

/**
 * Carries messages between nodes: some are lost, doubled or late, and any may overtake another.
 * Links can be cut, in one direction too; what is under way on a link that is cut is lost.
 */
public final class SimNetwork {
  private final Schedule sim;
  private final SplittableRandom random;

  /** How many faults cut the way from one node to another. */
  private final int[][] cuts;

  /** How much longer messages take from one node to another. */
  private final long[][] lags;

  private Swarm.Net net;

  public SimNetwork(Schedule sim, int nodes) {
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

  /** No losses, doubles or late messages any more, and no cuts. */
  public void heal() {
    net = net.healthy();
    for (int[] row : cuts) {
      Arrays.fill(row, 0);
    }
    for (long[] row : lags) {
      Arrays.fill(row, 0);
    }
  }

  /**
   * Carries a message to another node.
   *
   * @param delivery done for each copy that arrives
   */
  public void carry(Computer from, Computer to, Object message, Runnable delivery) {
    if (isCut(from, to) || happens(net.lossPerMille())) {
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

  /** Carries something between a client and a node, which may be lost but isn't doubled. */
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
