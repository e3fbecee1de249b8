package synod.node.role;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongConsumer;
import synod.node.health.NodeEvent;
import synod.node.peer.Peers;
import synod.node.runtime.NodeContext;
import synod.paxos.Effect;
import synod.paxos.Role;

/**
 * Executes the effects of one incarnation of a role: sends messages, publishes events and writes
 * records. Effects that depend on a write are held back until that write is durable, so a promise
 * or vote never leaves the node before it is on disk. Used only by the role's actor.
 */
final class EffectExecutor {
  private final NodeContext node;
  private final Peers peers;
  private final Role role;
  private final LongConsumer persisted;
  private final LongConsumer onWritten;

  /** Writes in flight, with the effects that are waiting for them. */
  private final Deque<Effect.Persist> writing = new ArrayDeque<>();

  /**
   * @param persisted reports a durable write to the role, before the effects that waited for it
   * @param onWritten receives the id of each write that has become durable, on any thread. It must
   *     make the actor call {@link #release}
   */
  EffectExecutor(RoleEnvironment env, Role role, LongConsumer persisted, LongConsumer onWritten) {
    this.node = env.node();
    this.peers = env.peers();
    this.role = role;
    this.persisted = persisted;
    this.onWritten = onWritten;
  }

  void execute(List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Released released) {
        execute(released);
      } else if (effect instanceof Effect.Persist persist) {
        persist(persist);
      } else {
        throw new IllegalStateException(
            "the role did not execute " + effect.getClass().getSimpleName());
      }
    }
  }

  /** Executes the effects that were waiting for writes with an id of at most {@code upTo}. */
  void release(long upTo) {
    persisted.accept(upTo);
    while (!writing.isEmpty() && writing.peek().id() <= upTo) {
      writing.remove().release().forEach(this::execute);
    }
  }

  private void execute(Effect.Released effect) {
    if (effect instanceof Effect.Send send) {
      peers.send(send.node(), send.role(), send.message());
    } else if (effect instanceof Effect.Publish publish) {
      node.events().publish(new NodeEvent.Protocol(node.name(), role, publish.event()));
    }
  }

  private void persist(Effect.Persist persist) {
    if (persist.records().isEmpty() && writing.isEmpty()) {
      // All earlier writes of this incarnation are durable, and the writes of earlier incarnations
      // ended before this incarnation started.
      persisted.accept(persist.id());
      persist.release().forEach(this::execute);
      return;
    }
    writing.add(persist);
    Runnable completion = () -> onWritten.accept(persist.id());
    if (persist.records().isEmpty()) {
      node.storage().barrier(completion);
    } else {
      node.storage().write(persist.records(), completion);
    }
  }
}
