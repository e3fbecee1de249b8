package synod.node.role.life;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.node.message.RoleProtocol;
import synod.node.runtime.BlockingWork;
import synod.paxos.Effect;

/**
 * Runs a role's deferred {@link BlockingWork} on a storage thread. Meanwhile the actor has a
 * behavior that only queues messages, so it cannot touch the core. The effects return as a message,
 * and the role then handles the queued messages in order. Used only by the role's actor.
 */
public final class BlockingOffloader {
  /**
   * The core is back. The effects are valid only if there is no failure. Results for earlier lives
   * arrive, and are dropped, before this life is running.
   */
  private record Returned(List<Effect> effects, @Nullable Throwable failure)
      implements RoleProtocol.Internal {}

  private final RoleLife life;
  private final AbstractBehavior<RoleProtocol> role;
  private final BlockingWork work;
  private final Function<List<Effect>, Behavior<RoleProtocol>> perform;

  /** Akka's stash would not do, because it cannot limit bytes or drop repeated requests. */
  private final WaitingMessages waiting;

  /**
   * @param work must use nothing of the actor but the core
   * @param perform runs on the actor's thread with the effects of an offload, and again without
   *     effects after the last queued message. It must end with {@link #offloadIfDue}
   */
  public BlockingOffloader(
      RoleLife life,
      AbstractBehavior<RoleProtocol> role,
      BlockingWork work,
      Function<List<Effect>, Behavior<RoleProtocol>> perform) {
    this.life = life;
    this.role = role;
    this.work = work;
    this.perform = perform;
    waiting = new WaitingMessages(life.env().node().paxos().bufferBytes());
  }

  /**
   * Offloads the deferred work, unless the work of queued messages can still join it. A busy
   * machine would never catch up with one offload per message.
   *
   * @return the actor's next behavior
   */
  public Behavior<RoleProtocol> offloadIfDue() {
    if (!work.isWaiting() || waiting.continuesBatch()) {
      return role;
    }
    life.runBlocking(work::run, Returned::new);
    return life.withInterruptions(ReceiveBuilder.create())
        .onMessage(Returned.class, this::onReturned)
        // Akka delivers a message of any type that another machine sends to this actor.
        .onMessage(RoleProtocol.class, this::onMessageWhileOffloaded)
        .build();
  }

  private Behavior<RoleProtocol> onMessageWhileOffloaded(RoleProtocol message) {
    waiting.add(message);
    return Behaviors.same();
  }

  private Behavior<RoleProtocol> onReturned(Returned returned) throws Exception {
    life.blockingEnded(returned.failure());
    waiting.batchEnded();
    Behavior<RoleProtocol> next = perform.apply(returned.effects());
    while (stays(next) && !waiting.isEmpty()) {
      next = role.receive(life.context(), waiting.remove());
      if (stays(next) && waiting.isEmpty()) {
        // The role may have ignored this message, while its batch was waiting for it.
        next = perform.apply(List.of());
      }
    }
    if (!stays(next)) {
      return next; // the core is offloaded again, or the role was excluded
    }
    waiting.batchEnded();
    return role;
  }

  private boolean stays(Behavior<RoleProtocol> next) {
    return next == role
        || next == Behaviors.<RoleProtocol>same()
        || next == Behaviors.<RoleProtocol>unhandled();
  }

  /**
   * The messages that arrived while the core was offloaded, and that the role has not yet handled.
   */
  public WaitingMessages waiting() {
    return waiting;
  }
}
