package synod.simulation.rule;

import java.util.HashMap;
import java.util.Map;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Computer;
import synod.simulation.node.Watcher;

/**
 * Checks the statements on which reads rely. An acceptor's answer covers every vote that has left
 * its disk in that epoch. A leader's statement about a silent acceptor covers every slot that it
 * has proposed to that acceptor, and every slot that a lower ballot has chosen.
 */
final class NoVoteIsConcealed implements Watcher {
  static final String RULE = "no vote is concealed";

  private record Voter(String disk, long epoch) {}

  private record Asked(Ballot ballot, String acceptor) {}

  private final Map<Voter, Long> votedUpTo = new HashMap<>();
  private final Map<Asked, Long> askedUpTo = new HashMap<>();
  private final Map<Ballot, Long> chosenUpTo = new HashMap<>();

  @Override
  public void chosen(long slot, Ballot ballot, byte[] value) {
    chosenUpTo.merge(ballot, slot, Math::max);
  }

  @Override
  public void sent(Computer from, Effect.Send send) {
    Message message = send.message();
    if (message instanceof Message.Accept accept) {
      askedUpTo.merge(new Asked(accept.ballot(), send.node()), accept.slot(), Math::max);
    } else if (message instanceof Message.Accepted vote) {
      votedUpTo.merge(new Voter(from.disk().id(), vote.ballot().epoch()), vote.slot(), Math::max);
    } else if (message instanceof Message.LastVote answer
        && !from.disk().mayHaveForgotten(answer.epoch())) {
      long voted = votedUpTo.getOrDefault(new Voter(from.disk().id(), answer.epoch()), 0L);
      require(answer.slot(), voted, from, answer);
    } else if (message instanceof Message.Unasked statement) {
      long asked = askedUpTo.getOrDefault(new Asked(statement.ballot(), statement.acceptor()), 0L);
      require(statement.slot(), asked, from, statement);
      chosenUpTo.forEach(
          (ballot, slot) -> {
            if (ballot.isBelow(statement.ballot())) {
              require(statement.slot(), slot, from, statement);
            }
          });
    }
  }

  private static void require(long stated, long actual, Computer from, Message message) {
    if (stated < actual) {
      throw new SimulationFailure(RULE, "%s sent %s despite slot %d", from, message, actual);
    }
  }
}
