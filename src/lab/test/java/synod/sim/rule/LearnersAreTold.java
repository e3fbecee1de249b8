package synod.sim.rule;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.sim.SimulationFailure;
import synod.sim.client.Watcher;
import synod.sim.node.Computer;

/**
 * A leader tells all learners of the chosen slots soon after its own, whether or not more is
 * written. That holds for the next leader too: its predecessor may have told nobody.
 */
public final class LearnersAreTold implements Watcher {
  /** With room for slow clocks. */
  private static final long PATIENCE = PaxosSettings.NOTICE_DELAY.toNanos() / 10 * 12;

  private final Map<Ballot, Term> terms = new HashMap<>();

  /**
   * @param knownAt when the leader's own learner was first told of the slots up to this one
   * @param toldUpTo by node
   */
  private record Term(TreeMap<Long, Long> knownAt, Map<String, Long> toldUpTo) {}

  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.Chosen notice) {
      Term term =
          terms.computeIfAbsent(notice.ballot(), any -> new Term(new TreeMap<>(), new HashMap<>()));
      term.toldUpTo().put(send.node(), notice.upTo());
      if (send.node().equals(from.name())) {
        term.knownAt().putIfAbsent(notice.upTo(), from.sim().queue().now());
      }
    } else if (send.message() instanceof Message.Heartbeat beat
        && terms.containsKey(beat.ballot())) {
      from.sim().nodes().forEach(learner -> check(from, terms.get(beat.ballot()), learner.name()));
    }
  }

  private static void check(Computer leader, Term term, String learner) {
    Map.Entry<Long, Long> untold =
        term.knownAt().higherEntry(term.toldUpTo().getOrDefault(learner, 0L));
    if (untold != null
        && leader.sim().queue().now() - Math.max(untold.getValue(), leader.pausedUntil())
            > PATIENCE) {
      throw new SimulationFailure(
          "learners are told",
          "%s leads, and hasn't told %s that slot %d is chosen",
          leader,
          learner,
          untold.getKey());
    }
  }
}
