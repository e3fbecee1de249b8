package synod.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.membership.Membership;
import synod.membership.MembershipView;
import synod.model.internal.AccessControl;
import synod.node.config.NodeConfig;
import synod.node.health.AkkaStatus;
import synod.node.health.BackupStatus;
import synod.node.health.Limit;
import synod.node.health.LimitUse;
import synod.node.health.NodeEvents;
import synod.node.health.NodeMonitor;
import synod.node.maintenance.DiskMonitorActor;
import synod.node.maintenance.HousekeepingActor;
import synod.node.membership.MembershipActor;
import synod.node.membership.MembershipPublishers;
import synod.node.message.AcceptorMessage;
import synod.node.message.Bundle;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.MembershipMessage;
import synod.node.message.ProposerMessage;
import synod.node.peer.akka.AkkaTransport;
import synod.node.replica.LearnerPublishers;
import synod.node.request.RequestInputs;
import synod.node.request.RequestQueue;
import synod.node.request.RequestService;
import synod.node.role.AcceptorActor;
import synod.node.role.GatewayActor;
import synod.node.role.LearnerActor;
import synod.node.role.ProposerActor;
import synod.node.role.life.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.AcceptorStatus;
import synod.node.state.AppliedLogStatus;
import synod.node.state.AuthState;
import synod.node.state.DiskStatus;
import synod.node.state.FactWaiters;
import synod.node.state.GatewayLoad;
import synod.node.state.NodeSummary;
import synod.node.state.ProposerLoad;
import synod.node.state.ProposerStatus;
import synod.node.state.Publisher;
import synod.node.state.ReadConfirmation;
import synod.node.state.ReportTrigger;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.node.state.StopReasons;
import synod.paxos.Role;
import synod.paxos.acceptor.AcceptorLog;
import synod.storage.NodeStorage;
import synod.storage.file.StorageFailure;
import synod.store.ReadViews;

/**
 * Creates a node's facts, and decides who owns and who reads each of them. An actor that owns a
 * fact is created here, and receives its {@link Publisher} and read access to the facts that it
 * needs. Only code that assembles a node uses this class, and the guardian is the only actor among
 * that code.
 */
public final class NodeWiring {
  private final NodeConfig config;

  // The roles
  final Publisher<AcceptorStatus> acceptor = new Publisher<>(AcceptorStatus.INITIAL);
  final Publisher<ProposerStatus> proposer = new Publisher<>(ProposerStatus.INITIAL);
  final Publisher<ProposerLoad> proposerLoad = new Publisher<>(ProposerLoad.NONE);
  final LearnerPublishers learner = new LearnerPublishers();
  final Publisher<GatewayLoad> gatewayLoad = new Publisher<>(GatewayLoad.NONE);

  /** Published by the roles' lifecycles. */
  final Publisher<Map<Role, RoleStatus>> roles;

  // The other actors
  final MembershipPublishers membership;
  final Publisher<DiskStatus> disk = new Publisher<>(DiskStatus.UNKNOWN);
  final Publisher<Boolean> exceedsQuota = new Publisher<>(false);
  final Publisher<OptionalLong> stalledAt = new Publisher<>(OptionalLong.empty());
  final Publisher<Optional<AkkaStatus>> akka = new Publisher<>(Optional.empty());

  /** Published by the request service. */
  final Publisher<ReadConfirmation> confirmation = new Publisher<>(ReadConfirmation.NONE);

  final Publisher<BackupStatus> backups = new Publisher<>(BackupStatus.NONE);

  // The node itself
  final Publisher<Boolean> isStopping = new Publisher<>(false);
  final Publisher<Optional<String>> storageDamage = new Publisher<>(Optional.empty());
  final Publisher<ProcessProbes> probes = new Publisher<>(ProcessProbes.NONE);

