package synod.node.role;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import synod.node.message.RoleMessage;
import synod.node.message.RoleProtocol;
import synod.node.runtime.NodeContext;
import synod.paxos.Effect;
import synod.paxos.Message;

/**
 * The behavior of a running role: the base class of {@link ProposerActor}, {@link AcceptorActor},
 * {@link LearnerActor} and {@link GatewayActor}. A subclass passes messages to its core, and this
 * class performs the resulting effects and schedules flushes, timeouts and blocking work.
 *
 * <p>{@link RoleIncarnation} creates a new instance after every restart. The constructor and
 * {@linkplain #takeBlocking blocking work} run on a storage thread. Everything else runs on the
 * actor's thread and must not block.
 */
abstract class RoleActor extends AbstractBehavior<RoleProtocol> {
  /**
   * Delay before the supervisor restarts a role. The restarted actor then waits for the rest of the
   * downtime.
   */
  static final Duration RESTART_DELAY = Duration.ofMillis(50);

  /** How long a role stays down after its storage has failed to open a file. */
  static final Duration STORAGE_RETRY = Duration.ofSeconds(1);

  /** Restarts a role. Without a stash, messages that arrive meanwhile are lost, as in a crash. */
  static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(RESTART_DELAY, RESTART_DELAY, 0.0)
          .withStashCapacity(0)
          .withLogLevel(Level.DEBUG);

  private record Written(long incarnation, long id) implements RoleProtocol.Internal {}

  private record Flush() implements RoleProtocol.Internal {}

  private record WakeUp() implements RoleProtocol.Internal {}

  /**
   * The result of blocking work. The effects are valid only if there is no failure. Results for
   * earlier incarnations arrive, and are dropped, before this incarnation is running.
   */
  private record Unblocked(List<Effect> effects, @Nullable Throwable failure)
      implements RoleProtocol.Internal {}

  private static final Flush FLUSH = new Flush();
  private static final WakeUp WAKE_UP = new WakeUp();

  final NodeContext node;
  private final RoleIncarnation incarnation;
  private final EffectExecutor executor;

  /** The behavior while blocking work runs. It queues the other messages in {@link #waiting}. */
  private final Behavior<RoleProtocol> blocked;

  /** Akka's stash would not do, because it cannot limit bytes or drop repeated requests. */
  private final WaitingMessages waiting;

  private boolean isBlocked;
  private boolean flushQueued;
  private long timerDue = Long.MAX_VALUE;

  RoleActor(RoleIncarnation incarnation) {
    super(incarnation.context());
    this.incarnation = incarnation;
    this.node = incarnation.env().node();
    ActorRef<RoleProtocol> self = getContext().getSelf();
    this.executor =
        new EffectExecutor(
            incarnation.env(),
            incarnation.role(),
            this::persisted,
            id -> self.tell(new Written(incarnation.number(), id)));
    this.waiting = new WaitingMessages(node.paxos().bufferBytes());
    this.blocked =
        incarnation
            .withInterruptions(newReceiveBuilder().onMessage(Unblocked.class, this::onUnblocked))
            // Akka delivers a message of any type that another machine sends to this actor.
            .onMessage(RoleProtocol.class, this::onMessageWhileBlocked)
            .build();
  }

  /** Returns the first behavior of the running role. */
  final Behavior<RoleProtocol> start() {
    resumed();
    // The role has missed any membership changes that were announced since it was created.
    executor.execute(membersChanged(node.now()));
    proceed();
    return isBlocked ? blocked : this;
  }

  /** Returns a builder with the messages that all roles handle. A role adds its own messages. */
  final ReceiveBuilder<RoleProtocol> newRoleReceiveBuilder() {
    return newRoleReceiveBuilder(newReceiveBuilder());
  }

  /** Like {@link #newRoleReceiveBuilder()}, for a role that sends messages to itself. */
  final ReceiveBuilder<RoleProtocol> newRoleReceiveBuilder(ReceiveBuilder<RoleProtocol> internal) {
    ReceiveBuilder<RoleProtocol> frequent =
        internal
            .onMessage(RoleMessage.FromHere.class, this::onFromHere)
            .onMessage(RoleMessage.FromPeer.class, this::onFromPeer)
            .onMessage(Flush.class, this::onFlush)
            .onMessage(Written.class, this::onWritten)
            .onMessage(WakeUp.class, this::onWakeUp);
    return incarnation
        .withInterruptions(frequent)
        .onMessage(RoleMessage.MembershipChanged.class, this::onMembershipChanged)
        .onMessage(RoleMessage.DowntimeOver.class, notStopped -> proceed())
        .onMessage(RoleProtocol.Internal.class, ofAnEarlierStage -> proceed());
  }

  private Behavior<RoleProtocol> onFromHere(RoleMessage.FromHere here) {
    return perform(onPaxos(node.name(), here.message(), node.now()));
  }

