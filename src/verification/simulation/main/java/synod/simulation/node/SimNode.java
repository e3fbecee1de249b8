package synod.simulation.node;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import synod.membership.Address;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.MemberState;
import synod.membership.MembershipView;
import synod.model.internal.FeatureLevel;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.health.NodeEvents;
import synod.node.role.life.RolePersister;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.AppliedLogStatus;
import synod.node.state.DiskStatus;
import synod.node.state.Fact;
import synod.node.state.LearnerStatus;
import synod.node.state.LogTime;
import synod.node.state.Publisher;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.TraceFormatter;
import synod.store.LeaderHistory;
import synod.store.ReadViews;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.mvcc.Change;
import synod.testsupport.ForwardingStore;

/**
 * A simulated node built from the production protocol cores. A single role or the whole process can
 * be stopped, and only durable state survives the restart.
 */
public final class SimNode extends Computer {
  private static final int FLEET = 100;

  private static final long HERE = 5_000;

  private final World sim;
  private final Set<Role> roles;
  private final SimRole[] instances = new SimRole[Role.values().length];
  private final int[] instancesStarted = new int[Role.values().length];
  private boolean up;
  private long incarnation;
  private long effectsUntilCrash = -1;
  private final Publisher<DiskStatus> diskStatus = new Publisher<>(DiskStatus.UNKNOWN);

  /** The roles that wait until the membership lets them run. */
  private final Set<Role> standingBy = EnumSet.noneOf(Role.class);

  /** The roles that stay down, also if the process restarts. */
  private Set<Role> keptDown = Set.of();

  private PublishedRoleState facts = new PublishedRoleState(this);
  private NodeContext context;
  private LocalRoles addresses;

  /** The membership core of the current process; null if no process runs. */
  private SimMembership membership;

  public SimNode(World sim, String name, int index, Set<Role> roles) {
    super(sim, name, index);
    this.sim = sim;
    this.roles = roles;
  }

  /** Returns another node of the same world. */
  public SimNode peer(String name) {
    return (SimNode) sim.node(name);
  }

  /** Returns the membership core of the current process, or null if no process runs. */
  public SimMembership membership() {
    return membership;
  }

  NodeContext context() {
    return context;
  }

  LocalRoles addresses() {
    return addresses;
  }

  PublishedRoleState facts() {
    return facts;
  }

  @Override
  public LeaderHistory leaderHistory() {
    return facts.logStatus().leaderHistory();
  }

  @Override
  protected Set<Role> roles() {
    return roles;
  }

  @Override
  public MembershipView view() {
    return membership.view();
  }

  @Override
  protected ReportLinks links() {
    return membership.links;
  }

  @Override
  public void reconfigure() {
    membership.reconfigure();
  }

  @Override
  public void change(ChangeRequest request, Consumer<ChangeResult> asker) {
    membership.change(request, asker);
  }

  /** Passes a change of the roles' state on to the membership core. */
  void noticeFacts() {
    if (up && facts.hasChanged()) {
      membership.planTick();
    }
  }

  /** The random ID of the current process, by which its peers verify it. */
  public long incarnation() {
    return incarnation;
  }

  @Override
  public boolean isUp() {
    return up;
  }

  /** Returns the current incarnation of a role, or null if the role is down. */
  public SimRole instance(Role role) {
    return instances[role.ordinal()];
  }

  public Optional<SimLearner> learner() {
    return Optional.ofNullable((SimLearner) instance(Role.LEARNER));
  }

  Optional<SimGateway> gateway() {
    return Optional.ofNullable((SimGateway) instance(Role.GATEWAY));
  }

  public Optional<SimProposer> proposer() {
    return Optional.ofNullable((SimProposer) instance(Role.PROPOSER));
  }

  public Optional<SimAcceptor> acceptor() {
    return Optional.ofNullable((SimAcceptor) instance(Role.ACCEPTOR));
  }

  @Override
  public long proposerIncarnation() {
    return process() * 1_000_000L + instancesStarted[Role.PROPOSER.ordinal()];
  }

  @Override
  public boolean isLeading() {
    return instance(Role.PROPOSER) instanceof SimProposer proposer && proposer.leads();
  }

  @Override
  public void transferLeadership() {
    proposer().ifPresent(SimProposer::transferLeadership);
  }

  @Override
  public long servesUpTo() {
    return learner().map(learner -> learner.machine().applied()).orElse(-1L);
  }

  /** The number of slots that this node has published as chosen, but not as applied. */
  public long backlog() {
    LearnerStatus status = facts.learner.status().get();
    return status.chosenSlot() - status.appliedSlot();
  }

  /** Compares this node's state with the other replicas' states. */
  public void compare() {
    sim.watch().compared(this, learner().orElseThrow().machine());
  }

