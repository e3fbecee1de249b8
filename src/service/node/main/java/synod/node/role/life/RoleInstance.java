package synod.node.role.life;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.node.message.GatewayMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.node.runtime.NodeDispatchers;
import synod.node.runtime.RoleRestartState;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.platform.text.Durations;

/**
 * One instance of a role's actor, from a start or restart until the next failure. Each stage is a
 * behavior:
 *
 * <pre>
 * down → standingBy → awaitingEarlierWork → loading → running (such as an {@code AcceptorActor})
 * </pre>
 *
 * <p>Until the role is running, it loses the messages of other actors, like a crashed process. The
 * actor is restarted rather than respawned, so that its address stays valid.
 */
public final class RoleInstance {
  private static final Log LOG = Log.of(RoleInstance.class);

  /**
   * Delay before the supervisor restarts a role. The restarted actor then waits for the rest of the
   * downtime.
   */
  public static final Duration RESTART_DELAY = Duration.ofMillis(50);

  /** How long a role stays down after its storage has failed to open a file. */
  public static final Duration STORAGE_RETRY = Duration.ofSeconds(1);

  /** Restarts a role. Without a stash, messages that arrive meanwhile are lost, as in a crash. */
  public static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(RESTART_DELAY, RESTART_DELAY, 0.0)
          .withStashCapacity(0)
          .withLogLevel(Level.DEBUG);

  /** Durable state that has been read, from which the actor's thread creates the running role. */
  private interface Recovered {
    Behavior<RoleProtocol> run(RoleInstance instance);
  }

  /**
   * All reads and writes of earlier instances have ended.
   *
   * @param failure an unhandled failure of an earlier instance's last blocking work
   */
  private record EarlierWorkEnded(long generation, @Nullable Throwable failure)
      implements RoleProtocol.Internal {}

  /** The role has read its durable state. The state is valid only if there is no failure. */
  private record Loaded(long generation, Recovered state, @Nullable Throwable failure)
      implements RoleProtocol.Internal {}

  private final ActorContext<RoleProtocol> context;
  private final TimerScheduler<RoleProtocol> timers;
  private final Executor storageThreads;
  private final RoleEnvironment env;
  private final Role role;
  private final RoleRestartState restartState;
  private final Supplier<Recovered> recovery;

  /** Distinguishes completion messages for this instance from those for earlier instances. */
  private final long generation;

  /** What the running role has to do when it ends; null if there is nothing. */
  private @Nullable Runnable cleanup;

  private boolean isBlocked;

