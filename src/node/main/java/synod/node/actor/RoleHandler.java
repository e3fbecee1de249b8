package synod.node.actor;

import java.util.List;
import java.util.function.Supplier;
import synod.paxos.Effect;
import synod.paxos.Message;

/**
 * The part of a role's actor that is specific to the role: it passes messages to the role's core.
 * {@link RoleActor} creates one instance per incarnation and executes the sends, writes and events
 * that it returns. The constructor and {@linkplain #takeBlocking blocking work} run on a storage
 * thread; everything else runs on the actor's thread and must not block.
 *
 * @param <M> the role's protocol
 */
interface RoleHandler<M> {
  /** Called once, when the role starts to receive messages. */
  default void resumed() {}

  /** Handles a Paxos message from a role of the named node. */
  List<Effect> receive(String from, Message message, long now);

  /** Handles a message that only this role accepts. */
  default List<Effect> onMessage(M message, long now) {
    throw new IllegalArgumentException("unhandled message: " + message);
  }

  /**
   * Returns the work that earlier calls deferred because it may block on the disk, or null if there
   * is none. No other method is called while that work runs.
   */
  default Supplier<List<Effect>> takeBlocking() {
    return null;
  }

  /** Called when the cluster's members, or this node's membership status, may have changed. */
  default List<Effect> membersChanged(long now) {
    return List.of();
  }

  /** Whether {@link #flush} has work to do. */
  default boolean wantsFlush() {
    return false;
  }

  /** Performs the work that was batched while the queued messages were being handled. */
  default List<Effect> flush(long now) {
    return List.of();
  }

  /** Handles expired timeouts. */
  default List<Effect> tick(long now) {
    return List.of();
  }

  /** The time at which {@link #tick} should next be called. */
  default long wakeUpAt() {
    return Long.MAX_VALUE;
  }

  /** Called when all writes up to this {@link Effect.Persist#id()} are durable. */
  default void persisted(long id) {
    throw new IllegalStateException("this role writes nothing");
  }

  /** Called after the effects of each message have been executed, before any deferred work. */
  default void settle() {}

  /**
   * Ends this incarnation. If blocking work is running, the call is made on the storage thread
   * after the work has finished.
   */
  default void close() {}
}
