package synod.paxos.learner;

import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;

/**
 * Finds the slots that the leader and this node have chosen together. If two votes are a quorum, a
 * follower need not wait for the leader to count them, which saves its writes a round trip.
 */
final class TwoVotes {
  private Message.LeaderVoted leader = new Message.LeaderVoted(Ballot.NONE, 0);

  /** This node's acceptor has stored a vote with this ballot in each slot of [from, upTo]. */
  private Ballot ballot = Ballot.NONE;

  private long from;
  private long upTo;

  void leaderVoted(Message.LeaderVoted votes) {
    boolean isSameBallot = votes.ballot().equals(leader.ballot());
    if (isSameBallot ? votes.upTo() > leader.upTo() : votes.ballot().isAbove(leader.ballot())) {
      leader = votes;
    }
  }

  void ownVote(Entry vote) {
    boolean isSameBallot = vote.ballot().equals(ballot);
    if (isSameBallot ? vote.slot() > upTo : vote.ballot().isAbove(ballot)) {
      from = isSameBallot && vote.slot() == upTo + 1 ? from : vote.slot();
      upTo = vote.slot();
      ballot = vote.ballot();
    }
  }

  /** Publishes an event for each of these chosen entries that has both votes. */
  void publish(List<Entry> chosen, List<Effect> effects) {
    for (Entry entry : chosen) {
      if (entry.ballot().equals(ballot) && chosenAfter(entry.slot() - 1).isPresent()) {
        effects.add(new Effect.Publish(new ProtocolEvent.ChosenByTwoVotes(entry)));
      }
    }
  }

  /** Returns the slots that have both votes, if they directly follow the given slot. */
  Optional<Message.Chosen> chosenAfter(long slot) {
    long last = Math.min(upTo, leader.upTo());
    return ballot.equals(leader.ballot()) && from <= slot + 1 && slot < last
        ? Optional.of(new Message.Chosen(ballot, slot + 1, last))
        : Optional.empty();
  }
}