  private Behavior<RoleProtocol> onFromPeer(RoleMessage.FromPeer sent) {
    return perform(onPaxos(sent.peer(), sent.message(), node.now()));
  }

  private Behavior<RoleProtocol> onFlush(Flush unused) {
    flushQueued = false;
    return perform(flush(node.now()));
  }

  private Behavior<RoleProtocol> onWritten(Written written) {
    if (written.incarnation() == incarnation.number()) {
      executor.release(written.id());
    }
    return proceed();
  }

  private Behavior<RoleProtocol> onWakeUp(WakeUp unused) {
    timerDue = Long.MAX_VALUE;
    long now = node.now();
    return wakeUpAt() <= now ? perform(tick(now)) : proceed();
  }

  private Behavior<RoleProtocol> onMembershipChanged(RoleMessage.MembershipChanged unused) {
    return perform(membersChanged(node.now()));
  }

  /** Ends the handling of a message that had effects. */
  final Behavior<RoleProtocol> perform(List<Effect> effects) {
    executor.execute(effects);
    return proceed();
  }

  /** Ends the handling of a message, and schedules a flush, a timeout or blocking work. */
  final Behavior<RoleProtocol> proceed() {
    if (waiting.continuesBatch()) {
      // Handle the waiting messages first, so that their blocking work forms one batch.
      return Behaviors.same();
    }
    // Update the status before starting more blocking work: under load, there is always more.
    publish();
    if (!flushQueued && wantsFlush()) {
      // Queue the flush after all messages received so far, so that one flush covers them all.
      flushQueued = true;
      getContext().getSelf().tell(FLUSH);
    }
    long due = wakeUpAt();
    if (due < timerDue) {
      timerDue = due;
      Duration delay = Duration.ofNanos(Math.max(1_000_000, due - node.now()));
      incarnation.timers().startSingleTimer(WAKE_UP, delay);
    }
    Supplier<List<Effect>> work = takeBlocking();
    if (work == null) {
      waiting.batchEnded();
      return Behaviors.same();
    }
    waiting.reserve(heldValueBytes());
    isBlocked = true;
    incarnation.runBlocking(work, Unblocked::new);
    return blocked;
  }

  // While blocking work runs

  final boolean isBlocked() {
    return isBlocked;
  }

  /** The number of messages that arrived during blocking work, and follow in the current turn. */
  final int backlog() {
    return waiting.size();
  }

  private Behavior<RoleProtocol> onMessageWhileBlocked(RoleProtocol message) {
    waiting.add(message);
    return Behaviors.same();
  }

  private Behavior<RoleProtocol> onUnblocked(Unblocked ended) throws Exception {
    isBlocked = false;
    incarnation.blockingEnded(ended.failure());
    executor.execute(ended.effects());
    waiting.batchEnded();
    valuesDropped(waiting.droppedUpTo());
    while (!waiting.isEmpty()) {
      Behavior<RoleProtocol> next = receive(getContext(), waiting.remove());
      if (next != Behaviors.<RoleProtocol>same() && next != Behaviors.<RoleProtocol>unhandled()) {
        return next; // a message has started blocking work, or the role was excluded
      }
    }
    proceed();
    return isBlocked ? blocked : this;
  }

  // What each role provides

  /** Called once, when the role starts to receive messages. */
  void resumed() {}

  /** Handles a Paxos message from a role of the named node. */
  abstract List<Effect> onPaxos(String from, Message message, long now);

  /**
   * Returns the work that earlier calls deferred because it may block on the disk, or null if there
   * is none. No other method is called while that work runs.
   */
  @Nullable Supplier<List<Effect>> takeBlocking() {
    return null;
  }

  /** The size of the values in the core that share their limit with the waiting messages. */
  long heldValueBytes() {
    return 0;
  }

  /** Called after blocking work, with {@link WaitingMessages#droppedUpTo}. */
  void valuesDropped(long upTo) {}

  /** Called when the cluster's members, or this node's membership status, may have changed. */
  List<Effect> membersChanged(long now) {
    return List.of();
  }

  /** Whether {@link #flush} has work to do. */
  boolean wantsFlush() {
    return false;
  }

  /** Performs the work that was batched while the queued messages were being handled. */
  List<Effect> flush(long now) {
    return List.of();
  }

  /** Handles expired timeouts. */
  List<Effect> tick(long now) {
    return List.of();
  }

  /** The time at which {@link #tick} should next be called. */
  long wakeUpAt() {
    return Long.MAX_VALUE;
  }

  /** Called when all writes up to this {@link Effect.Persist#id()} are durable. */
  void persisted(long id) {
    throw new IllegalStateException("this role writes nothing");
  }

  /**
   * Publishes what the last message has changed, such as the role's status. Called after the
   * message's effects have been executed, and before any deferred work.
   */
  void publish() {}

  /**
   * Ends this incarnation. If blocking work is running, the call is made on the storage thread
   * after the work has finished.
   */
  void close() {}
}
