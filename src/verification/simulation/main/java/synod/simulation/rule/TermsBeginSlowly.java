package synod.simulation.rule;

import java.util.HashMap;
import java.util.Map;
import synod.paxos.Ballot;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.EntryCodec;
import synod.store.log.LogClock;

/**
 * Checks that log time runs at no more than a third of its speed during the {@link
 * LogClock#slowPeriod} that follows an election or a restart, so that clients have time to renew
 * their leases.
 */
public final class TermsBeginSlowly implements Watcher {
  /** The log time at a moment of a term, and the end of its slow period, on the leader's clock. */
  private record Reading(long logTime, long at, long slowUntil, long processes) {}

  private final Map<String, Reading> latest = new HashMap<>();

  @Override
  public void termBegan(SimNode node) {
    long slowUntil = node.now() + LogClock.slowPeriod(node.leases()).toNanos();
    latest.put(
        node.name(),
        new Reading(
            Math.max(0, node.logTime()), node.now(), slowUntil, node.view().incarnationSum()));
  }

  @Override
  public void created(SimNode node, Ballot ballot, byte[] entry) {
    Reading before = latest.get(node.name());
    long processes = node.view().incarnationSum();
    long slowUntil =
        processes == before.processes()
            ? before.slowUntil()
            : Math.max(
                before.slowUntil(), node.now() + LogClock.slowPeriod(node.leases()).toNanos());
    long timestamp = EntryCodec.decode(entry).timestampMillis();
    long passed = (node.now() - before.at()) / Swarm.MILLI;
    long allowed = before.logTime() + passed / LogClock.SLOWDOWN + 1;
    // A new leader also adopts the timestamps of its predecessors' entries when it applies them.
    if (node.now() < slowUntil && timestamp > Math.max(allowed, node.logTime())) {
      throw new SimulationFailure(
          "terms begin slowly",
          "%s advances the log time by %d ms in %d ms, although its term has just begun",
          node,
          timestamp - before.logTime(),
          passed);
    }
    latest.put(node.name(), new Reading(timestamp, node.now(), slowUntil, processes));
  }
}
