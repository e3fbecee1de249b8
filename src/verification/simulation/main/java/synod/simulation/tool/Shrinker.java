package synod.simulation.tool;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import synod.simulation.Schedules;
import synod.simulation.Simulation;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.mutant.KnownBug;
import synod.simulation.node.Mutant;

/**
 * Minimizes a failed schedule by removing kinds of faults, operations and clients one at a time, as
 * long as the same rule is broken. Each step reruns the schedule.
 */
public final class Shrinker {
  private final long seed;
  private final KnownBug bug;
  private final String rule;
  private Reduction smallest;

  /**
   * @param bug the bug injected in the failed run; null for none
   * @param reduction the reduction of the failed run
   */
  Shrinker(long seed, KnownBug bug, Reduction reduction, SimulationFailure failure) {
    this.seed = seed;
    this.bug = bug;
    this.smallest = reduction;
    this.rule = failure.rule();
  }

  /**
   * Minimizes a failed schedule, saves its trace, and returns instructions for reproducing the
   * failure.
   */
  public static String explain(Schedules.Failed failed, Reduction reduction) {
    long seed = failed.seed();
    Reduction smallest = new Shrinker(seed, null, reduction, failed.getCause()).shrink();
    Path file = Path.of("target", "simulation", "seed-" + seed + ".txt");
    try {
      Simulation.run(seed, Mutant.NONE, smallest, true);
      throw new IllegalStateException("seed " + seed + " isn't the same run every time", failed);
    } catch (SimulationFailure again) {
      Schedules.write(file, again.trace() + "\n" + again.getMessage() + "\n");
      return "seed %d: %s%nmade small: %s%nsee it again: scripts/dev/simulate --seed %d%s --trace FILE%ntrace: %s"
          .formatted(
              seed,
              failed.getMessage(),
              again.getMessage(),
              seed,
              smallest.options(),
              file.toAbsolutePath());
    }
  }

  /** Returns the smallest schedule found that still violates the original rule. */
  Reduction shrink() {
    Swarm swarm = Simulation.swarm(seed);
    boolean smaller = true;
    while (smaller) {
      smaller = false;
      for (String harm : Reduction.on(smallest.of(swarm))) {
        TreeSet<String> without = new TreeSet<>(smallest.without());
        without.add(harm);
        smaller |= tries(without, smallest.operations(), smallest.clients());
      }
      smaller |= triesFewerOperations(smallest.of(swarm).operations());
      int clients = smallest.of(swarm).clients();
      smaller |= clients > 1 && tries(smallest.without(), smallest.operations(), clients - 1);
    }
    return smallest;
  }

  private boolean triesFewerOperations(int operations) {
    for (int fewer : new int[] {operations / 4, operations / 2, operations * 3 / 4}) {
      if (fewer < operations && tries(smallest.without(), fewer, smallest.clients())) {
        return true;
      }
    }
    return false;
  }

  private boolean tries(Set<String> without, int operations, int clients) {
    Reduction reduction = new Reduction(smallest.small(), without, operations, clients);
    try {
      Simulation.run(seed, bug == null ? Mutant.NONE : bug.mutant().get(), reduction, false);
      return false;
    } catch (SimulationFailure again) {
      if (!again.rule().equals(rule)) {
        return false;
      }
      smallest = reduction;
      return true;
    }
  }
}