  @Override
  protected OrderedStore opened(MemoryStore state) {
    return sim.mutant().store(this, checkingCommits(state));
  }

  /**
   * Checks that every commit records the applied slot. Otherwise, a crash could keep part of an
   * entry, which would then be applied again. Few schedules crash at exactly that point.
   */
  private OrderedStore checkingCommits(OrderedStore state) {
    return new ForwardingStore(state) {
      @Override
      public void commit(List<Change> changes) {
        if (changes.stream().noneMatch(change -> Arrays.equals(change.key(), StoreKeys.state()))) {
          throw new SimulationFailure(
              "entries are committed whole", "%s commits without the applied slot", name());
        }
        state.commit(changes);
      }
    };
  }

  // Epochs

  private void positionChanged(AppliedLogStatus before, AppliedLogStatus after) {
    if (after.reached().number() > before.reached().number()) {
      sim.watch().entered(this, after.reached());
    }
  }

  /** The configuration of the epoch that the node's view has reached. */
  public Configuration configuration() {
    return sim.mutant().configuration(this, membership.view().configuration());
  }

  @Override
  public long epoch() {
    return facts.logStatus().reached().number();
  }

  /** Makes the roles follow the latest view. */
  void membershipChanged() {
    for (Role role : roles) {
      if (mayRun(role) && standingBy.remove(role)) {
        begin(role);
      } else if (!mayRun(role) && instance(role) != null) {
        end(role);
        standingBy.add(role);
      }
    }
    acceptor().ifPresent(SimAcceptor::enter);
  }

  private boolean mayRun(Role role) {
    return sim.mutant().followed(membership.view()).mayRun(role)
        && !keptDown.contains(role)
        && (role != Role.LEARNER || disk().damage() == SimDisk.Damage.NONE);
  }

  /** The log time of this replica, with the end of its next lease. */
  public LogTime leaseTime() {
    return facts.learner.logTime().get();
  }

  /** The log time that this replica has reached. */
  public long logTime() {
    return leaseTime().millis();
  }

  /**
   * The number of leases that determines how slowly a term begins. The workload has only one lease,
   * so it stands for a fleet whose slow period spans many entries.
   */
  public int leases() {
    return FLEET * leaseTime().leases();
  }

  @Override
  public void here(Runnable action) {
    later(HERE, action);
  }

  // Messages

  public void send(Effect.Send send) {
    MembershipView view = membership.view();
    Message message = send.message();
    boolean maySend =
        view.maySend(send.node(), message)
            || (sim.mutant().sendsAnyway(message)
                && (send.node().equals(name()) || view.knows(send.node())));
    if (!maySend && (message instanceof Message.Durable || message instanceof Message.LastVote)) {
      return;
    }
    sim.watch().sent(this, send);
    if (!maySend) {
      return;
    }
    String sender = name();
    if (send.node().equals(sender)) {
      // If the network keeps the order of messages, so does a node.
      int jitter = (int) Math.min(30_000, sim.swarm().net().jitter());
      later(1_000 + sim.random().nextInt(jitter), () -> deliver(sender, send));
    } else {
      Address verified = view.peers().get(send.node()).address();
      SimNode to = peer(sim.mutant().route(this, send.node(), verified).host());
      long process = incarnation;
      sim.watch().routed(this, to, message);
      sim.network().carry(this, to, message, () -> to.receive(sender, process, send));
    }
  }

  /** Receives a message from the network, as {@code ChannelTransport} does. */
  public void receive(String from, long process, Effect.Send send) {
    if (up && isPaused()) {
      sim.queue().at(pausedUntil(), () -> receive(from, process, send));
    } else if (up
        && name().equals(send.node())
        && membership.view().mayReceive(from, process, send.message(), now())) {
      sim.watch().admitted(this, from, send.message());
      deliver(from, send);
    }
  }

  @Override
  protected void deliver(String from, Effect.Send send) {
    SimRole instance = instance(send.role());
    sim.trace()
        .add(from.hashCode() * 100L + index(), send.message().getClass().getName().hashCode());
    if (sim.trace().isReadable()) {
      sim.trace()
          .say(
              "%s -> %s %s  %s%s",
              from,
              this,
              send.role().label(),
              TraceFormatter.of(send.message()),
              instance == null ? "  (down)" : "");
    }
    if (instance != null) {
      instance.arrived(from, send.message());
    }
  }

