package synod.paxos.simple;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Invariant;
import synod.paxos.Message;

/**
 * The acceptor of "Paxos Made Simple" §2.2. It remembers two things: the highest ballot that it has
 * promised, and its latest vote in each slot. One promise covers all slots (§3).
 */
public final class Acceptor {
  /** The acceptor's votes. They may be too many for memory, so the caller stores them. */
  public interface Votes {
    /** Returns the latest vote in a slot. */
    Optional<Entry> at(long slot);

    /** Reports the latest vote in this slot and in each later slot. */
    Message.VoteReport from(long slot);

    /** Adds a vote, which replaces any earlier vote in its slot. */
    void put(Entry vote);
  }

  /**
   * The response to a request. §2.5: A promise or a vote must survive a crash, so its reply may be
   * sent only when these records, and those of all earlier responses, are on stable storage.
   */
  public record Response(List<DurableRecord> records, Message.ForProposer reply) {}

  private final Votes votes;

  /** Invariant: never decreases, and no vote has a higher ballot. */
  private Ballot promised;

  /** §2.5: An acceptor starts, and restarts, with the promise and the votes that it has stored. */
  public Acceptor(Ballot promised, Votes votes) {
    this.promised = promised;
    this.votes = votes;
  }

  /** The highest ballot that this acceptor has promised. */
  public Ballot promised() {
    return promised;
  }

  /**
   * §2.2, phase 1b: Promises to accept no lower ballot, and reports the votes cast so far. A
   * repeated request gets a promise too, because the first reply may have been lost. The paper
   * reports only votes with a lower ballot. That needs no filter here: a vote with this ballot
   * means that its proposer is in phase 2, and no longer listens to promises.
   */
  public Response prepare(Message.Prepare request) {
    Ballot ballot = request.ballot();
    if (ballot.isBelow(promised)) {
      return reject(ballot);
    }
    List<DurableRecord> records = promise(ballot);
    return new Response(records, new Message.Promise(ballot, votes.from(request.from())));
  }

  /**
   * §2.2, phase 2b and P1a: Accepts a proposal, unless a higher ballot has been promised. An
   * acceptor that has promised nothing thus accepts the first proposal (P1).
   */
  public Response accept(Message.Accept request) {
    Ballot ballot = request.ballot();
    if (ballot.isBelow(promised)) {
      return reject(ballot);
    }
    // The prepare request may have been lost, so a vote is a promise too. Otherwise, a delayed
    // proposal with a lower ballot could replace this vote.
    List<DurableRecord> records = promise(ballot);
    Entry vote = new Entry(request.slot(), ballot, request.value());
    if (!isDuplicate(vote)) {
      votes.put(vote);
      records.add(new DurableRecord.Accepted(vote));
    }
    return new Response(records, new Message.Accepted(ballot, request.slot()));
  }

  /** Raises the promise to a ballot, and returns the records that must be stored for that. */
  private List<DurableRecord> promise(Ballot ballot) {
    List<DurableRecord> records = new ArrayList<>(2);
    if (ballot.isAbove(promised)) {
      promised = ballot;
      records.add(new DurableRecord.Promised(ballot));
    }
    return records;
  }

  /** End of §2.2: Silence would be safe too, but a rejection lets the proposer give up at once. */
  private Response reject(Ballot ballot) {
    return new Response(List.of(), new Message.Rejected(ballot, promised));
  }

  /** Whether the acceptor has already cast this vote. Messages can be duplicated (§2.1). */
  private boolean isDuplicate(Entry vote) {
    Entry held = votes.at(vote.slot()).orElse(null);
    if (held == null || held.ballot().isBelow(vote.ballot())) {
      return false;
    }
    Invariant.check(
        held.ballot().equals(vote.ballot()), "%s is above the promise %s", held, promised);
    Invariant.check(held.equals(vote), "two values were proposed for %s", vote);
    return true;
  }
}
