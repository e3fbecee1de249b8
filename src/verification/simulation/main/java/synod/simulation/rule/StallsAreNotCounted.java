package synod.simulation.rule;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.proposer.PausingLeaderClock;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.EntryCodec;

/**
 * Checks that log time does not advance while a leader is stalled. Between two entries of the same
 * leader, log time may advance by at most the time elapsed on the leader's clock, excluding stalls.
 * A stall begins when the leader has had an entry in flight for {@link PausingLeaderClock#GRACE}
 * without getting any slot chosen. As a result, leases do not expire early, and their TTL does not
 * run down while they cannot be renewed.
 */
public final class StallsAreNotCounted implements Watcher {
  private final Map<Ballot, Term> terms = new HashMap<>();

  private static final class Term {
    final Set<byte[]> inFlight = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The time at which a stall begins, unless a slot is chosen first. */
    long stallsAt;

    long updatedAt;

    /**
     * The timestamp of the latest entry, and the number of nanoseconds by which log time may have
     * advanced since that entry.
     */
    long timestamp;

    long countable;

    void update(long now) {
      long end = inFlight.isEmpty() ? now : Math.min(now, stallsAt);
      countable += Math.max(0, end - updatedAt);
      updatedAt = now;
    }
  }

  @Override
  public void created(SimNode node, Ballot ballot, byte[] entry) {
    long timestamp = EntryCodec.decode(entry).timestampMillis();
    Term term = terms.get(ballot);
    if (term == null) {
      term = new Term();
      term.updatedAt = node.now();
      terms.put(ballot, term);
    } else {
      term.update(node.now());
      long latest = term.timestamp + term.countable / Swarm.MILLI + 1;
      // A new leader also adopts the timestamps of its predecessors' entries when it applies those
      // entries.
      if (timestamp > Math.max(latest, node.logTime())) {
        throw new SimulationFailure(
            "stalls are not counted",
            "%s advances the log time by %d ms, but could get entries chosen for only %d ms",
            node,
            timestamp - term.timestamp,
            term.countable / Swarm.MILLI);
      }
    }
    if (term.inFlight.isEmpty()) {
      term.stallsAt = node.now() + PausingLeaderClock.GRACE.toNanos();
    }
    term.inFlight.add(entry);
    term.timestamp = timestamp;
    term.countable = 0;
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.ChosenHere chosen && terms.containsKey(chosen.ballot())) {
      Term term = terms.get(chosen.ballot());
      term.update(from.now());
      term.inFlight.remove(chosen.value());
      term.stallsAt = from.now() + PausingLeaderClock.GRACE.toNanos();
    }
  }
}