  /** Delivers a client's request; returns false if the node or its gateway does not serve. */
  public boolean request(Request request, Consumer<Outcome> asker) {
    if (up && isPaused()) {
      sim.queue().at(pausedUntil(), () -> request(request, asker));
      return true;
    }
    if (!up || gateway().isEmpty() || !sim.admitsClients(this)) {
      return false;
    }
    MemberState.Kind state = sim.mutant().followed(membership.view()).state().kind();
    if (state.isIsolated() || state == MemberState.Kind.REMOVED) {
      return false;
    }
    sim.trace().add(2, index() * 1000L + request.id());
    gateway().get().request(request, asker);
    return true;
  }

  /** Called when a write of any incarnation of a role becomes durable. */
  void written(Role role, RolePersister.Written written) {
    if (instance(role) != null) {
      instance(role).written(written);
    }
  }

  // Starts and stops

  @Override
  protected void started() {

    up = true;

    incarnation = sim.random().nextLong(1, Long.MAX_VALUE);
    sim.mutant().starting(this);
    facts = new PublishedRoleState(this);
    membership = new SimMembership(this);
    facts.learner.logStatus().fact().listen(this::positionChanged);
    facts.learner.publishStored(disk().state());
    context =
        new NodeContext(
            sim.operator().config(this, Operator.NO_CHAOS, 0),
            disk(),
            this::now,
            this::wallMillis,
            sim.random(),
            FeatureLevel.LATEST,
            membership.published.fact(),
            new ReadViews(),
            new NodeEvents(),
            incarnation);
    addresses = new LocalRoles(context, new Publisher<>(Map.of()));
    addresses.learner().deliverTo(sent -> here(() -> learner().ifPresent(role -> role.tell(sent))));
    addresses.gateway().deliverTo(sent -> here(() -> gateway().ifPresent(role -> role.tell(sent))));
    membership.planTick();
    roles.forEach(this::begin);
  }

  /**
   * Starts a new incarnation of a role. An acceptor or proposer first waits for the writes of its
   * earlier incarnations.
   */
  private void begin(Role role) {
    int number = ++instancesStarted[role.ordinal()];
    Runnable resume =
        () -> {
          if (number == instancesStarted[role.ordinal()] && !mayRun(role)) {
            standingBy.add(role);
          } else if (number == instancesStarted[role.ordinal()]) {
            note(role.label() + " resumes");
            SimRole instance = newInstance(role, number);
            instances[role.ordinal()] = instance;
            instance.call(instance::start);
          }
        };
    if (role == Role.LEARNER || role == Role.GATEWAY || sim.mutant().mixesIncarnations()) {
      here(resume);
    } else {
      disk().barrier(resume);
    }
  }

  private SimRole newInstance(Role role, int number) {
    return switch (role) {
      case ACCEPTOR -> new SimAcceptor(this, number);
      case PROPOSER -> new SimProposer(this, number);
      case LEARNER -> new SimLearner(this, number);
      case GATEWAY -> new SimGateway(this, number);
    };
  }

  @Override
  public void stop(Role role, long downtime) {
    if (up && instance(role) != null) {
      end(role);
      later(downtime, () -> begin(role));
    }
  }

  /** Keeps exactly these roles down until the next call. */
  public void keepDown(Set<Role> stopped) {
    keptDown = stopped;
    here(this::membershipChanged);
  }

  private void end(Role role) {
    note(role.label() + " stops");
    instance(role).end();
    instances[role.ordinal()] = null;
    noticeFacts();
  }

  @Override
  protected void storageFailed() {
    instances[Role.ACCEPTOR.ordinal()] = null;
    instances[Role.PROPOSER.ordinal()] = null;
    instancesStarted[Role.ACCEPTOR.ordinal()]++;
    instancesStarted[Role.PROPOSER.ordinal()]++;
    noticeFacts();
  }

  @Override
  protected void ended() {
    up = false;
    effectsUntilCrash = -1;
    Arrays.fill(instances, null);
    standingBy.clear();

    membership = null;
  }

  @Override
  public void crashAfter(long effects) {
    effectsUntilCrash = effects;
  }

  /** Counts down to the crash that {@link #crashAfter} requested. */
  boolean crashesBeforeNextEffect() {
    if (!up) {
      return true;
    }
    if (effectsUntilCrash < 0 || effectsUntilCrash-- > 0) {
      return false;
    }
    crash();
    return true;
  }

  @Override
  public void recoverFully() {
    effectsUntilCrash = -1;
    super.recoverFully();
  }

  public boolean isSpaceLow() {
    return diskStatus.get().isLow();
  }

  Fact<DiskStatus> diskStatus() {
    return diskStatus.fact();
  }

  @Override
  public void setLowSpace(boolean low) {
    diskStatus.update(last -> new DiskStatus(last.use(), low, last.whyNoRepair()));
    acceptor().ifPresent(acceptor -> acceptor.setLowSpace(low));
    noticeFacts();
  }
}
