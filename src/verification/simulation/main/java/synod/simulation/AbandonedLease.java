package synod.simulation;

import java.util.Optional;
import java.util.function.Consumer;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.state.LogTime;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.store.log.LogClock;

/**
 * Grants a lease in an idle cluster, never renews it, and demands that it ends neither early nor
 * much too late. The nodes have no housekeeping actor, so this class submits their ticks by the
 * same rule, {@link LogTime#untilTick}.
 */
final class AbandonedLease {
  private static final long ID = 1_000_000;
  private static final long TTL_MILLIS = 1_000;
  private static final long TTL = TTL_MILLIS * Swarm.MILLI;
  private static final long TIMEOUT_MILLIS = 1_000;
  private static final long LOOK_INTERVAL = 250 * Swarm.MILLI;

  /** A simulated clock runs up to 5% fast. */
  private static final long SHORTEST_LIFE = TTL * 100 / 105;

  /** An election may lose the time before the first tick, so there is room for a second tick. */
  private static final long LONGEST_LIFE =
      LogClock.SLOWDOWN * TTL + 2 * LogTime.COORDINATOR_TIMEOUT.toNanos();

  private final Simulation sim;
  private long lastRequest;

  /** The slot that has granted the lease; {@link Long#MAX_VALUE} until then. */
  private long grantedIn = Long.MAX_VALUE;

  /** The log time by which the lease ends. */
  private long endsBy;

  AbandonedLease(Simulation sim) {
    this.sim = sim;
  }

  /** Chosen again each time, because an operator's last change may still remove a member. */
  private Optional<SimNode> healthyMember() {
    return sim.replicas().stream()
        .filter(node -> sim.limits().isHealthy(node, sim.epochs().latest()))
        .map(SimNode.class::cast)
        .findFirst();
  }

  private boolean hasEndedAt(SimNode node) {
    return node.servesUpTo() >= grantedIn && node.leaseTime().nextLeaseEnd() > endsBy;
  }

  void check() {
    if (healthyMember().isEmpty()) {
      return;
    }
    long start = sim.queue().now();
    long deadline = sim.deadline() + LONGEST_LIFE;
    look();
    while (healthyMember().filter(this::hasEndedAt).isEmpty()) {
      if (sim.watch().allowsForks()) {
        return;
      }
      if (sim.queue().now() > deadline) {
        throw new SimulationFailure(
            "an abandoned lease ends",
            "%s",
            healthyMember()
                .map(node -> node + " is still at " + node.leaseTime())
                .orElse("no member is healthy"));
      }
      sim.step();
    }
    long life = sim.queue().now() - start;
    if (life < SHORTEST_LIFE) {
      throw new SimulationFailure(
          "no lease ends early", "it lasted %d ms of %d", life / Swarm.MILLI, TTL_MILLIS);
    }
  }

  private void look() {
    if (grantedIn == Long.MAX_VALUE) {
      Command grant = new Command.GrantLease(ID, TTL_MILLIS);
      healthyMember().ifPresent(node -> submit(node, grant, outcome -> answered(node, outcome)));
    }
    for (Computer replica : sim.replicas()) {
      SimNode node = (SimNode) replica;
      if (node.learner().isPresent()
          && node.leaseTime().untilTick(node.now(), node.isLeading()) <= 0) {
        submit(node, new Command.Tick(), outcome -> {});
      }
    }
    sim.queue().after(LOOK_INTERVAL, this::look);
  }

  private void answered(SimNode node, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      grantedIn = written.slot();
      endsBy = node.logTime() + TTL_MILLIS;
    }
  }

  private void submit(SimNode node, Command command, Consumer<Outcome> asker) {
    node.request(
        new Request(++lastRequest, new Operation.Write(command), null, TIMEOUT_MILLIS), asker);
  }
}
