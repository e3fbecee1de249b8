package synod.node.role;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.node.message.RoleProtocol;
import synod.paxos.Effect;

/**
 * Offloads a role's core to a storage thread for work that may block on the disk. Meanwhile the
 * actor has a behavior that only queues messages, so it cannot touch the core. The effects return
 * as a message, and the role then handles the queued messages in order. Used only by the role's
 * actor.
 *
 * @param <C> the core
 */
final class BlockingOffloader<C> {
  /**
   * The core is back. The effects are valid only if there is no failure. Results for earlier lives
   * arrive, and are dropped, before this life is running.
   */
  private record Returned(List<Effect> effects, @Nullable Throwable failure)
      implements RoleProtocol.Internal {}

  private final RoleLife life;
  private final AbstractBehavior<RoleProtocol> role;
  private final C core;
  private final Function<List<Effect>, Behavior<RoleProtocol>> perform;

  /** Akka's stash would not do, because it cannot limit bytes or drop repeated requests. */
  private final WaitingMessages waiting;

  /**
   * The work for the next offload. A busy machine would never catch up with one offload per
   * message.
   */
  private final List<Function<C, List<Effect>>> batch = new ArrayList<>();

  /**
   * @param perform runs on the actor's thread with the effects of an offload, and again without
   *     effects after the last queued message
   */
  BlockingOffloader(
      RoleLife life,
      AbstractBehavior<RoleProtocol> role,
      C core,
      Function<List<Effect>, Behavior<RoleProtocol>> perform) {
    this.life = life;
    this.role = role;
    this.core = core;
    this.perform = perform;
    waiting = new WaitingMessages(life.env().node().paxos().bufferBytes());
  }

  /**
   * Offloads the core now, or together with the work of the queued messages that follow.
   *
   * @param work runs on a storage thread, and must use nothing of the actor but the core
   * @return the actor's next behavior
   */
  Behavior<RoleProtocol> offload(Function<C, List<Effect>> work) {
    batch.add(work);
    return waiting.continuesBatch() ? role : offloaded();
  }

  /** Whether work is waiting for the next offload. Later work must follow it to keep the order. */
  boolean hasBatch() {
    return !batch.isEmpty();
  }

  private Behavior<RoleProtocol> offloaded() {
    List<Function<C, List<Effect>>> calls = List.copyOf(batch);
    batch.clear();
    life.runBlocking(
        () -> calls.stream().flatMap(call -> call.apply(core).stream()).toList(), Returned::new);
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
    if (hasBatch()) {
      return offloaded();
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
  WaitingMessages waiting() {
    return waiting;
  }
}
