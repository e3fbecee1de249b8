package synod.simulation;

import java.util.List;
import synod.paxos.DurableRecord;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Demands that a cluster without clients and faults falls quiet. For a whole election timeout, no
 * member may write to its log or use a storage thread, and there may be no more events than
 * heartbeats and reports explain.
 */
final class IdleCluster implements Watcher {
  private static final String RULE = "an idle cluster falls quiet";

  /** The events that periodic work may cause in a heartbeat interval, for each pair of nodes. */
  private static final int EVENTS_PER_PAIR = 20;

  private final Simulation sim;

  // The time and the number of events at which the current quiet period began.
  private long quietSince;
  private long eventsBefore;

  private String lastWork;

  IdleCluster(Simulation sim) {
    this.sim = sim;
  }

  void check() {
    long period = sim.swarm().settings().electionTimeoutMax().toNanos();
    long heartbeats = period / sim.swarm().settings().heartbeatInterval().toNanos();
    long maxEvents = EVENTS_PER_PAIR * heartbeats * sim.nodes().size() * sim.nodes().size();
    long deadline = sim.deadline() + period;
    worked("the clients have left");
    sim.watch().add(this);
    while (sim.queue().now() - quietSince < period && !sim.watch().allowsForks()) {
      if (sim.queue().now() > deadline) {
        throw new SimulationFailure(RULE, "%s", lastWork);
      }
      sim.step();
      if (sim.queue().happened() - eventsBefore > maxEvents) {
        long millis = (sim.queue().now() - quietSince) / Swarm.MILLI;
        worked(maxEvents + " events have happened within " + millis + " ms");
      }
    }
  }

  private void worked(String what) {
    quietSince = sim.queue().now();
    eventsBefore = sim.queue().happened();
    lastWork = what;
  }

  /** A removed node keeps asking for slots, because only a real process exits after its removal. */
  private void workedAt(Computer node, String what) {
    if (node.isIn(sim.epochs().latest())) {
      worked(node + " " + what);
    }
  }

  @Override
  public void offloaded(SimNode node, Role role) {
    workedAt(node, "still uses a storage thread for its " + role.label());
  }

  @Override
  public void writing(Computer node, List<DurableRecord> records) {
    workedAt(node, "still writes to its log");
  }
}
