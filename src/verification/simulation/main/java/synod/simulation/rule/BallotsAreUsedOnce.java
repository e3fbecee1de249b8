package synod.simulation.rule;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks that each ballot is used by only one incarnation of one proposer, and for at most one
 * value per slot.
 */
public final class BallotsAreUsedOnce implements Watcher {
  private static final String RULE = "ballots are used once";

  private final Map<Ballot, Use> uses = new HashMap<>();

  private static final class Use {
    final Computer node;
    final long instance;
    final Map<Long, byte[]> proposals = new HashMap<>();

    Use(Computer node, long instance) {
      this.node = node;
      this.instance = instance;
    }
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Prepare prepare) {
      use(from, prepare.ballot());
    } else if (send.message() instanceof Message.Accept accept) {
      byte[] first =
          use(from, accept.ballot()).proposals.putIfAbsent(accept.slot(), accept.value());
      if (first != null && first != accept.value() && !Arrays.equals(first, accept.value())) {
        throw new SimulationFailure(
            RULE, "%s proposed two values at slot %d and %s", from, accept.slot(), accept.ballot());
      }
    }
  }

  private Use use(Computer from, Ballot ballot) {
    Use use = uses.computeIfAbsent(ballot, any -> new Use(from, from.proposerIncarnation()));
    if (use.node != from || use.instance != from.proposerIncarnation()) {
      throw new SimulationFailure(RULE, "%s used by %s and again by %s", ballot, use.node, from);
    }
    return use;
  }
}
