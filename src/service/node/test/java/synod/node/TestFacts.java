package synod.node;

import akka.actor.typed.Behavior;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import synod.membership.Membership;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.node.config.NodeConfig;
import synod.node.health.BackupStatus;
import synod.node.health.NodeMonitor;
import synod.node.loop.NodeLoops;
import synod.node.membership.MembershipActor;
import synod.node.membership.MembershipPublishers;
import synod.node.message.LearnerMessage;
import synod.node.message.MembershipMessage;
import synod.node.peer.channel.PeerTraffic;
import synod.node.replica.LearnerPublishers;
import synod.node.request.RequestQueue;
import synod.node.request.RequestService;
import synod.node.role.life.RoleEnvironment;
import synod.node.state.AcceptorStatus;
import synod.node.state.AdmissionLimits;
import synod.node.state.LearnerStatus;
import synod.node.state.LogTime;
import synod.node.state.MemberHeaps;
import synod.node.state.NodeSummary;
import synod.node.state.ProposerStatus;
import synod.node.state.Publisher;
import synod.node.state.ReadConfirmation;
import synod.node.state.ReplicaSize;
import synod.node.state.RoleStatus;
import synod.node.state.StopReasons;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.store.ReadViews;

/** A node's facts, which a test publishes in place of the owners that it does not run. */
public final class TestFacts {
  public final NodeConfig config;
  public final NodeWiring wiring;
  public final NodeMonitor monitor;
  public final LearnerPublishers learner;
  public final MembershipPublishers membership;
  public final Publisher<BackupStatus> backups;
  public final RequestQueue queue;
  public final ReadViews views;

  public TestFacts(NodeConfig config) {
    this.config = config;
    wiring = new NodeWiring(config);
    monitor = wiring.monitor();
    learner = wiring.learner;
    membership = wiring.membership;
    backups = wiring.backups;
    queue = wiring.queue;
    views = wiring.views;
  }

  /** Returns the actors of a running node. */
  public static ActorAdmin actors(NodeApi node) {
    return (ActorAdmin) node.admin();
  }

  /** Takes the hung roles from the given source, as a real process does. */
  public void showHungRoles(Supplier<List<Role>> hung) {
    wiring.probes.publish(
        new ProcessProbes(Optional::empty, hung, List::of, Map::of, () -> 0, Map.of(), Map.of()));
  }

  /** Shows this traffic with the peers, as a real process does. */
  public void showPeers(Map<String, PeerTraffic> peers) {
    showPeers(wiring, peers);
  }

  /** Makes a running node show this traffic with its peers. */
  public static void showPeers(NodeApi node, Map<String, PeerTraffic> peers) {
    showPeers(wiring(node), peers);
  }

  private static void showPeers(NodeWiring wiring, Map<String, PeerTraffic> peers) {
    wiring.probes.update(
        real ->
            new ProcessProbes(
                real.whyStuck(),
                real.hungRoles(),
                real.hangingFiles(),
                real.failingTasks(),
                real.writesQueued(),
                peers,
                real.refusals()));
  }

  /** Makes a running node's log time look older, and returns the published value. */
  public static LogTime ageLogTime(NodeApi node, Duration age) {
    Publisher<LogTime> published = wiring(node).learner.logTime();
    AtomicReference<LogTime> aged = new AtomicReference<>();
    published.update(
        time -> {
          aged.set(
              new LogTime(
                  time.millis(),
                  time.nextLeaseEnd(),
                  time.leases(),
                  time.seenAt() - age.toNanos()));
          return aged.get();
        });
    return aged.get();
  }

  public static StopReasons stopReasons(NodeApi node) {
    return wiring(node).membership.stopReasons();
  }

  private static NodeWiring wiring(NodeApi node) {
    return ((WiredMonitor) node.monitor()).wiring();
  }

  /** Returns the API of a node with these facts and these actors. */
  public NodeApi api(ActorAdmin actors, NodeLoops loops) {
    return new NodeApi(
        config, requests(), views, monitor, actors, new NodeThreads(actors.system(), loops));
  }

