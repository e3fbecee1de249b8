package synod.paxos.rollback;

import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.paxos.Message;
import synod.paxos.VotingRight;

/** Decides which requests an acceptor must ignore, and under which conditions its replies count. */
public final class ReplyConditions {
  private VotingRight right = VotingRight.NONE;
  private long guardedUpTo;

  /** Sets the right for the requests that arrive from now on. */
  public void grant(VotingRight granted) {
    right = granted;
  }

  public boolean mayVote() {
    return !right.equals(VotingRight.NONE);
  }

  /**
   * Sets the slot up to which this node knows <em>all</em> slots to be chosen, or 0. From now on,
   * the acceptor's replies do not count for a proposer that would put a no-op or a new value there.
   * That matters only if another acceptor has lost votes, because every quorum of intact disks
   * reports a vote for a chosen slot.
   */
  public void guard(long upTo) {
    guardedUpTo = upTo;
  }

  /**
   * Whether a reachable member has applied a slot for which this acceptor may have forgotten its
   * vote. The remaining votes could then lead a proposer to another value.
   */
  public boolean mustBeLearned(long slot) {
    return right instanceof VotingRight.Provisional provisional
        && slot <= provisional.appliedElsewhere();
  }

  /**
   * Returns a reply that counts towards a quorum, with the conditions under which it counts.
   *
   * @param from the first slot that the proposer could regard as free because of the reply
   */
  public Message attachTo(Message reply, long from, Set<String> acceptors) {
    if (!(right instanceof VotingRight.Provisional provisional)) {
      return from > guardedUpTo
          ? reply
          : new Message.Provisional(new TreeSet<>(), guardedUpTo, reply);
    }
    SortedSet<String> companions = new TreeSet<>(provisional.companions());
    companions.retainAll(acceptors);
    long chosen = Math.max(provisional.chosenElsewhere(), provisional.appliedElsewhere());
    return new Message.Provisional(companions, Math.max(chosen, guardedUpTo), reply);
  }
}
