package synod.sim.rule;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.sim.base.SimulationFailure;
import synod.sim.node.Computer;
import synod.sim.node.Watcher;

/**
 * Checks that an earlier leader never proposes its first value in a slot above one in which a later
 * leader proposed a new value. If both values were chosen, log time could jump and leases would
 * expire early.
 */
public final class PrimaryOrder implements Watcher {
  static final String RULE = "leaders' values keep their order";

  private record Proposal(long slot, ByteBuffer value) {}

  private final Set<Proposal> known = new HashSet<>();

  /** The slot of each ballot's first new value. */
  private final TreeMap<Ballot, Long> first = new TreeMap<>();

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Accept accept
        && accept.value().length > 0
        && known.add(new Proposal(accept.slot(), ByteBuffer.wrap(accept.value())))) {
      Ballot ballot = accept.ballot();
      first.merge(ballot, accept.slot(), Math::min);
      check(first.lowerKey(ballot), ballot);
      check(ballot, first.higherKey(ballot));
    }
  }

  private void check(Ballot earlier, Ballot later) {
    if (earlier != null && later != null && first.get(earlier) > first.get(later)) {
      throw new SimulationFailure(
          RULE,
          "%s has a new value at slot %d, and %s at %d",
          earlier,
          first.get(earlier),
          later,
          first.get(later));
    }
  }
}