  // Shared objects, which are not facts
  final ReadViews views = new ReadViews();
  final NodeEvents events = new NodeEvents();
  final RequestQueue queue = new RequestQueue(this::isGatewayUp);
  final FactWaiters waiters = new FactWaiters(() -> learner.status().get().revision());
  final AuthState access;
  private final ReportTrigger report = new ReportTrigger();
  private final NodeMonitor monitor;

  /** The parts of the summary that were last announced to the other members. */
  @GuardedBy("this")
  private Announced announced;

  private record Announced(
      NodeSummary.Leadership leadership, Map<Role, RoleStatus> roles, boolean lowSpace) {
    Announced(NodeSummary summary) {
      this(summary.leadership(), summary.roles(), summary.lowSpace());
    }
  }

  /** Creates the facts of a node whose roles have not started yet. */
  public NodeWiring(NodeConfig config) {
    this.config = config;
    roles =
        new Publisher<>(
            Arrays.stream(Role.values())
                .filter(config::has)
                .collect(Collectors.toUnmodifiableMap(role -> role, role -> RoleStatus.INITIAL)));
    membership = new MembershipPublishers(config);
    access =
        new AuthState(
            learner.users().fact(), views, confirmation.fact(), membership.users().fact());
    monitor = new WiredMonitor(config, this, new LimitUse(System::nanoTime));
    announced = new Announced(summary());
    wakeWaiters();
    triggerReports();
  }

  NodeSummary summary() {
    return NodeSummary.of(
        membership.view().get(),
        roles.get(),
        acceptor.get(),
        proposer.get(),
        learner.status().get(),
        disk.get().isLow(),
        isStopping.get());
  }

  private boolean isGatewayUp() {
    return roles.get().getOrDefault(Role.GATEWAY, RoleStatus.INITIAL).state() == RoleState.UP;
  }

  public StopReasons stopReasons() {
    return membership.stopReasons();
  }

  public AppliedLogStatus logStatus() {
    return learner.logStatus().get();
  }

  public NodeMonitor monitor() {
    return monitor;
  }

  // What follows from a change

  private void wakeWaiters() {
    Stream.of(
            acceptor,
            proposer,
            learner.status(),
            roles,
            isStopping,
            confirmation,
            membership.users(),
            akka)
        .forEach(publisher -> onChange(publisher, value -> value, waiters::wake));
    onChange(learner.users(), AccessControl::revision, waiters::wake);
    onChange(disk, DiskStatus::isLow, waiters::wake);
    stalledAt.fact().listen((_, slot) -> slot.ifPresent(_ -> waiters.giveUpRevisions()));
    onChange(
        membership.view(),
        view -> List.of(view.state(), view.durable().isFormed(), view.durable().clusterId()),
        waiters::wake);
  }

  private void triggerReports() {
    Stream.of(proposer, roles, disk)
        .forEach(publisher -> publisher.fact().listen((before, after) -> announceSummary()));
    // The rest of this fact changes with every slot.
    onChange(
        learner.status(),
        status -> List.of(status.leader(), status.isLeaderHeard()),
        this::announceSummary);
    onChange(learner.logStatus(), logStatus -> logStatus.reached().number(), report::fire);
    onChange(learner.logStatus(), logStatus -> logStatus.leaderHistory() == null, report::fire);
    onChange(learner.logStatus(), AppliedLogStatus::damage, report::fire);
    onChange(storageDamage, damage -> damage, report::fire);
    onChange(exceedsQuota, exceeds -> exceeds, report::fire);
    onChange(akka, status -> status.map(AkkaStatus::health), report::fire);
  }

  private static <T> void onChange(Publisher<T> publisher, Function<T, ?> part, Runnable action) {
    publisher
        .fact()
        .listen(
            (before, after) -> {
              if (!part.apply(before).equals(part.apply(after))) {
                action.run();
              }
            });
  }

