package synod.simulation.rule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks that the promised ballot, the round, the trim point and each slot's ballot never decrease
 * on a disk. An entry may be written only together with, or after, a promise for the same ballot.
 * No entry may be written below the trim point.
 */
public final class DiskNeverGoesBack implements Watcher {
  private static final String RULE = "the disk never goes back";

  private final Map<String, Seen> disks = new HashMap<>();

  private static final class Seen {
    Ballot promised;
    long round;
    long trimmedBelow;
    final Map<Long, Ballot> accepted = new HashMap<>();

    Seen(Ballot promised) {
      this.promised = promised;
    }
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    Seen seen =
        disks.computeIfAbsent(
            node.host() + " " + node.disk().mounts(),
            any -> new Seen(node.disk().promisedAtMount()));
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Promised promised) {
        require(promised.ballot().isAbove(seen.promised), node, seen.promised, record);
        seen.promised = promised.ballot();
      } else if (record instanceof DurableRecord.Round round) {
        require(round.round() > seen.round, node, seen.round, record);
        seen.round = round.round();
      } else if (record instanceof DurableRecord.Trimmed trimmed) {
        require(trimmed.below() > seen.trimmedBelow, node, seen.trimmedBelow, record);
        seen.trimmedBelow = trimmed.below();
      } else if (record instanceof DurableRecord.Accepted accepted) {
        Entry entry = accepted.entry();
        require(entry.slot() >= seen.trimmedBelow, node, seen.trimmedBelow, record);
        Ballot before = seen.accepted.put(entry.slot(), entry.ballot());
        require(before == null || before.isBelow(entry.ballot()), node, before, record);
        require(entry.ballot().equals(seen.promised), node, seen.promised, record);
      }
    }
  }

  private static void require(boolean holds, Computer node, Object before, DurableRecord record) {
    if (!holds) {
      throw new SimulationFailure(RULE, "%s holds %s and writes %s", node, before, record);
    }
  }
}
