package synod.node.actor;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.event.Level;
import synod.node.config.HeapBudget;
import synod.node.message.GatewayMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.message.RoleMessage.DowntimeOver;
import synod.node.runtime.NodeContext;
import synod.node.runtime.NodeDispatchers;
import synod.node.runtime.Participation;
import synod.node.runtime.RoleEnvironment;
import synod.node.runtime.RoleLifecycle;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Role;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/**
 * The restart and persistence logic shared by {@link ProposerActor}, {@link AcceptorActor}, {@link
 * LearnerActor} and {@link GatewayActor}.
 *
 * <p>The actor passes each message to the role's {@link RoleHandler}, and the resulting effects to
 * an {@link EffectExecutor}. Work that may block on the disk runs on a storage thread while later
 * messages wait.
 *
 * <p>A stopped role loses every message that arrives during its downtime. It then waits for all
 * reads and writes of its earlier incarnations, recovers its durable state, and resumes. The actor
 * is restarted rather than respawned, so that its address stays valid.
 *
 * @param <M> the role's protocol; the behavior is narrowed to it to hide the internal messages
 */
final class RoleActor<M> extends AbstractBehavior<Object> {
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

  private enum Stage {
    /** The role was stopped by the chaos scheduler. */
    DOWN,
    /** The role is waiting to learn whether this node has joined its cluster and may vote. */
    UNSETTLED,
    /** The role is waiting for the reads and writes of its earlier incarnations to end. */
    RECOVERING,
    /** The role is handling messages. */
    UP,
    /** The role is running blocking work on a storage thread; later messages are queued. */
    BLOCKING,
    /** The role has lost its data and does not participate. */
    FORGOTTEN
  }

  /**
   * All reads and writes of earlier incarnations have ended.
   *
   * @param failure an unhandled failure of an earlier incarnation's last blocking work
   */
  private record Recovered(long incarnation, Throwable failure) {}

  private record Created(long incarnation, RoleHandler<?> handler, Throwable failure) {}

  private record Written(long incarnation, long id) {}

  /**
   * The result of blocking work. Results for earlier incarnations arrive before {@link Recovered},
   * and are ignored.
   */
  private record Unblocked(List<Effect> effects, Throwable failure) {}

  private enum Signal {
    WAKE_UP,
    FLUSH
  }

  private final RoleEnvironment env;
  private final NodeContext node;
  private final Role role;
  private final RoleLifecycle lifecycle;
  private final Class<M> protocol;
  private final Supplier<RoleHandler<M>> factory;
  private final TimerScheduler<Object> timers;

  /** Distinguishes completion messages for this incarnation from those for earlier incarnations. */
  private final long incarnation;

  private Stage stage;
  private RoleHandler<M> handler;
  private EffectExecutor effects;

  /** Messages that arrived while {@link Stage#BLOCKING}. */
  private final WaitingMessages waiting;

  private boolean flushQueued;
  private long wakeUpAt = Long.MAX_VALUE;

  private RoleActor(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      RoleEnvironment env,
      Role role,
      Class<M> protocol,
      Supplier<RoleHandler<M>> factory) {
    super(context);
    this.env = env;
    this.node = env.node();
    this.role = role;
    this.lifecycle = env.roles().lifecycle(role);
    this.protocol = protocol;
    this.factory = factory;
    this.timers = timers;
    this.waiting = new WaitingMessages(node.config().budget(HeapBudget.REPLICATION));

    this.incarnation = lifecycle.nextIncarnation();
    long downtime = lifecycle.downtimeLeft();
    if (downtime > 0) {
      stage = Stage.DOWN;
      timers.startSingleTimer(new DowntimeOver(), Duration.ofNanos(downtime));
    } else {
      begin();
    }
    if (lifecycle.storageFailure() != null) {
      // Resend StorageLost: the original may have been lost between two incarnations.
      context.getSelf().tell(new RoleMessage.StorageLost(lifecycle.storageFailure()));
    }
  }

