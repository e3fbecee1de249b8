package synod.paxos.acceptor;

import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Configuration;

/**
 * Decides which votes an acceptor may delete: those for slots that are chosen, and durably applied
 * on at least one node of every phase-1 quorum.
 */
final class TrimPolicy {
  /**
   * The highest durably applied slot that the learner on each acceptor node has reported since this
   * acceptor started. A report still counts if the node has since lost its disk, because that
   * node's acceptor has also lost its data and no longer votes.
   */
  private final Map<String, Long> durable = new TreeMap<>();

  /** Records a learner's report, and returns a slot below which all votes may be deleted. */
  long reported(String learner, long slot, Configuration configuration) {
    if (!configuration.quorums().acceptors().contains(learner)) {
      return 1;
    }
    durable.merge(learner, slot, Math::max);
    return configuration.quorums().reachedByBlocking(durable) + 1;
  }
}
