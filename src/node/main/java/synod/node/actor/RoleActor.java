package synod.node.actor;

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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.event.Level;
import synod.node.message.Envelope;
import synod.node.message.Fragment;
import synod.node.message.RoleMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.NodeDispatchers;
import synod.node.runtime.Reassembler;
import synod.node.runtime.RoleLifecycle;
import synod.node.status.NodeEvent;
import synod.paxos.Effect;
import synod.paxos.InvariantViolation;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation.Standing;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/**
 * The actor of a role: its lifecycle, with failures and recovery, and the messages, writes and
 * events that its core asks for.
 *
 * <p>A stopped role stays down for its downtime and loses every message of that time; then it waits
 * until every read and write of its earlier incarnations has ended, recovers its durable state, and
 * resumes. The effects that a write releases are carried out when the write is durable, by the
 * incarnation that wrote it, or never. What may block on the disk is done on a separate thread, and
 * later messages wait. A violated invariant or failed storage stops the role for good; every other
 * failure restarts it, after a delay if storage lacks a resource that may become available. It is
 * restarted, never spawned anew, so that its address stays valid.
 */
public final class RoleActor extends AbstractBehavior<RoleMessage> {
  /** Between a failure and the next incarnation, which waits for the rest of the downtime. */
  static final Duration RESTART_DELAY = Duration.ofMillis(50);

  /** The downtime of a role whose storage can't open its files. */
  static final Duration STORAGE_RETRY = Duration.ofSeconds(1);

  /** Creates the shell of one incarnation from the durable state. May block. */
  public interface ShellFactory {
    RoleShell create(NodeContext node);
  }

  private enum Stage {
    /** Stopped by chaos. */
    DOWN,
    /** Waits until it is known whether this node has joined its cluster, and may vote. */
    UNSETTLED,
    /** Waits for the reads and writes of earlier incarnations to end. */
    RECOVERING,
    /** Handles messages. */
    UP,
    /** Does something on another thread that may block on the disk; later messages wait. */
    BLOCKING,
    /** Has lost its data and takes no part. */
    FORGOTTEN
  }

  private record DowntimeOver() implements RoleMessage {}

  /**
   * Everything that earlier incarnations had begun has ended.
   *
   * @param failure of their last blocking work, if they didn't see its end
   */
  private record Recovered(long incarnation, Throwable failure) implements RoleMessage {}

  private record Created(long incarnation, RoleShell shell, Throwable failure)
      implements RoleMessage {}

  private record Written(long incarnation, long id) implements RoleMessage {}

  /**
   * The result of what was done on another thread. Those of earlier incarnations arrive before
   * {@link Recovered}, and are ignored.
   */
  private record Unblocked(List<Effect> effects, Throwable failure) implements RoleMessage {}

  private enum Signal implements RoleMessage {
    WAKE_UP,
    FLUSH
  }

  private final NodeContext node;
  private final Role role;
  private final RoleLifecycle lifecycle;
  private final ShellFactory factory;
  private final TimerScheduler<RoleMessage> timers;
  private final Reassembler assembler;

  /** Tells completions of this incarnation's writes from those of earlier ones. */
  private final long incarnation;

  private Stage stage;
  private RoleShell shell;

  /** Writes in flight, with the effects that they release. */
  private final Deque<Effect.Persist> writing = new ArrayDeque<>();

  /** Messages that arrived while {@link Stage#BLOCKING}, in order. */
  private final Deque<RoleMessage> waiting = new ArrayDeque<>();

  private boolean flushQueued;
  private long wakeUpAt = Long.MAX_VALUE;

  private RoleActor(
      ActorContext<RoleMessage> context,
      TimerScheduler<RoleMessage> timers,
      NodeContext node,
      Role role,
      ShellFactory factory) {
    super(context);
    this.node = node;
    this.role = role;
    this.lifecycle = node.lifecycle(role);
    this.factory = factory;
    this.timers = timers;
    this.assembler = new Reassembler(context.getSystem());
    this.incarnation = lifecycle.nextIncarnation();
    long downtime = lifecycle.downtimeLeft();
    if (downtime > 0) {
      stage = Stage.DOWN;
      timers.startSingleTimer(new DowntimeOver(), Duration.ofNanos(downtime));
    } else {
      begin();
    }
    if (lifecycle.storageFailure() != null) {
      // The message may have arrived between two incarnations, and been lost.
      context.getSelf().tell(new RoleMessage.StorageLost(lifecycle.storageFailure()));
    }
  }