  /**
   * Returns the unsupervised behavior of a role.
   *
   * @param factory creates each incarnation's handler from the durable state; may block
   */
  static <M> Behavior<M> create(
      RoleEnvironment env, Role role, Class<M> protocol, Supplier<RoleHandler<M>> factory) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> new RoleActor<>(context, timers, env, role, protocol, factory)))
        .narrow();
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::onAny)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<Object> onEnd() {
    if (stage == Stage.BLOCKING) {
      RoleHandler<M> working = handler;
      lifecycle.blocks(lifecycle.lastBlocking().whenComplete((result, failure) -> working.close()));
    } else if (handler != null) {
      handler.close();
    }
    return this;
  }

  /**
   * Dispatches a message according to the current stage, and records any failure before the
   * supervisor handles it.
   */
  private Behavior<Object> onAny(Object message) {
    try {
      if (message instanceof RoleMessage.StorageLost lost) {
        throw lost.cause();
      } else if (message instanceof RoleMessage.Stop stop && stage != Stage.DOWN) {
        lifecycle.stopped(stop.downtime());
        throw new IntendedRestart("stopped by chaos for " + stop.downtime().toMillis() + " ms");
      } else if (message instanceof RoleMessage.Settled && env.participation().isBarred(role)) {
        bar();

      } else if (stage == Stage.UP) {
        onUp(message);
      } else if (stage == Stage.BLOCKING) {
        onBlocking(message);
      } else {
        onDown(message);
      }
      return this;
    } catch (InvariantViolation | StorageFailure fatal) {
      lifecycle.failedPermanently(String.valueOf(fatal.getMessage()));
      throw fatal;
    } catch (TransientStorageFailure shortage) {
      lifecycle.failed(shortage, STORAGE_RETRY);
      throw shortage;
    } catch (IntendedRestart restart) {
      throw restart;
    } catch (RuntimeException failure) {
      lifecycle.failed(failure);
      getContext().getLog().error("{} failed and is restarted", role.label(), failure);
      throw failure;
    }
  }

  // While the role is down, messages from other actors are dropped.

  private void onDown(Object message) {
    if (message instanceof ProposerMessage.HandOver leaving) {
      leaving.replyTo().tell(Done.done());
    } else if (message instanceof GatewayMessage.Drain leaving) {
      leaving.replyTo().tell(Done.done());
    } else if (stage == Stage.DOWN && message instanceof DowntimeOver) {
      begin();
    } else if ((stage == Stage.UNSETTLED || stage == Stage.FORGOTTEN)
        && message instanceof RoleMessage.Settled) {
      begin();
    } else if (stage == Stage.RECOVERING
        && message instanceof Recovered recovered
        && recovered.incarnation() == incarnation) {
      create(recovered.failure());
    } else if (stage == Stage.RECOVERING
        && message instanceof Created created
        && created.incarnation() == incarnation) {
      resume(created);
    }
  }

  /**
   * Takes the role out of service, even if it is running. Effects that are waiting for writes in
   * flight are never executed.
   */
  private void bar() {
    onEnd();
    handler = null;
    lifecycle.recovering();
    stage = Stage.FORGOTTEN;
  }

  /** Starts recovery as soon as the role may participate. */
  private void begin() {
    lifecycle.recovering();
    if (env.participation().isBarred(role)) {
      stage = Stage.FORGOTTEN;
    } else if (!env.participation().isSettled(role)) {
      stage = Stage.UNSETTLED;
    } else {
      stage = Stage.RECOVERING;
      var self = getContext().getSelf();
      lifecycle
          .lastBlocking()
          .whenComplete(
              (done, failure) -> {
                Runnable recovered = () -> self.tell(new Recovered(incarnation, failure));
                if (Participation.writesLog(role) && failure == null) {
                  node.storage().barrier(recovered);
                } else {
                  // Skip the barrier: either the role has no writes to wait for, or a write has
                  // failed and the barrier would never complete.
                  recovered.run();
                }
              });
    }
  }

  private void create(Throwable earlierFailure) {
    lifecycle.blockingEnded();
    if (earlierFailure != null) {
      throw BlockingWork.cause(earlierFailure);
    }
    block(factory, (created, failure) -> new Created(incarnation, created, failure));
  }

  private void resume(Created created) {
    lifecycle.blockingEnded();
    if (created.failure() != null) {
      throw BlockingWork.cause(created.failure());
    }
    @SuppressWarnings("unchecked") // the handler comes from this actor's own factory
    RoleHandler<M> recovered = (RoleHandler<M>) created.handler();
    handler = recovered;
    var self = getContext().getSelf();
    effects = new EffectExecutor(env, role, handler, id -> self.tell(new Written(incarnation, id)));
    stage = Stage.UP;
    lifecycle.resumed(incarnation);
    handler.resumed();
    // The handler has missed any membership changes that were announced since it was created.
    effects.execute(handler.membersChanged(node.now()));
    settle();
  }

  /** Runs work on a storage thread and sends the outcome to this actor. */
  private <T> void block(Supplier<T> work, BiFunction<T, Throwable, Object> report) {
    var self = getContext().getSelf();
    Executor threads = getContext().getSystem().dispatchers().lookup(NodeDispatchers.STORAGE);
    lifecycle.blocks(
        CompletableFuture.supplyAsync(work, threads)
            .whenComplete((result, failure) -> self.tell(report.apply(result, failure))));
  }

  // While the role is up

  private void onUp(Object message) {
    long now = node.now();
    if (message instanceof RoleMessage.FromHere here) {
      effects.execute(handler.receive(node.name(), here.message(), now));
    } else if (message instanceof RoleMessage.FromPeer sent) {
      effects.execute(handler.receive(sent.peer(), sent.message(), now));
    } else if (message instanceof Written written) {
      if (written.incarnation() == incarnation) {
        effects.release(written.id());
      }
    } else if (message == Signal.FLUSH) {
      flushQueued = false;
      effects.execute(handler.flush(now));
    } else if (message == Signal.WAKE_UP) {
      wakeUpAt = Long.MAX_VALUE;
      if (handler.wakeUpAt() <= now) {
        effects.execute(handler.tick(now));
      }
    } else if (message instanceof RoleMessage.Settled) {
      effects.execute(handler.membersChanged(now));
    } else if (!(message instanceof DowntimeOver
        || message instanceof Recovered
        || message instanceof RoleMessage.Stop)) {
      effects.execute(handler.onMessage(protocol.cast(message), now));
    }
    settle();
  }

  private void onBlocking(Object message) {
    if (!(message instanceof Unblocked ended)) {
      waiting.add(message);
      return;
    }
    lifecycle.blockingEnded();
    stage = Stage.UP;
    if (ended.failure() != null) {
      throw BlockingWork.cause(ended.failure());
    }
    effects.execute(ended.effects());
    while (!waiting.isEmpty()) {
      onUp(waiting.remove());
    }
    if (stage == Stage.UP) {
      settle();
    }
  }

  /** Schedules the handler's next step: a flush, a timeout, or blocking work. */
  private void settle() {
    if (!waiting.isEmpty()) {
      return; // handle the waiting messages first, so their blocking work forms one batch
    }
    // Update the status before starting more blocking work: under load, there is always more.
    handler.settle();
    if (!flushQueued && handler.wantsFlush()) {
      // Queue the flush after all messages received so far, so that one flush covers them all.
      flushQueued = true;
      getContext().getSelf().tell(Signal.FLUSH);
    }
    long due = handler.wakeUpAt();
    if (due < wakeUpAt) {
      wakeUpAt = due;
      timers.startSingleTimer(
          Signal.WAKE_UP, Duration.ofNanos(Math.max(1_000_000, due - node.now())));
    }
    Supplier<List<Effect>> blocking = handler.takeBlocking();
    if (blocking != null) {
      stage = Stage.BLOCKING;
      block(blocking, Unblocked::new);
    }
  }
}
