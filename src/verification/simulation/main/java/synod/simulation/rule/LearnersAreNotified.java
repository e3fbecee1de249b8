package synod.simulation.rule;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks that a leader notifies all learners of chosen slots soon after notifying its local
 * learner, even if no more writes follow. The rule also applies to a new leader, whose predecessor
 * may not have notified any learner.
 */
public final class LearnersAreNotified implements Watcher {
  /** The maximum delay before learners are notified, with a margin for slow clocks. */
  private static final long TIMEOUT_NANOS = PaxosSettings.MAX_LATENESS.toNanos() / 10 * 12;

  private final Map<Ballot, Term> terms = new HashMap<>();

  /**
   * @param knownAt for each slot, the time at which the leader's own learner was first notified
   *     that the slots up to that one are chosen
   * @param notifiedUpTo the highest slot announced to each node
   */
  private record Term(TreeMap<Long, Long> knownAt, Map<String, Long> notifiedUpTo) {}

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Chosen notice) {
      Term term =
          terms.computeIfAbsent(notice.ballot(), any -> new Term(new TreeMap<>(), new HashMap<>()));
      term.notifiedUpTo().put(send.node(), notice.upTo());
      if (send.node().equals(from.name())) {
        term.knownAt().putIfAbsent(notice.upTo(), from.sim().queue().now());
      }
    } else if (send.message() instanceof Message.Heartbeat beat
        && terms.containsKey(beat.ballot())) {
      for (String learner : from.sim().epochs().of(beat.ballot()).learners()) {
        check(from, terms.get(beat.ballot()), learner);
      }
    }
  }

  private static void check(Computer leader, Term term, String learner) {
    Map.Entry<Long, Long> unannounced =
        term.knownAt().higherEntry(term.notifiedUpTo().getOrDefault(learner, 0L));
    if (unannounced != null
        && leader.sim().queue().now() - Math.max(unannounced.getValue(), leader.pausedUntil())
            > TIMEOUT_NANOS) {
      throw new SimulationFailure(
          "learners are notified",
          "%s leads, and hasn't notified %s that slot %d is chosen",
          leader,
          learner,
          unannounced.getKey());
    }
  }
}
