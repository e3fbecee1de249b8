package synod.simulation.explore.world;

import java.util.List;
import java.util.function.BiConsumer;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ValueInspector;

/**
 * A deliberate bug, injected between the protocol cores and their simulated environment. The
 * default methods change nothing. A mutant is stateless, so a role's behavior depends only on the
 * role's state.
 */
public interface Mutant {
  /** The mutant that injects no bug. */
  Mutant NONE = new Mutant() {};

  /** Transforms the effects that a role is about to execute. */
  default List<Effect> effects(List<Effect> effects) {
    return effects;
  }

  /**
   * Delivers a message to a role.
   *
   * @param at the receiver's current ballot
   * @param core passes a sender's name and a message to the protocol core; may be called any number
   *     of times
   */
  default void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
    core.accept(from, message);
  }

  /** Returns the inspector that proposers use to examine values. */
  default ValueInspector values() {
    return World::endsEpoch;
  }

  /** Returns the round that a proposer reads from its disk at startup. */
  default long roundFound(long round) {
    return round;
  }

  /** Whether an acceptor reloads its state from disk instead of keeping it in memory. */
  default boolean rereadsDisk() {
    return false;
  }
}
