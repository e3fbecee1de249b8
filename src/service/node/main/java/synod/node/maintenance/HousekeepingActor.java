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
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import synod.logging.Log;
import synod.membership.PeerReport;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeEvent;
import synod.node.health.NodeMonitor;
import synod.node.message.LearnerMessage;
import synod.node.request.RequestService;
import synod.node.role.life.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.Fact;
import synod.node.state.NodeSummary;
import synod.node.state.Publisher;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.storage.task.MaintenanceTask;

/**
 * Performs periodic maintenance. Lost messages are retried, and all actions are idempotent.
 *
 * <ul>
 *   <li>Every node verifies its stored records, and reports its replica's state through the log for
 *       the other nodes to compare.
 *   <li>The leader's node compacts the history ({@link SpaceMaintenance}), and advances the log's
 *       time while there are leases but no writes. If it fails to advance the time, the other nodes
 *       do.
 *   <li>Every node reclaims the disk space of removed data, and notices if its replica stalls.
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

  /** The same factor while no client writes. Reads also wait for a step, so it is not zero. */
  private static final int IDLE_SWEEP_PAUSE = 1;

  /** The timeout of a command. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The protocol of this actor. All of its messages are private. */
  public interface Message {}

  private record StateReported(Command.ReportState report, long revision) implements Message {}

  private record CommandEnded(long id, boolean compacts, Outcome outcome) implements Message {}

  private enum Internal implements Message {
    CHECK,
    /**
     * A log entry is needed so that leases can expire, unless another entry was applied meanwhile.
     */
    TICK,

    /** The pause after a step of deleting compacted history is over. */
    SWEEP,
    /** The size of the replica has changed in a way that cannot wait for the next look. */
    SPACE,

    /** The gateway has started or restarted. */
    GATEWAY_RESUMED
  }

  private final NodeContext node;
  private final LocalRoles roles;

  private final NodeMonitor monitor;
  private final Runnable report;
  private final TimerScheduler<Message> timers;
  private final ActorRef<LearnerMessage.ReplicaReport> reports;
  private final RequestService requests;

  private final SpaceMaintenance space;
  private final ReplicaStallDetector stalls = new ReplicaStallDetector();
  private final Publisher<OptionalLong> stalledAt;

  private final Runnable stopListening;
  private final Runnable stopWatchingReplica;

  /** The roles that were hung at the previous look. */
  private List<Role> hungRoles = List.of();

  private long lastId;

  /** The time until which a command of this actor may be in flight. */
  private long busyUntil;

  private long sentAt;
  private long reportAt;

  /** The store's revision when the previous command ended. */
  private long revisionAtEnd;

  /** The revision of the last state report. Tracked so that an idle store sends no new reports. */
  private long reported = -1;

  private HousekeepingActor(
      ActorContext<Message> context,
      TimerScheduler<Message> timers,
      RoleEnvironment env,
      RequestService requests,
      Publisher<Boolean> exceedsQuota,
      Publisher<OptionalLong> stalledAt,
      NodeMonitor monitor,
      Fact<ReplicaStats> replica,
      Runnable report) {
    super(context);
    this.stalledAt = stalledAt;
    this.node = env.node();
    this.roles = env.roles();

    this.monitor = monitor;
    this.report = report;
    this.timers = timers;
    space = new SpaceMaintenance(node, roles.learner(), exceedsQuota, monitor);
    busyUntil = node.now();
    reportAt = node.now();
    reports =
        context.messageAdapter(
            LearnerMessage.ReplicaReport.class,
            answer -> new StateReported(answer.report(), answer.revision()));
    this.requests = requests;
    timers.startTimerWithFixedDelay(Internal.CHECK, INTERVAL);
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
    stopWatchingReplica =
        replica.listen(
            (before, after) -> {
              if (space.isUrgent(before, after)) {
                self.tell(Internal.SPACE);
              }
            });
    self.tell(Internal.SPACE);
    catchUp();
  }

  /**
   * Returns the actor.
   *
   * @param exceedsQuota see {@link NodeMonitor#exceedsQuota}
   * @param stalledAt the slot at which the replica has {@linkplain NodeMonitor#whyStalled stalled}
   * @param replica wakes the actor when a change cannot wait for its next check
   * @param report makes the node report to the other members at once
   */
  public static Behavior<Message> create(
      RoleEnvironment env,
      RequestService requests,
      Publisher<Boolean> exceedsQuota,
      Publisher<OptionalLong> stalledAt,
      NodeMonitor monitor,
      Fact<ReplicaStats> replica,
      Runnable report) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new HousekeepingActor(
                        context,
                        timers,
                        env,
                        requests,
                        exceedsQuota,
                        stalledAt,
                        monitor,
                        replica,
                        report)));
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Internal.CHECK, this::onCheck)
        .onMessageEquals(Internal.TICK, this::onTick)
        .onMessageEquals(Internal.SWEEP, this::onSweep)
        .onMessageEquals(Internal.SPACE, this::onSpace)
        .onMessageEquals(Internal.GATEWAY_RESUMED, this::onGatewayResumed)
        .onMessage(StateReported.class, this::onReport)
        .onMessage(CommandEnded.class, this::onCommandEnded)
        .onSignal(PostStop.class, stopped -> onEnd())
        .onSignal(PreRestart.class, failed -> onEnd())
        .build();
  }

  private Behavior<Message> onCheck() {
    logHungRoles();
    checkProgress();
    roles.learner().send(new LearnerMessage.Maintain(SCRUB_STEPS));
    ReplicaStats replica = monitor.replica();
    boolean isBusy = node.now() < busyUntil;
    boolean isCoordinator = isCoordinator();
    space.followRetention(replica);
    space.checkQuota(replica);
    Optional<Command> compaction = isCoordinator ? space.compaction(replica) : Optional.empty();
    if (compaction.isEmpty()) {
      // An attempt with an unknown outcome may have succeeded, or another node has taken over.
      node.storage().failures().succeeded(MaintenanceTask.COMPACTION);
    } else if (!isBusy) {
      sendCompaction(compaction.get());
    }
    if (space.reclaimIfDue(replica) && node.config().has(Role.GATEWAY) && node.now() >= busyUntil) {
      send(new Command.Tick());
    }
    // While the log time runs slowly, an entry falls short of the lease's end. Arming the timer
    // only here limits the further attempts to one in each interval.
    long untilTick = untilTick(node.now());
    if (untilTick < INTERVAL.toNanos()) {
      timers.startSingleTimer(Internal.TICK, Duration.ofNanos(Math.max(0, untilTick)));
    }
    catchUp();
    if (node.now() >= reportAt) {
      reportAt = node.now() + node.config().housekeeping().compareInterval().toNanos();
      roles.learner().send(new LearnerMessage.ReportQuery(reports));
    }
    return this;
  }

  private void checkProgress() {
    long elsewhere = 0;
    for (PeerReport peer : monitor.membership().verifiedReports()) {
      elsewhere = Math.max(elsewhere, peer.progress().applied());
    }
    OptionalLong slot = stalls.check(monitor.summary().appliedSlot(), elsewhere);
    if (slot.isPresent() && stalledAt.get().isEmpty()) {
      LOG.info(
          "{}: the replica has stalled at slot {} while another member has applied slot {}, so this node ends and refuses watches, locks and elections",
          node.name(),
          slot.getAsLong(),
          elsewhere);
    } else if (slot.isEmpty() && stalledAt.get().isPresent()) {
      LOG.info("{}: this node accepts watches, locks and elections again", node.name());
    }
    stalledAt.publishIfChanged(slot);
  }

  private void logHungRoles() {
    List<Role> before = hungRoles;
    hungRoles = monitor.hungRoles();
    for (Role role : Role.values()) {
      if (hungRoles.contains(role) && !before.contains(role)) {
        LOG.warn(
            "{} {} has waited for its disk for more than {} s. Check the disk of the data directory; the role continues when the disk answers",
            node.name(),
            role.label(),
            NodeMonitor.HUNG_AFTER.toSeconds());
      } else if (before.contains(role) && !hungRoles.contains(role)) {
        LOG.info("{} {} no longer waits for its disk", node.name(), role.label());
      }
    }
  }

  private Behavior<Message> onTick() {
    long now = node.now();
    if (now >= busyUntil && untilTick(now) <= 0) {
      send(new Command.Tick());
    }
    return this;
  }

  private long untilTick(long now) {
    // Without a running learner, this node's copy of the log time no longer follows the log.
    return monitor.summary().takesRequests()
        ? monitor.logTime().untilTick(now, isCoordinator())
        : Long.MAX_VALUE;
  }

  private Behavior<Message> onSweep() {
    if (isCoordinator() && node.now() >= busyUntil) {
      space.sweep(monitor.replica()).ifPresent(this::sendCompaction);
    }
    return this;
  }

  private Behavior<Message> onGatewayResumed() {
    // The node is not ready until this read is answered, so it must not wait for the next interval.
    catchUp();
    return this;
  }

  private Behavior<Message> onEnd() {
    stopListening.run();
    stopWatchingReplica.run();
    return this;
  }

  /**
   * Whether this node runs the cluster-wide tasks. They run on the leader's node or, if that node
   * has no gateway, on the first node that has a gateway.
   */
  private boolean isCoordinator() {
    NodeSummary view = monitor.summary();
    if (view.leading()) {
      return node.config().has(Role.GATEWAY);
    }
    String leader = view.leader().proposer();
    List<String> gateways = node.members().nodesWith(Role.GATEWAY);
    return !leader.isEmpty() && !gateways.contains(leader) && gateways.indexOf(node.name()) == 0;
  }

  /** Brings the replica up to date with a linearizable read, so that its users can be trusted. */
  private void catchUp() {
    if (node.config().has(Role.GATEWAY) && !monitor.access().hasBeenCurrent()) {
      Operation read = new Operation.LinearizableRead(new Query.Revisions());
      requests.submitAsNode(read, null, INTERVAL.multipliedBy(2)).thenRun(report);
    }
  }

  // Disk space

  private Behavior<Message> onSpace() {
    space.checkQuota(monitor.replica());
    return onSweep();
  }

  // Commands for the log

  private Behavior<Message> onReport(StateReported answer) {
    if (answer.revision() != reported && node.now() >= busyUntil) {
      reported = answer.revision();
      send(answer.report());
    }
    return this;
  }

  private void sendCompaction(Command command) {
    submit(command, true);
  }

  private void send(Command command) {
    submit(command, false);
  }

  private void submit(Command command, boolean compacts) {
    sentAt = node.now();
    busyUntil = sentAt + TIMEOUT.toNanos();
    long id = ++lastId;
    ActorRef<Message> self = getContext().getSelf();
    requests
        .submitAsNode(new Operation.Write(command), null, TIMEOUT)
        .thenAccept(outcome -> self.tell(new CommandEnded(id, compacts, outcome)));
  }

  private Behavior<Message> onCommandEnded(CommandEnded ended) {
    LOG.debug("housekeeping command {}: {}", ended.id(), ended.outcome());
    if (ended.compacts()) {
      space.compactionEnded(ended.outcome());
    }
    if (ended.id() == lastId) {
      busyUntil = node.now();
      long revision = monitor.summary().revision();
      int pause = revision == revisionAtEnd ? IDLE_SWEEP_PAUSE : SWEEP_PAUSE;
      revisionAtEnd = revision;
      if (ended.outcome() instanceof Outcome.Written && monitor.replica().needsCleanup()) {
        Duration took = Duration.ofNanos(node.now() - sentAt);
        timers.startSingleTimer(Internal.SWEEP, took.multipliedBy(pause));
      }
    }
    return this;
  }
}
