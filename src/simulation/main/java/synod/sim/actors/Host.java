package synod.sim.actors;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import synod.model.request.Request;
import synod.node.health.NodeEvent;
import synod.node.state.NodeFacts;
import synod.paxos.Role;
import synod.sim.SimulationFailure;
import synod.sim.node.Computer;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/** A simulated computer whose node consists of the production actors. */
final class Host extends Computer {
  private static final long MILLI = 1_000_000;
  private static final long LONGEST_INTERRUPTION = 300 * MILLI;
  private static final long NOTICED_WITHIN = 100 * MILLI;

  /** The roles of a node whose acceptor has lost its state. */
  private static final Set<Role> WITHOUT_VOTE = EnumSet.of(Role.LEARNER, Role.GATEWAY);

  private final ActorSimulation sim;
  private final Set<Role> roles;

  /** The current process, or null if there is none. */
  private Machine machine;

  private long proposerIncarnation;

  Host(ActorSimulation sim, String name, int index, Set<Role> roles) {
    super(sim, name, index);
    this.sim = sim;
    this.roles = roles;
  }

  @Override
  public ActorSimulation sim() {
    return sim;
  }

  Set<Role> roles() {
    return roles;
  }

  @Override
  public boolean isUp() {
    return machine != null;
  }

  @Override
  protected void started() {
    proposerIncarnation = 0;
    machine = new Machine(this, sim.config(this));
  }

  @Override
  protected void ended() {
    machine.end();
    machine = null;
  }

  @Override
  public void here(Runnable action) {
    machine.execute(action);
  }

  /** The status that the node reports. The node must be running. */
  private NodeFacts.View view() {
    return machine.node().view();
  }

  @Override
  public long servesUpTo() {
    Set<Role> serving = disk().isSetBack() ? WITHOUT_VOTE : roles;
    return isUp() && serving.stream().allMatch(view()::isUp) ? view().appliedSlot() : -1;
  }

  @Override
  public boolean isLeading() {
    return isUp() && view().leading();
  }

  @Override
  public long proposerIncarnation() {
    return process() * 1_000_000L + proposerIncarnation;
  }

  // Fault injection

  @Override
  public void stop(Role role, long downtime) {
    if (isUp()) {
      machine.node().stop(role, Duration.ofNanos(downtime));
    }
  }

  /**
   * Ignores {@code effects}, because the process already crashes at a random point between two
   * actor executions.
   */
  @Override
  public void crashAfter(long effects) {
    crash();
  }

  /** Does nothing: the simulated actors use no peer connections that could be refused. */
  @Override
  public void seemDownTo(Computer observer) {}

  @Override
  public void handOver() {
    if (isUp()) {
      machine.node().handOver();
    }
  }

  @Override
  public void setLowSpace(boolean low) {
    disk().setSpaceLow(low);
  }

  @Override
  public long spaceCheckInterval() {
    return 1_000 * MILLI;
  }

  @Override
  public void recoverFully() {
    super.recoverFully();
    if (isUp()) {
      machine.node().calmDown();
    }
  }

  @Override
  protected long interruption() {
    return sim.random().nextLong(LONGEST_INTERRUPTION);
  }

  @Override
  protected void storageFailed() {
    machine.node().storageFailed();
    later(NOTICED_WITHIN, this::checkStorageIsGivenUp);
  }

  /**
   * Checks that, after a disk failure, the roles that write to the disk have stopped permanently
   * and report the failure.
   */
  private void checkStorageIsGivenUp() {
    if (sim.queue().now() < pausedUntil() + NOTICED_WITHIN) {
      later(NOTICED_WITHIN, this::checkStorageIsGivenUp);
      return;
    }
    for (Role role : List.of(Role.ACCEPTOR, Role.PROPOSER)) {
      if (roles.contains(role) && view().roles().get(role).state() != NodeFacts.RoleState.FAILED) {
        sim.watch()
            .broken(
                new SimulationFailure(
                    "a node that lost its storage reports it",
                    "the %s of %s is %s",
                    role.label(),
                    this,
                    view().roles().get(role).state()));
      }
    }
  }

  @Override
  protected OrderedStore opened(MemoryStore state) {
    return new WatchedStore(this, state);
  }

  // Messages and events

  /** Delivers a message from the network to an actor. */
  void receive(String actor, Object message) {
    if (isUp()) {
      later(0, () -> machine.node().deliver(actor, message));
    }
  }

  /** Delivers a client's request as the HTTP server would. */
  void ask(String replyTo, Request request) {
    if (isUp()) {
      later(0, () -> machine.node().ask(replyTo, request));
    }
  }

  /** Handles an event that the node published. */
  void happened(NodeEvent event) {
    sim.trace().add(2, index() * 100L + event.getClass().getSimpleName().hashCode() % 100);
    if (event instanceof NodeEvent.Protocol step) {
      sim.published(this, step.event());
      return;
    }
    if (sim.trace().isReadable()) {
      sim.trace().say("%s  %s", this, event);
    }
    if (event instanceof NodeEvent.RoleResumed resumed && resumed.role() == Role.PROPOSER) {
      proposerIncarnation = resumed.incarnation();
    } else if (event instanceof NodeEvent.RoleFailed failed
        && !failed.reason().equals(WatchedStore.NO_FILE)) {
      failed(failed.role(), failed.reason());
    } else if (event instanceof NodeEvent.RoleFailedForGood failed && !disk().hasFailed()) {
      failed(failed.role(), failed.reason());
    }
  }

  /** Handles a role failure that the simulation did not inject. */
  private void failed(Role role, String reason) {
    sim.watch()
        .broken(
            new SimulationFailure(
                "roles don't fail", "the %s of %s: %s", role.label(), this, reason));
  }
}
