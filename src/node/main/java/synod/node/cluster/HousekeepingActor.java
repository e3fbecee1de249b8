package synod.node.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.Supplier;
import synod.model.AccessControl;
import synod.model.Command;
import synod.model.Principal;
import synod.model.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.config.NodeConfig;
import synod.node.message.CborSerializable;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.runtime.Peers;
import synod.node.status.LogTime;
import synod.node.status.NodeEvent;
import synod.node.status.NodeStatus;
import synod.node.status.ReplicaView;
import synod.paxos.Role;
import synod.storage.file.DiskUse;
import synod.storage.rocksdb.StateStorage;

/**
 * Performs cluster maintenance through commands in the log: every node reports its replica's state
 * for the others to compare; the leader's node raises the format version when all nodes have
 * announced a higher one, compacts the history when it has grown too long, and advances the log's
 * time while there are leases but no writes. Outside the log, a node whose disk quota is exhausted
 * notifies all other nodes, so that their gateways refuse puts, and all nodes reclaim disk space.
 * Lost messages are retried; all actions are idempotent.
 */
public final class HousekeepingActor extends AbstractBehavior<HousekeepingActor.Message> {
  public static final String NAME = "housekeeping";

  /** The interval between checks for work. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Steps of the scrub in an interval; together they read about 1 MiB. */
  private static final int SCRUB_STEPS = 8;

  /** A command that isn't answered after this long may be sent again. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** How long a node's report that it is over its quota stays valid. */
  private static final Duration QUOTA_REMEMBERED = INTERVAL.multipliedBy(5);

  /** The id of the read that shows that the replica is up to date. */
  private static final long CATCH_UP = -1;

  interface Message {}

  /** Asks for the format version that the receiver's program supports. */
  record AskVersion(String fingerprint, String from) implements Message, CborSerializable {}

  record Version(String fingerprint, String from, int version)
      implements Message, CborSerializable {}

  /** The sender's disk quota is exhausted. Repeated while the condition lasts. */
  public record OverQuota(String fingerprint, String from) implements Message, CborSerializable {}

  /** Informs a node without a gateway, which cannot find out itself, whether users are enabled. */
  public record UsersState(String fingerprint, long revision, boolean enabled)
      implements Message, CborSerializable {}

  private record Report(Command.ReportState report, long revision) implements Message {}

  private record Answered(GatewayMessage.Replies replies) implements Message {}

  private enum Internal implements Message {
    LOOK,
    /** Leases need a new log entry, unless another entry has been applied meanwhile. */
    TICK,

    /** The gateway has restarted and lost any command in flight. */
    GATEWAY_RESUMED
  }

  private final NodeContext node;
  private final LocalRoles roles;
  private final Participation participation;
  private final Supplier<LogTime> logTime;
  private final TimerScheduler<Message> timers;
  private final ActorRef<LearnerMessage.Report> reports;
  private final ActorRef<GatewayMessage.Replies> answers;

  private final AnnouncedVersions announced = new AnnouncedVersions();
  private final QuotaReports overQuota = new QuotaReports(QUOTA_REMEMBERED);

  private final Runnable stopListening;
  private final ReclaimSchedule reclaiming = new ReclaimSchedule();

  private long lastId;

  /** The highest revision of users and roles that another node has reported. */
  private long usersRevision;

  /** The time until which a command of this actor may be in flight. */
  private long busyUntil;

  private long reportAt;

  /** The revision of the latest report, so that an idle store stays idle. */
  private long reported = -1;

