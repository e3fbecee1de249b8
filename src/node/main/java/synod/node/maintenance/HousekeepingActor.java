package synod.node.maintenance;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.function.Supplier;
import synod.log.Log;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeEvent;
import synod.node.message.CborSerializable;
import synod.node.message.LearnerMessage;
import synod.node.peer.PeerActors;
import synod.node.request.Requests;
import synod.node.role.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.node.state.LogTime;
import synod.node.state.ReplicaView;
import synod.paxos.Role;

/**
 * Performs periodic maintenance. Lost messages are retried, and all actions are idempotent.
 *
 * <ul>
 *   <li>Every node verifies its stored records, and reports its replica's state through the log for
 *       the other nodes to compare.
 *   <li>The leader's node raises the format version ({@link VersionPoll}), compacts the history
 *       ({@link SpaceMaintenance}), and advances the log's time while there are leases but no
 *       writes.
 *   <li>Every node reclaims the disk space of removed data. A node that is short of space notifies
 *       the other nodes, so that their gateways can refuse puts.
 *   <li>Nodes with a gateway inform nodes without one whether authentication is enabled.
 * </ul>
 */
public final class HousekeepingActor extends AbstractBehavior<HousekeepingActor.Message> {
  private static final Log LOG = Log.of(HousekeepingActor.class);

  public static final String NAME = "housekeeping";

  /** The interval between checks for work. */
  static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Number of scrub steps per interval; together they read about 1 MiB. */
  private static final int SCRUB_STEPS = 2;

  /**
   * After a step of deleting compacted history, the next step waits this many times as long as the
   * step took. These steps therefore occupy the replicas for at most about a quarter of the time.
   */
  private static final int SWEEP_PAUSE = 3;

  /** The timeout of a command. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  interface Message {}

  /** Asks for the highest format version that the receiver supports. */
  record AskVersion(String fingerprint, String from) implements Message, CborSerializable {}

  record Version(String fingerprint, String from, int version)
      implements Message, CborSerializable {}

  /**
   * Reports that the sender has exceeded its quota or that its disk is nearly full. The message is
   * repeated while the condition lasts, and sent once more when it has ended.
   */
  public record ShortOfSpace(String fingerprint, String from, boolean overQuota, boolean nearlyFull)
      implements Message, CborSerializable {}

  /** A request from a removed node for a {@link UsersState}. */
  public record AskUsersState(String fingerprint, String from)
      implements Message, CborSerializable {}

  /**
   * Reports whether authentication is enabled to a node that cannot read this setting itself,
   * because it has no gateway or was removed.
   */
  public record UsersState(String fingerprint, long revision, boolean enabled)
      implements Message, CborSerializable {}

  private record StateReported(Command.ReportState report, long revision) implements Message {}

  private record CommandEnded(long id, Outcome outcome) implements Message {}

  private enum Internal implements Message {
    LOOK,
    /**
     * A log entry is needed so that leases can expire, unless another entry was applied meanwhile.
     */
    TICK,

    /** The pause after a step of deleting compacted history is over. */
    SWEEP,
    /** The size of the replica has changed in a way that cannot wait for the next look. */
    SPACE,

    /** The gateway has started or restarted, or the replica has been confirmed to be up to date. */
    ACCESS
  }

  private final NodeContext node;
  private final LocalRoles roles;
  private final Participation participation;
  private final Supplier<LogTime> logTime;
  private final TimerScheduler<Message> timers;
  private final ActorRef<LearnerMessage.ReplicaReport> reports;
  private final Requests requests;
  private final PeerActors peers;
  private final VersionPoll versions;
  private final SpaceMaintenance space;
  private final HeapReports heaps;
  private final Runnable stopListening;

  private long lastId;

  /** The highest auth revision (of users and roles) that another node has reported. */
  private long usersRevision;

  /** The time until which a command of this actor may be in flight. */
  private long busyUntil;

  private long sentAt;
  private long reportAt;

  /** The revision of the last state report. Tracked so that an idle store sends no new reports. */
  private long reported = -1;

