package synod.paxos.proposer;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;

/**
 * Tells the learners which slots are chosen at a leader's ballot.
 *
 * <p>Each message wakes a node. So only those learners are told at once that somebody waits for:
 * the leader's own, and those beside a gateway that waits for a result or a read. The others are
 * told together with the next accept to their node, or after {@link PaxosSettings#NOTICE_DELAY}.
 *
 * <p>Invariant: while the leader lives, no learner is left without notice of the chosen prefix for
 * longer than that, and every heartbeat repeats it, since messages may be lost. What a leader told
 * nobody before it died, its successor tells: it knows the slot to be chosen, or finds it in the
 * promises and proposes it again.
 */
final class ChosenNotices {
  private final Ballot ballot;
  private final String node;
  private final Set<String> learners;
  private final Phase2 phase2;

  /** The learners that don't know all of the chosen prefix, and when each is told at the latest. */
  private final Map<String, Long> pending = new TreeMap<>();

  /** The nodes that wait for a chosen slot, until all slots before it are chosen too. */
  private final TreeMap<Long, Set<String>> awaited = new TreeMap<>();

  /**
   * @param node the leader's
   */
  ChosenNotices(Ballot ballot, String node, Set<String> learners, Phase2 phase2) {
    this.ballot = ballot;
    this.node = node;
    this.learners = learners;
    this.phase2 = phase2;
  }

  /** When {@link #overdue} has something to tell; {@link Long#MAX_VALUE} if all is told. */
  long dueAt() {
    return pending.values().stream().mapToLong(due -> due).min().orElse(Long.MAX_VALUE);
  }

  /**
   * A slot was chosen.
   *
   * @param gateways the nodes whose gateways submitted its commands; none if that isn't known,
   *     since an earlier leader proposed them: then any may wait
   * @return notices for those who wait, if the chosen prefix has grown
   */
  List<Effect> chosen(long slot, Set<String> gateways, long now) {
    List<Effect> notices = new ArrayList<>();
    awaited.put(slot, gateways.isEmpty() ? learners : gateways);
    Map<Long, Set<String>> reached = awaited.headMap(phase2.chosenUpTo(), true);
    if (!reached.isEmpty()) {
      learners.forEach(
          learner -> pending.putIfAbsent(learner, now + PaxosSettings.NOTICE_DELAY.toNanos()));
      sendPending(node, notices);
      reached.values().forEach(nodes -> nodes.forEach(waiting -> sendPending(waiting, notices)));
      reached.clear();
    }
    return notices;
  }

  /** Tells the learner of a node that is sent something else anyway, unless it knows all. */
  void sendPending(String learner, List<Effect> effects) {
    if (pending.remove(learner) != null) {
      effects.add(notice(learner));
    }
  }

  /** Notices for the learners that have waited long enough. */
  List<Effect> overdue(long now) {
    List<Effect> notices = new ArrayList<>();
    for (String learner : learners) {
      if (pending.getOrDefault(learner, Long.MAX_VALUE) <= now) {
        sendPending(learner, notices);
      }
    }
    return notices;
  }

  /** Notices for all learners, whether or not they were told before. */
  List<Effect> all() {
    pending.clear();
    return learners.stream().<Effect>map(this::notice).toList();
  }

  private Effect.Send notice(String learner) {
    Message chosen = new Message.Chosen(ballot, phase2.from(), phase2.chosenUpTo());
    return new Effect.Send(learner, Role.LEARNER, chosen);
  }
}