  /**
   * Returns a request service that has no reader threads and answers no queries about the cluster.
   */
  public RequestService requests() {
    return wiring.requests(
        System::nanoTime,
        (query, timeout) ->
            CompletableFuture.completedFuture(
                new Outcome.Refused(Reason.UNAVAILABLE, "there is no cluster")));
  }

  public Behavior<MembershipMessage> membershipActor(RoleEnvironment env) {
    Membership core = MembershipActor.core(env.node());
    wiring.publishMembers(core.view());
    return wiring.membershipActor(env, core);
  }

  /** Publishes the facts from which the changed summary follows. */
  public void update(UnaryOperator<NodeSummary> change) {
    NodeSummary next = change.apply(monitor.summary());
    NodeSummary.Leadership leadership = next.leadership();
    NodeSummary.Progress slots = next.progress();
    membership
        .view()
        .update(
            view ->
                new MembershipView(
                    view.name(),
                    next.membership(),
                    next.clusterId() == null
                        ? NodeRecord.empty(view.durable().disk())
                        : view.durable(),
                    view.members(),
                    view.appliedMembers(),
                    view.peers(),
                    view.reports(),
                    view.contacts()));
    wiring.roles.publish(next.roles());
    wiring.acceptor.publish(
        new AcceptorStatus(next.promised(), slots.trimmedBelow(), slots.acceptedSlot()));
    wiring.proposer.publish(
        new ProposerStatus(leadership.leader(), leadership.isOwn(), leadership.elections()));
    learner
        .status()
        .publish(
            new LearnerStatus(
                leadership.leader(),
                leadership.isHeard(),
                slots.chosenSlot(),
                slots.appliedSlot(),
                slots.revision()));
  }

  public void role(Role role, UnaryOperator<RoleStatus> change) {
    Map<Role, RoleStatus> roles = new EnumMap<>(wiring.roles.get());
    roles.computeIfPresent(role, (same, status) -> change.apply(status));
    wiring.roles.publish(Map.copyOf(roles));
  }

  public void learned(boolean isLeaderHeard, long chosen, long applied, long revision) {
    learner
        .status()
        .update(last -> new LearnerStatus(last.leader(), isLeaderHeard, chosen, applied, revision));
  }

  /** Makes the node lose its contact with the leader, as in a network partition. */
  public void loseLeader() {
    learner.status().update(LearnerStatus::unheard);
  }

  /** Marks the replica as stalled at its current slot. */
  public void stall() {
    wiring.stalledAt.publish(OptionalLong.of(learner.status().get().appliedSlot()));
  }

  public void beginToStop() {
    wiring.isStopping.publish(true);
  }

  public void confirmByRead(boolean isConfirmed) {
    wiring.confirmation.publish(isConfirmed ? wiring.access.confirmedNow() : ReadConfirmation.NONE);
  }

  public void indexBytes(long bytes) {
    learner.size().publish(new ReplicaSize(0, 0, bytes));
  }

  /** Makes this the only member, with a heap of this size. */
  public void heap(long bytes) {
    AdmissionLimits last = monitor.admission();
    MemberHeaps heaps = last.heaps().reported(config.self().name(), bytes, List.of(config.self()));
    membership
        .limits()
        .publish(
            new AdmissionLimits(last.whyNoPuts(), last.overQuota(), last.resultLimit(), heaps));
  }

  public void overQuota(SortedSet<String> nodes) {
    membership
        .limits()
        .update(
            last -> new AdmissionLimits(last.whyNoPuts(), nodes, last.resultLimit(), last.heaps()));
  }

  /** Makes a node's learner hear of two chosen values for slot 1000. */
  public static void chooseTwoValues(NodeApi node) {
    for (byte value = 1; value <= 2; value++) {
      actors(node)
          .learner()
          .tell(
              new LearnerMessage.Paxos(
                  "n1", new Message.ChosenHere(1000, Ballot.NONE, new byte[] {value})));
    }
  }
}
