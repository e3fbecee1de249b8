package synod.node.actor;

import java.util.List;
import java.util.function.Supplier;
import synod.node.message.RoleMessage;
import synod.paxos.Effect;
import synod.paxos.Message;

/**
 * One incarnation of a role: the interface between its actor and its core. It carries out the
 * core's effects on the role's own state, and returns only messages, writes and events. It is made
 * on a thread that may block on the disk. Then it belongs to the actor, on whose thread nothing may
 * block, except while its {@linkplain #takeBlocking blocking work} is done.
 */
public interface RoleShell {
  /** Called once, when the role receives messages again. */
  default void resumed() {}

  /** Handles a message of the protocol from a role of the named node. */
  List<Effect> receive(String from, Message message, long now);

  /**
   * Takes the work that earlier calls left because it may block on the disk; null if there is none.
   * It is done on a thread that may block, during which no other method is called.
   */
  default Supplier<List<Effect>> takeBlocking() {
    return null;
  }

  /** This node takes another part in its cluster than before, or others do. */
  default List<Effect> membersChanged(long now) {
    return List.of();
  }

  /** Handles a message that only this role understands. */
  default List<Effect> receiveHere(RoleMessage message, long now) {
    throw new IllegalArgumentException("not for this role: " + message);
  }

  /** Whether a {@link #flush} has something to do. */
  default boolean wantsFlush() {
    return false;
  }

  /** Does the work that was postponed until no more messages are queued. */
  default List<Effect> flush(long now) {
    return List.of();
  }

  /** Does what is due. */
  default List<Effect> tick(long now) {
    return List.of();
  }

  /** When {@link #tick} is next due. */
  default long wakeUpAt() {
    return Long.MAX_VALUE;
  }

  /** All writes up to this {@link Effect.Persist#id()} are durable. */
  default void persisted(long id) {
    throw new IllegalStateException("this role writes nothing");
  }

  /**
   * Called after each message, when its effects are carried out but for those of work that is left
   * for another thread.
   */
  default void settle() {}

  /** Ends this incarnation; on another thread if its last blocking work ended there. */
  default void close() {}
}