  private void announceSummary() {
    boolean hasChanged;
    synchronized (this) {
      Announced now = new Announced(summary());
      hasChanged = !now.equals(announced);
      announced = now;
    }
    if (hasChanged) {
      report.fire();
    }
  }

  // The start of a process

  /** Creates the context of a new process. See {@link NodeContext} for the parameters. */
  public NodeContext context(
      NodeStorage storage,
      LongSupplier nanoClock,
      LongSupplier wallClock,
      RandomGenerator random,
      int featureLevel) {
    return new NodeContext(
        config,
        storage,
        nanoClock,
        wallClock,
        random,
        featureLevel,
        membership.view().fact(),
        views,
        events);
  }

  public LocalRoles localRoles(NodeContext node) {
    return new LocalRoles(node, roles);
  }

  /** Publishes what the disk holds, on behalf of the owners, which have not started yet. */
  public void publishStorage(NodeStorage storage) {
    // The first response needs the use of the disk.
    disk.publish(new DiskStatus(storage.diskUse(), false, storage.whyNoRepair()));
    learner.publishStored(storage.state());
    // The acceptor of a fenced node never starts, but its votes decide whether the data may be
    // given up.
    AcceptorLog log = storage.acceptorLog();
    acceptor.publish(new AcceptorStatus(log.promised(), log.trimmedBelow(), log.lastSlot()));
  }

  /** Publishes the first view of the members, before any actor starts. */
  public void publishMembers(MembershipView view) {
    membership.view().publish(view);
  }

  /** The acceptor keeps voting: it fails as soon as it needs a write that it can no longer read. */
  public void onDamage(LocalRoles local, String reason) {
    views.closePermanently();
    local.replicaLost(StorageFailure.damage("this replica must not serve: " + reason));
    storageDamage.publish(Optional.of(reason));
  }

  // The owners

  public Behavior<AcceptorMessage> acceptorActor(RoleEnvironment env) {
    return AcceptorActor.create(env, acceptor, disk.fact());
  }

  public Behavior<ProposerMessage> proposerActor(RoleEnvironment env) {
    return ProposerActor.create(env, proposer, proposerLoad, learner.logTime().fact());
  }

  public Behavior<LearnerMessage> learnerActor(RoleEnvironment env) {
    return LearnerActor.create(env, learner, disk.fact());
  }

  public Behavior<GatewayMessage> gatewayActor(RoleEnvironment env) {
    return GatewayActor.create(
        env, gatewayLoad, queue, membership.limits().fact(), learner.replica().fact(), waiters);
  }

  Behavior<MembershipMessage> membershipActor(RoleEnvironment env, Membership core) {
    return MembershipActor.create(
        env, core, membership, learner.logStatus().fact(), monitor, report);
  }

  public Behavior<HousekeepingActor.Message> housekeepingActor(
      RoleEnvironment env, RequestService requests) {
    return HousekeepingActor.create(
        env, requests, exceedsQuota, stalledAt, monitor, learner.replica().fact(), report::fire);
  }

  Behavior<DiskMonitorActor.Command> diskMonitorActor(RoleEnvironment env) {
    return DiskMonitorActor.create(env.node(), env.roles().acceptor(), disk);
  }

  Behavior<?> akkaClusterActor(AkkaTransport remoting, ActorRef<Bundle> inbox) {
    return remoting.clusterActor(
        inbox, akka, this::summary, () -> monitor.limits().used(Limit.BACKLOG));
  }

  /** See the constructor of {@link RequestService} for the parameters. */
  public RequestService requests(LongSupplier nanoClock, RequestService.ClusterAnswers cluster) {
    RequestInputs inputs =
        new RequestInputs(
            config,
            queue,
            views,
            this::summary,
            monitor::whyStalled,
            membership.view().fact(),
            roles.fact(),
            access,
            membership.limits().fact(),
            learner.replica().fact(),
            learner.size().fact());
    return new RequestService(inputs, confirmation, events, nanoClock, cluster);
  }
}
