package synod.simulation.actors;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipEffect;
import synod.membership.MembershipView;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.health.NodeEvent;
import synod.node.message.MembershipMessage;
import synod.node.state.NodeSummary;
import synod.node.state.RoleState;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.TraceFormatter;
import synod.simulation.node.Computer;
import synod.simulation.node.ReportLinks;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimMembership;
import synod.store.LeaderHistory;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.store.log.EntryCodec;

/** A simulated computer whose node consists of the production actors. */
final class Host extends Computer {
  private static final long MILLI = 1_000_000;
  private static final long LONGEST_INTERRUPTION = 300 * MILLI;
  private static final long HERE = 5_000;
  private static final long NOTICED_WITHIN = 100 * MILLI;

  private final ActorSimulation sim;
  private final Set<Role> roles;

  /** The current process, or null if there is none. */
  private Machine machine;

  private SimulatedTransport transport;
  private long proposerIncarnation;

  /** The epoch that the current process was last seen in. */
  private long epoch;

  /** The state that the current process was last seen in. */
  private MemberState state;

  /** The operator's changes that the current process has not answered. */
  private final List<ChangeRequest> changes = new ArrayList<>();

  Host(ActorSimulation sim, String name, int index, Set<Role> roles) {
    super(sim, name, index);
    this.sim = sim;
    this.roles = roles;
  }

  @Override
  public ActorSimulation sim() {
    return sim;
  }

  @Override
  protected Set<Role> roles() {
    return roles;
  }

  @Override
  public boolean isUp() {
    return machine != null;
  }

  @Override
  protected void started() {
    proposerIncarnation = 0;
    epoch = 0;
    changes.clear();
    transport = new SimulatedTransport(this);
    machine = new Machine(this, sim.config(this), transport);
    state = view().state();
    transport.connectTo(view());
    node().whenDiscarded().thenAccept(discard -> later(0, () -> moveAside(discard)));
    // An injected disk fault excuses a failed role, but never a violated invariant.
    node()
        .whenFailed()
        .thenAccept(
            reason ->
                sim.watch()
                    .broken(
                        new SimulationFailure(
                            "roles do not fail", "%s stops, because %s", this, reason)));
  }

  private void moveAside(MembershipEffect.Discard discard) {
    sim.trace().say("%s  moves its data aside: %s", this, discard.reason());
    sim.watch().discarding(this);
    crash();
    disk().replace(discard.next());
  }

  @Override
  protected void ended() {
    machine.end();
    machine = null;
  }

  @Override
  public void here(Runnable action) {
    later(HERE, action);
  }

  /** The node of the current process, which must be running. */
  VirtualNode node() {
    return machine.node();
  }

  private NodeSummary facts() {
    return node().monitor().summary();
  }

  @Override
  public long servesUpTo() {
    return isUp()
            && facts().isUp(Role.LEARNER)
            && roles.stream().filter(view()::mayRun).allMatch(facts()::isUp)
        ? facts().appliedSlot()
        : -1;
  }

  @Override
  public boolean isLeading() {
    return isUp() && facts().leading();
  }

  @Override
  public long proposerIncarnation() {
    return process() * 1_000_000L + proposerIncarnation;
  }

  // Membership

  @Override
  public MembershipView view() {
    return node().monitor().membership();
  }

  @Override
  protected ReportLinks links() {
    return transport.links;
  }

  @Override
  public LeaderHistory leaderHistory() {
    return isUp() ? node().logStatus().leaderHistory() : null;
  }

  @Override
  public long epoch() {
    return isUp() ? node().logStatus().reached().number() : epoch;
  }

  /** Reports to the rules if the process has entered an epoch. */
  void noticeEpoch() {
    if (epoch() > epoch) {
      epoch = epoch();
      sim.watch().entered(this, node().logStatus().reached());
    }
  }

