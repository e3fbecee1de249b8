package synod.paxos.learner;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;

/**
 * Counts the votes that acceptors report to this learner ("Paxos Made Simple" §2.3), which then
 * need not wait for the leader to count them.
 */
final class VoteCounter {
  /** The latest run of votes of each acceptor. */
  private final Map<String, Message.Voted> runs = new HashMap<>();

  void reported(String acceptor, Message.Voted run) {
    runs.merge(acceptor, run, Message.Voted::then);
  }

  /** Publishes an event for each of these chosen entries whose votes were counted here. */
  void publish(List<Entry> chosen, Configuration members, List<Effect> effects) {
    for (Entry entry : chosen) {
      if (isChosen(entry.ballot(), entry.slot(), entry.slot(), members)) {
        effects.add(new Effect.Publish(new ProtocolEvent.VotesCounted(entry)));
      }
    }
  }

  /** Returns the slots that have a quorum of votes, if they directly follow the given slot. */
  Optional<Message.Chosen> chosenAfter(long slot, Configuration members) {
    Message.Chosen most = null;
    for (Message.Voted run : runs.values()) {
      if (run.upTo() > (most == null ? slot : most.upTo())
          && isChosen(run.ballot(), slot + 1, run.upTo(), members)) {
        most = new Message.Chosen(run.ballot(), slot + 1, run.upTo());
      }
    }
    return Optional.ofNullable(most);
  }

  private boolean isChosen(Ballot ballot, long from, long upTo, Configuration members) {
    Quorums quorums = members.knownQuorums().orElse(null);
    if (quorums == null || ballot.epoch() != members.epoch()) {
      return false;
    }
    int votes = 0;
    for (String acceptor : quorums.acceptors()) {
      votes += runOf(acceptor).covers(ballot, from, upTo) ? 1 : 0;
    }
    return votes >= quorums.phase2();
  }

  private Message.Voted runOf(String acceptor) {
    return runs.getOrDefault(acceptor, Message.Voted.NONE);
  }
}
