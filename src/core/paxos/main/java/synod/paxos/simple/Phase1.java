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
 * A proposer's phase 1 in "Paxos Made Simple" §2.2. The proposer asks the acceptors to promise a
 * new ballot, and learns from their replies which values may already have been chosen. One request
 * covers all slots from a first slot on (§3), so a leader needs this phase only once.
 */
public final class Phase1 {
  /**
   * What a quorum has reported, and thus what {@link Phase2} may propose.
   *
   * @param ballot the ballot that the quorum has promised
   * @param from the first slot that was asked about
   * @param upTo the last slot that an earlier ballot may have chosen; below {@code from} if there
   *     is none
   * @param highest for each slot that has a vote, the vote with the highest ballot
   */
  public record Result(Ballot ballot, long from, long upTo, NavigableMap<Long, Entry> highest) {}

  private final Ballot ballot;
  private final long from;
  private final Quorums quorums;

  /** A set, so that a duplicated promise counts once. */
  private final Set<String> promisedBy = new HashSet<>();

  private final NavigableMap<Long, Entry> highest = new TreeMap<>();

  /**
   * @param ballot a ballot with which nothing has been proposed in these slots. §2.5: The caller
   *     stores it before it sends the request, so that it never uses the ballot again after a crash
   * @param from the first slot that the proposer does not know to be chosen
   */
  public Phase1(Ballot ballot, long from, Quorums quorums) {
    this.ballot = ballot;
    this.from = from;
    this.quorums = quorums;
  }

  /** §2.2, phase 1a: Returns the request for the acceptors. It may be sent any number of times. */
  public Message.Prepare prepare() {
    return new Message.Prepare(ballot, from);
  }

  /**
   * Counts an acceptor's promise. Returns false for a reply to some other request. The caller stops
   * passing promises when it begins phase 2, so every reported vote has a lower ballot.
   */
  public boolean promised(String acceptor, Message.Promise promise) {
    if (!promise.ballot().equals(ballot)
        || promise.from() != from
        || !quorums.acceptors().contains(acceptor)) {
      return false;
    }
    promisedBy.add(acceptor);
    for (Entry vote : promise.entries()) {
      Invariant.check(vote.ballot().isBelow(ballot), "a promise for %s reports %s", ballot, vote);
      // P2c: Of all votes in a slot, only the one with the highest ballot matters.
      Entry known = highest.get(vote.slot());
      if (known == null || vote.ballot().isAbove(known.ballot())) {
        highest.put(vote.slot(), vote);
      }
    }
    return true;
  }

  /** §2.2, phase 2a: The proposer may go on only when a quorum has promised. */
  public boolean hasQuorum() {
    return quorums.isPhase1(promisedBy);
  }

  /**
   * Returns what the quorum has reported. Quorums overlap, so it includes a vote in every slot that
   * a lower ballot has chosen, or can still choose (P2c). That needs promises with all of their
   * acceptors' votes. A caller that lets acceptors leave slots out must leave the same slots out of
   * the result.
   */
  public Result result() {
    Invariant.check(hasQuorum(), "no quorum has promised %s", ballot);
    long upTo = highest.isEmpty() ? from - 1 : highest.lastKey();
    return new Result(ballot, from, upTo, Collections.unmodifiableNavigableMap(highest));
  }
}
