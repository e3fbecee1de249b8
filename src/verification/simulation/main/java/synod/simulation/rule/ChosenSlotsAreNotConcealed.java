package synod.simulation.rule;

import java.util.Arrays;
import java.util.List;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.acceptor.AcceptorLog;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;

/**
 * Checks that an acceptor never makes a slot look free that its own node has recorded as chosen. A
 * report of its votes shows the chosen value or says that the slot is trimmed, and an answer for a
 * read reaches that slot. The rule also holds for a disk that has forgotten its votes.
 */
final class ChosenSlotsAreNotConcealed implements Watcher {
  static final String RULE = "chosen slots are not concealed";

  /** The answers are judged when they are decided, because the learner goes on meanwhile. */
  @Override
  public void returned(SimNode node, List<Effect> effects) {
    for (Effect effect : effects) {
      if (effect instanceof Effect.Persist write) {
        returned(node, List.copyOf(write.release()));
      } else if (effect instanceof Effect.Send send) {
        check(node, send.message());
      }
    }
  }

  private static void check(SimNode node, Message answer) {
    AcceptorLog log = node.disk().acceptorLog();
    boolean conceals =
        switch (answer) {
          case Message.Promise(_, long from, List<Entry> votes, long next, long trimmedBelow) ->
              lacksChosen(node, Math.max(from, trimmedBelow), next, votes);
          case Message.LogExcerpt(_, long from, List<Entry> votes, long next, long trimmedBelow) ->
              lacksChosen(node, Math.max(from, trimmedBelow), next, votes);
          case Message.LastVote last -> last.slot() < log.chosenUpTo();
          default -> false;
        };
    if (conceals) {
      throw new SimulationFailure(
          RULE,
          "%s has recorded slot %d as chosen, and answers %s",
          node,
          log.chosenUpTo(),
          answer);
    }
  }

  private static boolean lacksChosen(SimNode node, long from, long next, List<Entry> votes) {
    long upTo = Math.min(node.disk().chosen().upTo(), next == 0 ? Long.MAX_VALUE : next - 1);
    long shown =
        votes.stream()
            .filter(vote -> vote.slot() <= upTo)
            .filter(vote -> Arrays.equals(vote.value(), node.disk().chosenValue(vote.slot())))
            .count();
    return shown < upTo - from + 1;
  }
}
