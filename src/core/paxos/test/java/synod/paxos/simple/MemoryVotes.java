package synod.paxos.simple;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Entry;
import synod.paxos.Message;

/** An acceptor's votes in a map. */
class MemoryVotes implements Acceptor.Votes {
  private final TreeMap<Long, Entry> votes = new TreeMap<>();

  @Override
  public Optional<Entry> at(long slot) {
    return Optional.ofNullable(votes.get(slot));
  }

  @Override
  public Message.VoteReport from(long slot) {
    return new Message.VoteReport(slot, List.copyOf(votes.tailMap(slot).values()), 0, 1);
  }

  @Override
  public void put(Entry vote) {
    votes.put(vote.slot(), vote);
  }
}
