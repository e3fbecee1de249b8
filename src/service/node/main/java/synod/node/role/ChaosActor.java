package synod.node.role;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.node.admin.ChaosResult;
import synod.node.config.NodeConfig;
import synod.node.message.AcceptorMessage;
import synod.node.message.ChaosMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.state.NodeSummary;
import synod.node.state.RoleState;
import synod.paxos.Role;
import synod.platform.text.Durations;

/**
 * The chaos scheduler: stops this node's roles by making them fail, at random times or on request.
 *
 * <p>The same seed and settings produce the same schedule. Each role has its own random sequence,
 * and the intervals between its stops are drawn from an exponential distribution.
 */
public final class ChaosActor extends AbstractBehavior<ChaosMessage> {
  private static final Log LOG = Log.of(ChaosActor.class);

  /** How long an acceptor awaits the write at which it is to stop. */
  private static final Duration WRITE_AWAITED = Duration.ofSeconds(10);

  /** Timer message: a role is due to be stopped. */
  private record Due(Role role) implements ChaosMessage {}

  private final NodeContext node;
  private final LocalRoles roles;
  private final Supplier<NodeSummary> summary;
  private final TimerScheduler<ChaosMessage> timers;
  private final Map<Role, SplittableRandom> randoms = new EnumMap<>(Role.class);

  /** Stops on request have their own sequence, so that they do not change the schedule. */
  private final SplittableRandom orderRandom;

  private NodeConfig.Chaos schedule;

  private ChaosActor(
      ActorContext<ChaosMessage> context,
      TimerScheduler<ChaosMessage> timers,
      NodeContext node,
      NodeConfig.Chaos schedule,
      LocalRoles roles,
      Supplier<NodeSummary> summary) {
    super(context);
    this.summary = summary;
    this.node = node;
    this.roles = roles;
    this.timers = timers;
    this.schedule = schedule;
    long nodeSeed = schedule.seed() ^ ((long) node.name().hashCode() << 32);
    this.orderRandom = new SplittableRandom(nodeSeed - 1);
    for (Role role : node.config().self().roles()) {
      randoms.put(role, new SplittableRandom(nodeSeed + role.ordinal()));
    }
    schedule.roles().forEach(this::scheduleNext);
    if (!schedule.roles().isEmpty()) {
      LOG.info("{}", describeSchedule());
      logSeed();
      if (node.config().security().chaosOverHttp()) {
        LOG.info("{} ends these failures after \"synod chaos off\"", node.name());
      }
    }
  }

  public static Behavior<ChaosMessage> create(
      NodeContext node, LocalRoles roles, Supplier<NodeSummary> summary) {
    return create(node, node.config().chaos(), roles, summary);
  }