  private HousekeepingActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      RoleEnvironment env,
      Requests requests,
      Supplier<LogTime> logTime) {
    super(context);
    this.node = env.node();
    this.roles = env.roles();
    this.participation = env.participation();
    this.logTime = logTime;
    this.timers = timers;
    peers = env.peers().connect(NAME, context.getSelf());
    versions = new VersionPoll(node);
    heaps = new HeapReports(node, participation);
    space =
        new SpaceMaintenance(
            node, roles.learner(), () -> participation.members().configuration().quorums());
    busyUntil = node.now();
    reportAt = node.now();
    reports =
        context.messageAdapter(
            LearnerMessage.ReplicaReport.class,
            answer -> new StateReported(answer.report(), answer.revision()));
    this.requests = requests;
    timers.startTimerWithFixedDelay(Internal.LOOK, INTERVAL);
    ActorRef<Message> self = context.getSelf();
    stopListening =
        node.events()
            .listen(
                event -> {
                  if (event instanceof NodeEvent.RoleResumed resumed
                      && resumed.role() == Role.GATEWAY) {
                    self.tell(Internal.ACCESS);
                  }
                });
    node.state()
        .replica()
        .onChange(
            (before, after) -> {
              if (space.isUrgent(before, after)) {
                self.tell(Internal.SPACE);
              }
            });
    self.tell(Internal.SPACE);
    shareAccess();
  }

  public static Behavior<Message> create(
      RoleEnvironment env, Requests requests, Supplier<LogTime> logTime) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new HousekeepingActor(context, timers, env, requests, logTime)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Internal.LOOK, this::onLook)
        .onMessageEquals(Internal.TICK, this::onTick)
        .onMessageEquals(Internal.SWEEP, this::onSweep)
        .onMessageEquals(Internal.SPACE, this::onSpace)
        .onMessageEquals(Internal.ACCESS, this::onAccess)
        .onMessage(AskVersion.class, this::onAskVersion)
        .onMessage(Version.class, this::onVersion)
        .onMessage(HeapReports.Report.class, this::onHeapReport)
        .onMessage(ShortOfSpace.class, this::onShortOfSpace)
        .onMessage(AskUsersState.class, this::onAskUsersState)
        .onMessage(UsersState.class, this::onUsersState)
        .onMessage(StateReported.class, this::onReport)
        .onMessage(CommandEnded.class, this::onCommandEnded)
        .onSignal(PostStop.class, stopped -> onEnd())
        .onSignal(PreRestart.class, failed -> onEnd())
        .build();
  }

  private Behavior<Message> onLook() {
    roles.learner().send(new LearnerMessage.Scrub(SCRUB_STEPS));
    ReplicaView replica = node.state().replica().view();
    boolean isBusy = node.now() < busyUntil;
    boolean isCoordinator = participation.isCoordinator();
    space.followRetention(replica);
    space.check(replica).ifPresent(peers::sendToOthers);
    if (isCoordinator && !isBusy) {
      space.compaction(replica).ifPresent(this::send);
    }
    if (space.reclaimIfDue(replica) && node.config().has(Role.GATEWAY) && node.now() >= busyUntil) {
      send(new Command.Tick());
    }
    long untilTick = logTime.get().untilDue(node.now());
    if (isCoordinator && untilTick < INTERVAL.toNanos()) {
      timers.startSingleTimer(Internal.TICK, Duration.ofNanos(Math.max(0, untilTick)));
    }
    shareAccess();
    peers.sendToOthers(heaps.own());
    versions.finish();
    if (isCoordinator && replica.clusterVersion() < node.formatVersion()) {
      peers.sendToOthers(new AskVersion(node.config().fingerprint(), node.name()));
      heardVersion(node.name(), node.formatVersion());
    }
    if (node.now() >= reportAt) {
      reportAt = node.now() + node.config().housekeeping().compareInterval().toNanos();
      roles.learner().send(new LearnerMessage.ReportQuery(reports));
    }
    return this;
  }

  private Behavior<Message> onHeapReport(HeapReports.Report report) {
    heaps.received(report);
    return this;
  }

  private Behavior<Message> onTick() {
    long now = node.now();
    if (participation.isCoordinator() && now >= busyUntil && logTime.get().untilDue(now) <= 0) {
      send(new Command.Tick());
    }
    return this;
  }

  private Behavior<Message> onSweep() {
    if (participation.isCoordinator() && node.now() >= busyUntil) {
      space.sweep(node.state().replica().view()).ifPresent(this::send);
    }
    return this;
  }

  private Behavior<Message> onAccess() {
    // The node is not ready until this read is answered, so it must not wait for the next interval.
    shareAccess();
    return this;
  }

  private Behavior<Message> onEnd() {
    stopListening.run();
    node.state().replica().onChange((before, after) -> {});
    return this;
  }

  // The format version

  private Behavior<Message> onAskVersion(AskVersion question) {
    if (question.fingerprint().equals(node.config().fingerprint())) {
      peers.send(
          question.from(), new Version(question.fingerprint(), node.name(), node.formatVersion()));
    }
    return this;
  }

  private Behavior<Message> onVersion(Version answer) {
    if (answer.fingerprint().equals(node.config().fingerprint())) {
      heardVersion(answer.from(), answer.version());
    }
    return this;
  }

  private void heardVersion(String from, int version) {
    versions
        .heard(from, version, participation.members().nodes())
        .filter(raise -> participation.isCoordinator() && node.now() >= busyUntil)
        .ifPresent(this::send);
  }

  // Authentication state

  /**
   * Brings the replica up to date with a linearizable read, and sends the authentication state to
   * the nodes that cannot read that state themselves.
   */
  private void shareAccess() {
    if (isRemoved() && !node.state().access().isKnown()) {
      peers.sendToOthers(new AskUsersState(node.config().fingerprint(), node.name()));
    }
    if (!node.config().has(Role.GATEWAY)) {
      return;
    }
    if (!node.state().access().hasBeenCurrent()) {
      Operation read = new Operation.LinearizableRead(new Query.Revisions());
      ActorRef<Message> self = getContext().getSelf();
      requests
          .submitAsNode(read, null, INTERVAL.multipliedBy(2))
          .thenAccept(
              outcome -> {
                if (outcome instanceof Outcome.Answered) {
                  self.tell(Internal.ACCESS);
                }
              });
    }
    participation.members().nodes().stream()
        .filter(other -> !other.roles().contains(Role.GATEWAY))
        .forEach(other -> sendUsersState(other.name()));
  }

  private void sendUsersState(String to) {
    if (node.state().access().isKnown()) {
      AccessControl access = node.state().access().control();
      peers.send(
          to, new UsersState(node.config().fingerprint(), access.revision(), access.isEnabled()));
    }
  }

  private boolean isRemoved() {
    return participation.members().node(node.name()).isEmpty();
  }

  /**
   * Answers only former members. A new member also sends this request while it replays earlier
   * epochs, but gets no answer because it must catch up with the log instead.
   */
  private Behavior<Message> onAskUsersState(AskUsersState ask) {
    if (ask.fingerprint().equals(node.config().fingerprint())
        && node.config().has(Role.GATEWAY)
        && participation.members().former().stream().anyMatch(it -> it.name().equals(ask.from()))) {
      sendUsersState(ask.from());
    }
    return this;
  }

  private Behavior<Message> onUsersState(UsersState state) {
    if (state.fingerprint().equals(node.config().fingerprint())
        && state.revision() >= usersRevision
        && (isRemoved() || !node.config().has(Role.GATEWAY))) {
      usersRevision = state.revision();
      node.state().access().confirmCurrent(!state.enabled());
    }
    return this;
  }

  // Disk space

  private Behavior<Message> onSpace() {
    space.check(node.state().replica().view()).ifPresent(peers::sendToOthers);
    return onSweep();
  }

  private Behavior<Message> onShortOfSpace(ShortOfSpace report) {
    if (report.fingerprint().equals(node.config().fingerprint())) {
      space.reported(report);
    }
    return this;
  }

  // Commands for the log

  private Behavior<Message> onReport(StateReported answer) {
    if (answer.revision() != reported && node.now() >= busyUntil) {
      reported = answer.revision();
      send(answer.report());
    }
    return this;
  }

  private void send(Command command) {
    sentAt = node.now();
    busyUntil = sentAt + TIMEOUT.toNanos();
    long id = ++lastId;
    ActorRef<Message> self = getContext().getSelf();
    requests
        .submitAsNode(new Operation.Write(command), null, TIMEOUT)
        .thenAccept(outcome -> self.tell(new CommandEnded(id, outcome)));
  }

  private Behavior<Message> onCommandEnded(CommandEnded ended) {
    LOG.debug("housekeeping command {}: {}", ended.id(), ended.outcome());
    if (ended.id() == lastId) {
      busyUntil = node.now();
      if (ended.outcome() instanceof Outcome.Written && node.state().replica().view().sweeping()) {
        Duration took = Duration.ofNanos(node.now() - sentAt);
        timers.startSingleTimer(Internal.SWEEP, took.multipliedBy(SWEEP_PAUSE));
      }
    }
    return this;
  }
}