  private HousekeepingActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      NodeContext node,
      LocalRoles roles,
      Participation participation,
      Supplier<LogTime> logTime) {
    super(context);
    this.node = node;
    this.roles = roles;
    this.participation = participation;
    this.logTime = logTime;
    this.timers = timers;
    busyUntil = node.now();
    reportAt = node.now();
    reports =
        context.messageAdapter(
            LearnerMessage.Report.class, answer -> new Report(answer.report(), answer.revision()));
    answers = context.messageAdapter(GatewayMessage.Replies.class, Answered::new);
    timers.startTimerWithFixedDelay(Internal.LOOK, INTERVAL);
    ActorRef<Message> self = context.getSelf();
    stopListening =
        node.events()
            .listen(
                event -> {
                  if (event instanceof NodeEvent.RoleResumed resumed
                      && resumed.role() == Role.GATEWAY) {
                    self.tell(Internal.GATEWAY_RESUMED);
                  }
                });
    shareAccess();
  }

  public static Behavior<Message> create(
      NodeContext node, LocalRoles roles, Participation participation, Supplier<LogTime> logTime) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new HousekeepingActor(context, timers, node, roles, participation, logTime)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Internal.LOOK, this::onLook)
        .onMessageEquals(Internal.TICK, this::onTick)
        .onMessageEquals(Internal.GATEWAY_RESUMED, this::onGatewayResumed)
        .onMessage(AskVersion.class, this::onAskVersion)
        .onMessage(Version.class, this::onVersion)
        .onMessage(OverQuota.class, this::onOverQuota)
        .onMessage(UsersState.class, this::onUsersState)
        .onMessage(Report.class, this::onReport)
        .onMessage(Answered.class, this::onAnswered)
        .onSignal(PostStop.class, stopped -> onEnd())
        .onSignal(PreRestart.class, failed -> onEnd())
        .build();
  }

  private Behavior<Message> onLook() {
    roles.learner().tell(new LearnerMessage.Scrub(SCRUB_STEPS));
    ReplicaView replica = node.status().replica();
    boolean isBusy = node.now() < busyUntil;
    boolean isCoordinator = isCoordinator();
    reclaimSpace(replica);
    if (isCoordinator && !isBusy) {
      compact(replica);
    }
    long untilTick = logTime.get().untilDue(node.now());
    if (isCoordinator && untilTick < INTERVAL.toNanos()) {
      timers.startSingleTimer(Internal.TICK, Duration.ofNanos(Math.max(0, untilTick)));
    }
    if (node.status().diskUse().overQuota()) {
      tellOthers(new OverQuota(node.config().fingerprint(), node.name()));
    }
    shareAccess();
    showOverQuota();
    showAnnounced();
    announced.clear();
    if (isCoordinator && replica.clusterVersion() < node.formatVersion()) {
      askForVersions();
    }
    if (node.now() >= reportAt) {
      reportAt = node.now() + node.config().housekeeping().compareInterval().toNanos();
      roles.learner().tell(new LearnerMessage.ReportQuery(reports));
    }
    return this;
  }

  private Behavior<Message> onTick() {
    long now = node.now();
    if (isCoordinator() && now >= busyUntil && logTime.get().untilDue(now) <= 0) {
      send(new Command.Tick());
    }
    return this;
  }

  private Behavior<Message> onGatewayResumed() {
    busyUntil = node.now();
    return this;
  }

  private Behavior<Message> onEnd() {
    stopListening.run();
    return this;
  }

  /**
   * Whether this node does the cluster-wide tasks: the leader's node does, or if it runs no
   * gateway, the first one that does.
   */
  private boolean isCoordinator() {
    NodeStatus.View view = node.status().view();
    if (view.leading()) {
      return node.config().has(Role.GATEWAY);
    }
    String leader = view.leader().proposer();
    List<String> gateways = participation.members().nodesWith(Role.GATEWAY);
    return !leader.isEmpty() && !gateways.contains(leader) && gateways.indexOf(node.name()) == 0;
  }

  // The format version

  private void askForVersions() {
    announced.heard(node.name(), node.formatVersion());
    tellOthers(new AskVersion(node.config().fingerprint(), node.name()));
    raiseVersion();
  }

  private void tellOthers(Message message) {
    for (NodeConfig.Node other : participation.members().nodes()) {
      if (!other.name().equals(node.name())) {
        peer(other).tell(message);
      }
    }
  }

  private Behavior<Message> onAskVersion(AskVersion question) {
    if (question.fingerprint().equals(node.config().fingerprint())) {
      participation
          .members()
          .known(question.from())
          .ifPresent(
              other ->
                  peer(other)
                      .tell(
                          new Version(question.fingerprint(), node.name(), node.formatVersion())));
    }
    return this;
  }

  private Behavior<Message> onVersion(Version answer) {
    if (answer.fingerprint().equals(node.config().fingerprint())) {
      announced.heard(answer.from(), answer.version());
      raiseVersion();
    }
    return this;
  }

  /** Raises the format version if all nodes have announced a higher one. */
  private void raiseVersion() {
    int common = announced.common(participation.members().nodes());
    if (common > node.status().replica().clusterVersion()
        && isCoordinator()
        && node.now() >= busyUntil) {
      send(new Command.RaiseVersion(common));
    }
  }

  private void showAnnounced() {
    Map<String, Integer> versions = announced.byNode();
    if (!versions.equals(node.status().replica().announced())) {
      node.status().updateReplica(view -> view.withAnnounced(versions));
    }
  }

  // Whether users are enabled

  /** Finds out with a linearizable read, and then informs the nodes that cannot read. */
  private void shareAccess() {
    if (!node.config().has(Role.GATEWAY)) {
      return;
    }
    if (!node.status().knowsAccess()) {
      Operation read = new Operation.LinearizableRead(new Query.Revisions());
      Request request = new Request(CATCH_UP, read, null, 2 * INTERVAL.toMillis());
      roles.gateway().tell(new GatewayMessage.Requests(List.of(request), answers));
    } else {
      AccessControl access = node.status().access();
      Message state =
          new UsersState(node.config().fingerprint(), access.revision(), access.isEnabled());
      participation.members().nodes().stream()
          .filter(other -> !other.roles().contains(Role.GATEWAY))
          .forEach(other -> peer(other).tell(state));
    }
  }

  private Behavior<Message> onUsersState(UsersState state) {
    if (state.fingerprint().equals(node.config().fingerprint())
        && state.revision() >= usersRevision
        && !node.config().has(Role.GATEWAY)) {
      usersRevision = state.revision();
      node.status().accessIsCurrent(!state.enabled());
    }
    return this;
  }

  // Disk quotas

  private Behavior<Message> onOverQuota(OverQuota said) {
    if (said.fingerprint().equals(node.config().fingerprint())) {
      overQuota.heard(said.from(), node.now());
      showOverQuota();
    }
    return this;
  }

  private void showOverQuota() {
    SortedSet<String> names = overQuota.nodes(node.now());
    if (node.status().diskUse().overQuota()) {
      names.add(node.name());
    }
    if (!names.equals(node.status().overQuota())) {
      node.status().overQuota(names);
      node.events().publish(new NodeEvent.QuotaExceeded(node.name(), names));
    }
  }

  /** Disk space is freed only when the log is trimmed, which needs snapshots on enough nodes. */
  private void reclaimSpace(ReplicaView replica) {
    List<Long> held =
        List.of(node.status().view().revision(), replica.compacted(), replica.historyBytes());
    if (reclaiming.isDue(!node.status().overQuota().isEmpty(), held, node.now())) {
      DiskUse use = node.status().diskUse();
      long state = use.usedBytes().getOrDefault(StateStorage.DIRECTORY, 0L);
      boolean fits = !use.low() && use.freeBytes() > state;
      roles.learner().tell(new LearnerMessage.ReclaimSpace(use.overQuota() && fits));
    }
  }

  private ActorRef<Message> peer(NodeConfig.Node other) {
    return ActorRefResolver.get(getContext().getSystem())
        .resolveActorRef(Peers.path(node.config(), other, NAME));
  }

  // Cluster-wide tasks

  private void compact(ReplicaView replica) {
    NodeConfig.Housekeeping settings = node.config().housekeeping();
    long revisions = node.status().view().revision() - replica.compacted();
    boolean isLong =
        revisions > settings.historyRevisions() || replica.historyBytes() > settings.historyBytes();
    boolean mayCompact = !replica.sweeping() && revisions > 1;
    if (mayCompact && (isLong || reclaiming.isAtWork())) {
      send(new Command.Compact(replica.compacted() + revisions - kept(replica, revisions)));
    } else if (reclaiming.isAtWork()) {
      // Each entry deletes a few of the compacted changes, and gives the next snapshot its slot.
      send(new Command.Compact(replica.compacted()));
    }
  }

  /** The number of revisions to keep: half of the limits, so that compactions are infrequent. */
  private long kept(ReplicaView replica, long revisions) {
    NodeConfig.Housekeeping settings = node.config().housekeeping();
    double share = (double) settings.historyBytes() / Math.max(1, replica.historyBytes());
    return (long) (Math.min(settings.historyRevisions(), revisions * Math.min(1, share)) / 2);
  }

  // Tasks of every node

  private Behavior<Message> onReport(Report answer) {
    if (answer.revision() != reported && node.now() >= busyUntil) {
      reported = answer.revision();
      send(answer.report());
    }
    return this;
  }

  private void send(Command command) {
    busyUntil = node.now() + TIMEOUT.toNanos();
    Command authorized = node.status().access().authorized(Principal.NODE, false, command);
    Request request =
        new Request(++lastId, new Operation.Write(authorized), null, TIMEOUT.toMillis());
    roles.gateway().tell(new GatewayMessage.Requests(List.of(request), answers));
  }

  private Behavior<Message> onAnswered(Answered answer) {
    for (Reply reply : answer.replies().replies()) {
      getContext().getLog().debug("housekeeping command {}: {}", reply.id(), reply.outcome());
      if (reply.id() == CATCH_UP && reply.outcome() instanceof Outcome.Answered) {
        node.status().accessIsCurrent(true);
        shareAccess();
      } else if (reply.id() == lastId) {
        busyUntil = node.now();
        ReplicaView replica = node.status().replica();
        if (reclaiming.isAtWork() && replica.sweeping() && isCoordinator()) {
          compact(replica);
        }
      }
    }
    return this;
  }
}