  /** Returns a scheduler that begins with this schedule instead of the configured one. */
  public static Behavior<ChaosMessage> create(
      NodeContext node,
      NodeConfig.Chaos schedule,
      LocalRoles roles,
      Supplier<NodeSummary> summary) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new ChaosActor(context, timers, node, schedule, roles, summary)));
  }

  @Override
  public Receive<ChaosMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(ChaosMessage.Kill.class, this::onKill)
        .onMessage(ChaosMessage.KillAfterProposing.class, this::onKillAfterProposing)
        .onMessage(ChaosMessage.KillBeforeVoting.class, this::onKillBeforeVoting)
        .onMessage(ChaosMessage.Restart.class, this::onRestart)
        .onMessage(ChaosMessage.Configure.class, this::onConfigure)
        .onMessage(ChaosMessage.Describe.class, this::onDescribe)
        .onMessage(Due.class, this::onDue)
        .build();
  }

  private Behavior<ChaosMessage> onKill(ChaosMessage.Kill kill) {
    Role role = kill.role();
    String target = "the " + role.label() + " of " + node.name();
    if (roles.get(role).actor() == null) {
      kill.replyTo().tell(new ChaosResult(false, node.name() + " runs no " + role.label()));
    } else if (summary.get().hasFailed(role)) {
      kill.replyTo().tell(new ChaosResult(false, target + " has failed permanently"));
    } else {
      Duration downtime = requestedDowntime(kill.downtime());
      ChaosResult done =
          new ChaosResult(true, target + " is stopped for " + Durations.readable(downtime));
      roles.restartState(role).requestStop(downtime).thenRun(() -> kill.replyTo().tell(done));
    }
    return this;
  }

  private Duration requestedDowntime(@Nullable Duration requested) {
    return requested != null ? requested : drawDowntime(orderRandom);
  }

  private Behavior<ChaosMessage> onKillAfterProposing(ChaosMessage.KillAfterProposing kill) {
    String target = "the proposer of " + node.name();
    if (!summary.get().leading()) {
      kill.replyTo().tell(new ChaosResult(false, target + " is not the leader"));
      return this;
    }
    Duration downtime = requestedDowntime(kill.downtime());
    roles.proposer().send(new ProposerMessage.StopAfterProposing(downtime));
    kill.replyTo().tell(new ChaosResult(true, target + " stops after its next proposal"));
    return this;
  }

  private Behavior<ChaosMessage> onKillBeforeVoting(ChaosMessage.KillBeforeVoting kill) {
    String target = "the acceptor of " + node.name();
    if (!node.config().has(Role.ACCEPTOR) || !summary.get().isUp(Role.ACCEPTOR)) {
      kill.replyTo().tell(new ChaosResult(false, target + " is not running"));
      return this;
    }
    Duration downtime = requestedDowntime(kill.downtime());
    roles.acceptor().send(new AcceptorMessage.StopBeforeVoting(downtime, WRITE_AWAITED));
    String when = " stops at the first write of the next " + Durations.readable(WRITE_AWAITED);
    kill.replyTo().tell(new ChaosResult(true, target + when));
    return this;
  }

  private Behavior<ChaosMessage> onRestart(ChaosMessage.Restart restart) {
    Role role = restart.role();
    String target = "the " + role.label() + " of " + node.name();
    boolean isStopped = isStopped(role);
    if (isStopped) {
      LOG.info("{} {} is brought back early, on request", node.name(), role.label());
      roles.restartState(role).endDowntime();
    }
    restart
        .replyTo()
        .tell(new ChaosResult(isStopped, target + (isStopped ? " restarts" : " is not stopped")));
    return this;
  }

  private boolean isStopped(Role role) {
    return node.config().has(role) && summary.get().role(role).state() == RoleState.DOWN;
  }

  private Behavior<ChaosMessage> onConfigure(ChaosMessage.Configure change) {
    schedule =
        new NodeConfig.Chaos(
            change.roles(),
            change.meanTimeBetweenFailures(),
            change.downtimeMin(),
            change.downtimeMax(),
            schedule.seed());
    timers.cancelAll();
    schedule.roles().forEach(this::scheduleNext);
    String answer = describeSchedule();
    List<Role> stopped =
        schedule.roles().isEmpty()
            ? Stream.of(Role.values()).filter(this::isStopped).toList()
            : List.of();
    if (!stopped.isEmpty()) {
      answer +=
          ", and brings back its " + String.join(", ", stopped.stream().map(Role::label).toList());
    }
    LOG.info("{}", answer);
    if (!schedule.roles().isEmpty()) {
      logSeed();
    }
    stopped.forEach(role -> roles.restartState(role).endDowntime());
    change.replyTo().tell(new ChaosResult(true, answer));
    return this;
  }

  private void logSeed() {
    LOG.info(
        "{} draws its failures with {} = {}",
        node.name(),
        NodeConfig.Chaos.seedSetting(node.name()),
        schedule.seed());
  }

  private String describeSchedule() {
    if (schedule.roles().isEmpty()) {
      return node.name() + " has chaos off";
    }
    List<String> targets =
        schedule.roles().stream().filter(node.config()::has).map(Role::label).sorted().toList();
    if (targets.isEmpty()) {
      return node.name() + " has chaos on, but runs none of the roles that it stops";
    }
    return String.format(
        Locale.ROOT,
        "%s has chaos on: it stops the %s about every %s, for %s to %s",
        node.name(),
        String.join(", ", targets),
        Durations.readable(schedule.meanTimeBetweenFailures()),
        Durations.readable(schedule.downtimeMin()),
        Durations.readable(schedule.downtimeMax()));
  }

  private Behavior<ChaosMessage> onDescribe(ChaosMessage.Describe question) {
    question.replyTo().tell(schedule);
    return this;
  }

  private Behavior<ChaosMessage> onDue(Due due) {
    // Draw a downtime even if the role is down, so the random sequence is independent of timing.
    Duration downtime = drawDowntime(requireNonNull(randoms.get(due.role())));
    scheduleNext(due.role());
    if (summary.get().isUp(due.role())) {
      roles.get(due.role()).send(new RoleMessage.Stop(downtime));
    }
    return this;
  }

  /** Schedules the role's next stop, if this node runs the role. */
  private void scheduleNext(Role role) {
    SplittableRandom random = randoms.get(role);
    if (random != null) {
      double mean = schedule.meanTimeBetweenFailures().toMillis();
      long wait = Math.max(1, Math.round(-mean * Math.log(1 - random.nextDouble())));
      timers.startSingleTimer(role, new Due(role), Duration.ofMillis(wait));
    }
  }

  private Duration drawDowntime(SplittableRandom random) {
    long min = schedule.downtimeMin().toMillis();
    long max = schedule.downtimeMax().toMillis();
    return Duration.ofMillis(min + random.nextLong(max - min + 1));
  }
}