  /**
   * Returns the unsupervised behavior of a role.
   *
   * @param load reads the durable state, on a storage thread
   * @param run creates the running behavior from that state, on the actor's thread
   */
  public static <M extends RoleProtocol, S> Behavior<M> create(
      RoleEnvironment env,
      Role role,
      Supplier<S> load,
      BiFunction<RoleInstance, S, Behavior<RoleProtocol>> run) {
    Supplier<Recovered> recovery =
        () -> {
          S state = load.get();
          return instance -> run.apply(instance, state);
        };
    Behavior<RoleProtocol> stages =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new RoleInstance(context, timers, env, role, recovery).start()));
    return Behaviors.intercept(() -> new FailureReporter(env, role), stages).narrow();
  }

  private RoleInstance(
      ActorContext<RoleProtocol> context,
      TimerScheduler<RoleProtocol> timers,
      RoleEnvironment env,
      Role role,
      Supplier<Recovered> recovery) {
    this.context = context;
    this.timers = timers;
    this.storageThreads = context.getSystem().dispatchers().lookup(NodeDispatchers.STORAGE);
    this.env = env;
    this.role = role;
    this.restartState = env.roles().restartState(role);
    this.recovery = recovery;
    this.generation = restartState.nextGeneration();
  }

  private Behavior<RoleProtocol> start() {
    long downtime = restartState.takeDowntime();
    if (generation > 1) {
      LOG.info(
          StoryEvent.ROLE_RESTARTED.format(),
          env.node().name(),
          role.label(),
          downtime > 0
              ? ", but stays down for another " + Durations.readable(Duration.ofNanos(downtime))
              : "");
    }
    Behavior<RoleProtocol> first = downtime > 0 ? down(Duration.ofNanos(downtime)) : recover();
    RuntimeException storageFailure = restartState.storageFailure();
    if (storageFailure != null) {
      // Resend StorageLost: the original may have been lost between two instances.
      context.getSelf().tell(new RoleMessage.StorageLost(storageFailure));
    }
    restartState.requestedStops().forEach(context.getSelf()::tell);
    return first;
  }

  // The stages

  /**
   * The role was stopped by chaos, a shortage or repeated failures, and waits for the given time.
   */
  private Behavior<RoleProtocol> down(Duration downtime) {
    timers.startSingleTimer(new RoleMessage.DowntimeOver(), downtime);
    return notRunning(
        ReceiveBuilder.<RoleProtocol>create()
            .onMessage(RoleMessage.DowntimeOver.class, over -> recover())
            // A random stop must not shorten the downtime that an operator has ordered.
            .onMessage(
                RoleMessage.Stop.class,
                stop -> !restartState.requestedStops().contains(stop),
                alreadyStopped -> Behaviors.same()));
  }

  /** Starts recovery as soon as the role may participate. */
  private Behavior<RoleProtocol> recover() {
    restartState.recovering();
    return isExcluded() ? standingBy() : awaitingEarlierWork();
  }

  /** The node's membership does not let the role run. */
  private Behavior<RoleProtocol> standingBy() {
    return notRunning(
        ReceiveBuilder.<RoleProtocol>create()
            .onMessage(RoleMessage.MembershipChanged.class, changed -> recover()));
  }

  /**
   * The reads and writes of earlier instances must end before the durable state is read. Their
   * offloaded work may still start writes, so the barrier in the log follows that work.
   */
  private Behavior<RoleProtocol> awaitingEarlierWork() {
    ActorRef<RoleProtocol> self = context.getSelf();
    restartState
        .lastBlocking()
        .whenComplete(
            (done, failure) -> {
              Runnable ended = () -> self.tell(new EarlierWorkEnded(generation, failure));
              if ((role == Role.ACCEPTOR || role == Role.PROPOSER) && failure == null) {
                env.node().storage().barrier(ended);
              } else {
                // Skip the barrier: either the role has no writes to wait for, or a write has
                // failed and the barrier would never complete.
                ended.run();
              }
            });
    return notRunning(
        ReceiveBuilder.<RoleProtocol>create()
            .onMessage(
                EarlierWorkEnded.class,
                ended -> ended.generation() == generation,
                this::onEarlierWorkEnded));
  }

  private Behavior<RoleProtocol> onEarlierWorkEnded(EarlierWorkEnded ended) {
    blockingEnded(ended.failure());
    return loading();
  }

  /** A storage thread reads the role's durable state. */
  private Behavior<RoleProtocol> loading() {
    runBlocking(recovery, (state, failure) -> new Loaded(generation, state, failure));
    return notRunning(
        ReceiveBuilder.<RoleProtocol>create()
            .onMessage(Loaded.class, loaded -> loaded.generation() == generation, this::onLoaded));
  }

  private Behavior<RoleProtocol> onLoaded(Loaded loaded) {
    blockingEnded(loaded.failure());
    Behavior<RoleProtocol> running = loaded.state().run(this);
    restartState.resumed(generation);
    return running;
  }

  // What the stages share

  /** Completes the behavior of a stage in which the role drops the messages of other actors. */
  private Behavior<RoleProtocol> notRunning(ReceiveBuilder<RoleProtocol> stage) {
    return withInterruptions(stage)
        .onMessage(
            ProposerMessage.TransferLeadership.class, request -> alreadyDone(request.replyTo()))
        .onMessage(GatewayMessage.Drain.class, request -> alreadyDone(request.replyTo()))
        .onMessage(RoleProtocol.class, dropped -> Behaviors.same())
        .build();
  }

  /** A stopping node need not wait for a role that is not running. */
  private static Behavior<RoleProtocol> alreadyDone(ActorRef<Done> replyTo) {
    replyTo.tell(Done.done());
    return Behaviors.same();
  }

  /** Adds the messages and signals that end any stage at once, even during blocking work. */
  ReceiveBuilder<RoleProtocol> withInterruptions(ReceiveBuilder<RoleProtocol> stage) {
    return stage
        .onMessage(RoleMessage.Stop.class, this::onStop)
        .onMessage(RoleMessage.StorageLost.class, this::onStorageLost)
        .onMessage(
            RoleMessage.MembershipChanged.class, changed -> isExcluded(), changed -> onExcluded())
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd());
  }

  /** Fails, so that the supervisor restarts the role as it would after any other failure. */
  private Behavior<RoleProtocol> onStop(RoleMessage.Stop stop) {
    restartState.stopped(stop.downtime());
    throw new IntendedRestart("stopped by chaos for " + Durations.readable(stop.downtime()));
  }

  private Behavior<RoleProtocol> onStorageLost(RoleMessage.StorageLost lost) {
    throw lost.cause();
  }

  private boolean isExcluded() {
    return !env.node().membership().get().mayRun(role);
  }

  /**
   * Takes the role out of service, even if it is running. Effects that are waiting for writes in
   * flight are never executed.
   */
  private Behavior<RoleProtocol> onExcluded() {
    onEnd();
    restartState.recovering();
    return standingBy();
  }

  /**
   * Sets what to do when the running role is restarted, stopped or excluded. If its core is
   * offloaded at that time, the storage thread does it after its work, so the action may then use
   * only the core.
   */
  public void atEnd(Runnable action) {
    cleanup = action;
  }

  private Behavior<RoleProtocol> onEnd() {
    Runnable action = cleanup;
    cleanup = null;
    if (action != null && isBlocked) {
      restartState.blocks(
          restartState.lastBlocking().whenComplete((result, failure) -> action.run()));
    } else if (action != null) {
      action.run();
    }
    return Behaviors.same();
  }

  /**
   * Runs work on a storage thread and sends the outcome to the actor, which must then call {@link
   * #blockingEnded}. If the actor fails first, its next instance waits for the work.
   */
  <T> void runBlocking(
      Supplier<T> work, BiFunction<T, @Nullable Throwable, RoleProtocol.Internal> outcome) {
    ActorRef<RoleProtocol> self = context.getSelf();
    isBlocked = true;
    restartState.blocks(
        CompletableFuture.supplyAsync(work, storageThreads)
            .whenComplete((result, failure) -> self.tell(outcome.apply(result, failure))));
  }

  /** Records that the blocking work has ended, and throws its failure, if there is one. */
  void blockingEnded(@Nullable Throwable failure) {
    isBlocked = false;
    restartState.blockingEnded();
    if (failure != null) {
      Throwable thrown = Causes.unwrap(failure);
      if (thrown instanceof Error error) {
        throw error;
      }
      throw (RuntimeException) thrown;
    }
  }

  public ActorContext<RoleProtocol> context() {
    return context;
  }

  TimerScheduler<RoleProtocol> timers() {
    return timers;
  }

  public RoleEnvironment env() {
    return env;
  }

  Role role() {
    return role;
  }

  RoleRestartState restartState() {
    return restartState;
  }

  /**
   * Creates the persister for this instance's writes, which sends their completions to the actor.
   */
  public RolePersister newPersister() {
    return new RolePersister(env.node().storage(), generation, context.getSelf()::tell);
  }
}