  public static Behavior<RoleMessage> create(NodeContext node, Role role, ShellFactory factory) {
    Behavior<RoleMessage> actor =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new RoleActor(context, timers, node, role, factory)));
    Behavior<RoleMessage> failStop =
        Behaviors.supervise(
                Behaviors.supervise(actor)
                    .onFailure(InvariantViolation.class, SupervisorStrategy.stop()))
            .onFailure(StorageFailure.class, SupervisorStrategy.stop());
    // Without a stash, what arrives between the failure and the restart is lost, as with a crash.
    return Behaviors.supervise(failStop)
        .onFailure(
            Exception.class,
            SupervisorStrategy.restartWithBackoff(RESTART_DELAY, RESTART_DELAY, 0.0)
                .withStashCapacity(0)
                .withLogLevel(Level.DEBUG));
  }

  @Override
  public Receive<RoleMessage> createReceive() {
    return newReceiveBuilder()
        .onAnyMessage(this::onAny)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<RoleMessage> onEnd() {
    if (stage == Stage.BLOCKING) {
      RoleShell working = shell;
      lifecycle.blocks(
          lifecycle.lastBlocking().whenComplete((effects, failure) -> working.close()));
    } else if (shell != null) {
      shell.close();
    }
    return this;
  }

  private Behavior<RoleMessage> onAny(RoleMessage message) {
    try {
      if (message instanceof RoleMessage.StorageLost lost) {
        throw lost.cause();
      } else if (message instanceof RoleMessage.Stop stop && stage != Stage.DOWN) {
        lifecycle.stopped(stop.downtime());
        throw new IntendedRestart("stopped by chaos for " + stop.downtime().toMillis() + " ms");
      } else if (message instanceof RoleMessage.Settled && isBarred()) {
        bar();
      } else if (stage == Stage.UP) {
        onUp(message);
      } else if (stage == Stage.BLOCKING) {
        onBlocking(message);
      } else {
        onDown(message);
      }
      return this;
    } catch (InvariantViolation | StorageFailure breach) {
      lifecycle.failedForGood(String.valueOf(breach.getMessage()));
      throw breach;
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

  // While it takes no part: messages from others are lost

  private void onDown(RoleMessage message) {
    if (message instanceof RoleMessage.HandOver leaving) {
      leaving.replyTo().tell(new RoleMessage.Done());
    } else if (message instanceof RoleMessage.Drain leaving) {
      leaving.replyTo().tell(new RoleMessage.Done());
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

  /** Ends what this role does, although it may be up. Writes under way release nothing. */
  private void bar() {
    onEnd();
    shell = null;
    lifecycle.recovering();
    stage = Stage.FORGOTTEN;
  }

  /** Whether this role takes no part, since the node has lost its data. */
  private boolean isBarred() {
    return node.isDiskLost() || (writes() && node.standing().standing() == Standing.FORGOTTEN);
  }

  private boolean isSettled() {
    return node.standing().standing().isSettled()
        && !(writes() && node.isVoter() && !node.isDiskConfirmed());
  }

  private void begin() {
    lifecycle.recovering();
    if (isBarred()) {
      stage = Stage.FORGOTTEN;
    } else if (!isSettled()) {
      stage = Stage.UNSETTLED;
    } else {
      stage = Stage.RECOVERING;
      var self = getContext().getSelf();
      lifecycle
          .lastBlocking()
          .whenComplete(
              (done, failure) -> {
                Runnable recovered = () -> self.tell(new Recovered(incarnation, failure));
                if (writes() && failure == null) {
                  node.storage().barrier(recovered);
                } else {
                  // No write to wait for, and after a failed one it would wait for ever.
                  recovered.run();
                }
              });
    }
  }

  /** Whether this role writes to the acceptor's log, on which votes and ballots depend. */
  private boolean writes() {
    return role == Role.ACCEPTOR || role == Role.PROPOSER;
  }

  private void create(Throwable earlierFailure) {
    lifecycle.blockingEnded();
    if (earlierFailure != null) {
      throw cause(earlierFailure);
    }
    block(
        () -> factory.create(node),
        (created, failure) -> new Created(incarnation, created, failure));
  }

  private void resume(Created created) {
    lifecycle.blockingEnded();
    if (created.failure() != null) {
      throw cause(created.failure());
    }
    shell = created.shell();
    stage = Stage.UP;
    lifecycle.resumed(incarnation);
    shell.resumed();
    // What was told since the shell was made is lost.
    execute(shell.membersChanged(node.now()));
    settle();
  }

  /** Does some work on a thread that may block, and tells this actor how it ended. */
  private <T> void block(Supplier<T> work, BiFunction<T, Throwable, RoleMessage> report) {
    var self = getContext().getSelf();
    Executor threads = getContext().getSystem().dispatchers().lookup(NodeDispatchers.STORAGE);
    lifecycle.blocks(
        CompletableFuture.supplyAsync(work, threads)
            .whenComplete((result, failure) -> self.tell(report.apply(result, failure))));
  }

  // While it is up

  private void onUp(RoleMessage message) {
    long now = node.now();
    if (message instanceof Envelope envelope) {
      if (node.peers().admits(envelope)) {
        execute(shell.receive(envelope.from(), envelope.message(), now));
      }
    } else if (message instanceof RoleMessage.FromHere here) {
      execute(shell.receive(node.name(), here.message(), now));
    } else if (message instanceof RoleMessage.FromPeer sent) {
      execute(shell.receive(sent.peer(), sent.message(), now));
    } else if (message instanceof Written written) {
      if (written.incarnation() == incarnation) {
        release(written.id());
      }
    } else if (message == Signal.FLUSH) {
      flushQueued = false;
      execute(shell.flush(now));
    } else if (message == Signal.WAKE_UP) {
      wakeUpAt = Long.MAX_VALUE;
      if (shell.wakeUpAt() <= now) {
        execute(shell.tick(now));
      }
    } else if (message instanceof Fragment part) {
      assembler.add(part).ifPresent(whole -> onAny((RoleMessage) whole));
      return;
    } else if (message instanceof RoleMessage.Settled) {
      execute(shell.membersChanged(now));
    } else if (!(message instanceof DowntimeOver
        || message instanceof Recovered
        || message instanceof RoleMessage.Stop)) {
      execute(shell.receiveHere(message, now));
    }
    settle();
  }

  private void onBlocking(RoleMessage message) {
    if (!(message instanceof Unblocked ended)) {
      waiting.add(message);
      return;
    }
    lifecycle.blockingEnded();
    stage = Stage.UP;
    if (ended.failure() != null) {
      throw cause(ended.failure());
    }
    execute(ended.effects());
    while (!waiting.isEmpty()) {
      onUp(waiting.remove());
    }
    if (stage == Stage.UP) {
      settle();
    }
  }

  /** The exception thrown on the other thread. */
  private static RuntimeException cause(Throwable failure) {
    Throwable thrown = failure instanceof CompletionException ? failure.getCause() : failure;
    if (thrown instanceof Error error) {
      throw error;
    }
    return (RuntimeException) thrown;
  }

  private void settle() {
    if (!waiting.isEmpty()) {
      return; // so that what may block of all that waits is done together
    }
    // Before more work that may block: under load there is always some.
    shell.settle();
    if (!flushQueued && shell.wantsFlush()) {
      // Queued after all messages that have arrived by now, so that the flush covers them.
      flushQueued = true;
      getContext().getSelf().tell(Signal.FLUSH);
    }
    long due = shell.wakeUpAt();
    if (due < wakeUpAt) {
      wakeUpAt = due;
      timers.startSingleTimer(
          Signal.WAKE_UP, Duration.ofNanos(Math.max(1_000_000, due - node.now())));
    }
    Supplier<List<Effect>> blocking = shell.takeBlocking();
    if (blocking != null) {
      stage = Stage.BLOCKING;
      block(blocking, Unblocked::new);
    }
  }

  private void execute(List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Released now) {
        execute(now);
      } else if (effect instanceof Effect.Persist persist) {
        persist(persist);
      } else {
        throw new IllegalStateException(
            "the shell didn't carry out " + effect.getClass().getSimpleName());
      }
    }
  }

  private void execute(Effect.Released effect) {
    if (effect instanceof Effect.Send send) {
      node.peers().send(send.node(), send.role(), send.message());
    } else if (effect instanceof Effect.Publish publish) {
      node.events().publish(new NodeEvent.Protocol(node.name(), role, publish.event()));
    }
  }

  private void persist(Effect.Persist persist) {
    if (persist.records().isEmpty() && writing.isEmpty()) {
      // Every earlier write of this incarnation is durable, and those of earlier ones had ended
      // before.
      shell.persisted(persist.id());
      persist.release().forEach(this::execute);
      return;
    }
    writing.add(persist);
    var self = getContext().getSelf();
    Runnable completion = () -> self.tell(new Written(incarnation, persist.id()));
    if (persist.records().isEmpty()) {
      node.storage().barrier(completion);
    } else {
      node.storage().write(persist.records(), completion);
    }
  }

  private void release(long upTo) {
    shell.persisted(upTo);
    while (!writing.isEmpty() && writing.peek().id() <= upTo) {
      writing.remove().release().forEach(this::execute);
    }
  }
}
