package synod.node.role.life;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import synod.node.message.RoleProtocol;
import synod.paxos.Effect;
import synod.storage.NodeStorage;

/**
 * Writes a role's records to the log, and holds back the replies that depend on them. A promise or
 * vote therefore never leaves the node before it is on disk. Not thread-safe.
 */
@CheckReturnValue
public final class RolePersister {
  /** All writes of an instance up to this {@link Effect.Persist#id()} are durable. */
  public record Written(long generation, long id) implements RoleProtocol.Internal {}

  private final NodeStorage storage;
  private final long generation;
  private final Consumer<Written> mailbox;

  /** Writes in flight, with the effects that are waiting for them. */
  private final Deque<Effect.Persist> writing = new ArrayDeque<>();

  /**
   * @param generation the number of the role's current instance
   * @param mailbox queues a message for the role; called on any thread
   */
  public RolePersister(NodeStorage storage, long generation, Consumer<Written> mailbox) {
    this.storage = storage;
    this.generation = generation;
    this.mailbox = mailbox;
  }

  /**
   * Starts the writes among a core's effects. The role receives {@link Written} when a write is
   * durable.
   *
   * @return the messages and events that need not wait for a write
   */
  public List<Effect.Deferrable> write(List<Effect> effects) {
    List<Effect.Deferrable> atOnce = new ArrayList<>(effects.size());
    for (Effect effect : effects) {
      if (effect instanceof Effect.Persist recordsAndReplies) {
        write(recordsAndReplies);
      } else if (effect instanceof Effect.Publish event && isWriting()) {
        // The events of earlier writes are waiting, and observers must see them in their order.
        writing.add(new Effect.Persist(writing.getLast().id(), List.of(), List.of(event)));
      } else {
        atOnce.add((Effect.Deferrable) effect);
      }
    }
    return atOnce;
  }

  private void write(Effect.Persist persist) {
    Written written = new Written(generation, persist.id());
    Runnable completion = () -> mailbox.accept(written);
    if (!persist.records().isEmpty()) {
      storage.write(persist.records(), completion);
    } else if (isWriting()) {
      storage.barrier(completion);
    } else {
      // All earlier writes of this instance are durable, and the writes of earlier instances
      // ended before this instance started.
      completion.run();
    }
    writing.add(persist);
  }

  /** Whether any write is in flight. */
  public boolean isWriting() {
    return !writing.isEmpty();
  }

  /** Whether a write is from this instance, and not from before a restart. */
  public boolean isOwn(Written written) {
    return written.generation() == generation;
  }

  /** Returns the replies and events that were waiting for a write, in their original order. */
  public List<Effect.Deferrable> release(Written written) {
    List<Effect.Deferrable> released = new ArrayList<>();
    while (!writing.isEmpty() && writing.peek().id() <= written.id()) {
      released.addAll(writing.remove().release());
    }
    return released;
  }
}