  /** Shows the operator the member's state. */
  void noticeState() {
    if (isUp()) {
      MemberState before = state;
      state = view().state();
      sim.operator().followAdvice(before, state);
    }
  }

  @Override
  public void reconfigure() {
    node().tell(new MembershipMessage.Reconfigured(sim.operator().settings(this)));
  }

  @Override
  public void change(ChangeRequest request, Consumer<ChangeResult> asker) {
    changes.add(request);
    node()
        .change(
            request,
            result -> {
              changes.remove(request);
              asker.accept(result);
            });
  }

  // Fault injection

  @Override
  public void stop(Role role, long downtime) {
    if (isUp()) {
      node().stop(role, Duration.ofNanos(downtime));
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

  @Override
  public void transferLeadership() {
    if (isUp()) {
      node().transferLeadership();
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
      node().calmDown();
    }
  }

  @Override
  protected long interruption() {
    return sim.random().nextLong(LONGEST_INTERRUPTION);
  }

  @Override
  protected void storageFailed() {
    node().storageFailed();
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
      if (roles.contains(role) && facts().roles().get(role).state() != RoleState.FAILED) {
        sim.watch()
            .broken(
                new SimulationFailure(
                    "a node that lost its storage reports it",
                    "the %s of %s is %s",
                    role.label(),
                    this,
                    facts().roles().get(role).state()));
      }
    }
  }

  @Override
  protected OrderedStore opened(MemoryStore state) {
    return new WatchedStore(this, state);
  }

  // Messages and events

  /**
   * Shows a role's message to the rules, and returns whether the limits of the schedule let it
   * leave. They stop only changes of members.
   */
  boolean admits(Effect.Send send) {
    sim.watch().sent(this, send);
    if (!(send.message() instanceof Message.Submit submit
        && EntryCodec.change(
                EntryCodec.encode(0, List.of(submit.commands())), view().members().epoch())
            != null)) {
      return true;
    }
    Members next = SimMembership.proposed(new MembershipEffect.Submit(send.node(), submit));
    sim.trace().say("%s  submits %s", this, next);
    if (changes.stream().noneMatch(request -> request.nodes().equals(next.nodes()))) {
      sim.watch().decided(this, next);
    }
    return sim.admitsChange(this, next);
  }

  /** Receives a message from the network, as {@code ChannelTransport} does. */
  void receive(String from, long process, Effect.Send send) {
    later(
        0,
        () -> {
          if (name().equals(send.node())
              && view().mayReceive(from, process, send.message(), now())) {
            sim.watch().admitted(this, from, send.message());
            deliver(from, send);
          }
        });
  }

  @Override
  protected void deliver(String from, Effect.Send send) {
    sim.trace()
        .add(from.hashCode() * 100L + index(), send.message().getClass().getName().hashCode());
    if (sim.trace().isReadable()) {
      sim.trace()
          .say(
              "%s -> %s %s  %s",
              from, this, send.role().label(), TraceFormatter.of(send.message()));
    }
    node().deliver(from, send.role(), send.message());
  }

  /** Delivers a client's request as the HTTP server would. */
  void ask(Request request, Consumer<Outcome> asker) {
    if (sim.admitsClients(this)) {
      later(0, () -> node().ask(request, asker));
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
      proposerIncarnation = resumed.generation();
    } else if (event instanceof NodeEvent.RoleFailed failed
        && !failed.reason().equals(WatchedStore.NO_FILE)) {
      failed(failed.role(), failed.reason());
    } else if (event instanceof NodeEvent.RoleFailedPermanently failed
        && !disk().hasFailed()
        && disk().damage() == SimDisk.Damage.NONE) {
      failed(failed.role(), failed.reason());
    }
  }

  /** Handles a role failure that the simulation did not inject. */
  private void failed(Role role, String reason) {
    sim.watch()
        .broken(
            new SimulationFailure(
                "roles do not fail", "the %s of %s: %s", role.label(), this, reason));
  }
}
