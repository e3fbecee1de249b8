package synod.paxos.simple;

import java.util.Collections;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.Quorums;

/**
 * A leader's phase 2 in "Paxos Made Simple" §2.2, for one slot after the other (§3). The leader
 * first proposes again what {@link Phase1} has reported, and only then proposes new values. It
 * counts the votes itself, so it is also the distinguished learner of §2.3.
 */
public final class Phase2 {
  /** A proposal for one slot. The caller keeps it until it is chosen. */
  public static final class Proposal {
    private final Message.Accept request;

    /** A set, so that a duplicated vote counts once. */
    private final Set<String> acceptedBy = new HashSet<>();

    private Proposal(Message.Accept request) {
      this.request = request;
    }

    /** The request for the acceptors. It may be sent any number of times. */
    public Message.Accept request() {
      return request;
    }
  }

  private final Ballot ballot;
  private final Quorums quorums;
  private final long from;

  /** The votes that phase 1 has reported, and that have not been proposed again yet. */
  private final NavigableMap<Long, Entry> reported = new TreeMap<>();

  private long recoverUpTo;

  /** Invariant: only increases, so this ballot never proposes two values for one slot. */
  private long nextSlot;

  /** All slots up to this one are chosen. */
  private long chosenUpTo;

  /** The later slots that are chosen. Several slots are open at once, and may overtake (§3). */
  private final Set<Long> chosenAfterGap = new HashSet<>();

  /** Begins with the result of phase 1, and uses its ballot. */
  public Phase2(Phase1.Result promises, Quorums quorums) {
    this.quorums = quorums;
    ballot = promises.ballot();
    from = promises.from();
    nextSlot = from;
    chosenUpTo = from - 1;
    recoverUpTo = from - 1;
    recover(promises);
  }

  /**
   * Adds the result of a further phase 1 for the following slots. Only a caller that cuts a long
   * result into pieces needs this, and it proposes nothing new until it has added the last piece.
   */
  public void recover(Phase1.Result promises) {
    Invariant.check(promises.ballot().equals(ballot), "the promises are not for %s", ballot);
    Invariant.check(
        promises.from() == recoverUpTo + 1 && promises.from() >= nextSlot,
        "slot %d after %d",
        promises.from(),
        recoverUpTo);
    reported.putAll(promises.highest());
    recoverUpTo = promises.upTo();
  }

  /** Whether a lower ballot may have chosen the next slot or a later one. */
  public boolean isRecovering() {
    return nextSlot <= recoverUpTo;
  }

  /**
   * §2.2, phase 2a and P2c: Proposes the value of the highest vote that was reported for the next
   * slot. §3: If none was reported, a no-op fills the gap, so that the later slots can be applied.
   * The paper's leader skips later slots that it knows to be chosen, whereas this one simply
   * proposes them again.
   */
  public Proposal proposeReported() {
    Invariant.check(isRecovering(), "phase 1 has reported nothing from slot %d on", nextSlot);
    Entry vote = reported.remove(nextSlot);
    return propose(vote == null ? Entry.NO_OP : vote.value());
  }

  /** §2.2, phase 2a: Proposes any value, which is allowed because no vote was reported. */
  public Proposal proposeNew(byte[] value) {
    Invariant.check(!isRecovering(), "slot %d may have been chosen", nextSlot);
    return propose(value);
  }

  private Proposal propose(byte[] value) {
    return new Proposal(new Message.Accept(ballot, nextSlot++, value));
  }

  /**
   * Counts an acceptor's vote, and returns whether the proposal is chosen. §2.2: A value is chosen
   * when a quorum has accepted the same proposal, so a vote with another ballot does not count.
   */
  public boolean accepted(Proposal proposal, String acceptor, Message.Accepted vote) {
    long slot = proposal.request.slot();
    Invariant.check(
        proposal.request.ballot().equals(ballot), "another leader proposed slot %d", slot);
    if (vote.ballot().equals(ballot) && vote.slot() == slot) {
      proposal.acceptedBy.add(acceptor);
    }
    boolean isChosen = quorums.isPhase2(proposal.acceptedBy);
    if (isChosen && slot > chosenUpTo) {
      chosenAfterGap.add(slot);
      while (chosenAfterGap.remove(chosenUpTo + 1)) {
        chosenUpTo++;
      }
    }
    return isChosen;
  }

  /** §2.3: Returns the message with which the leader informs the other learners. */
  public Message.Chosen announcement() {
    return new Message.Chosen(ballot, from, chosenUpTo);
  }

  /** The slot of the next proposal. */
  public long nextSlot() {
    return nextSlot;
  }

  /** What is left of the result of phase 1: the slots that {@link #proposeReported} must fill. */
  public Phase1.Result unrecovered() {
    return new Phase1.Result(
        ballot, nextSlot, recoverUpTo, Collections.unmodifiableNavigableMap(reported));
  }
}
