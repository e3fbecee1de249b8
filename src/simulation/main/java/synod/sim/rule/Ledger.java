package synod.sim.rule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.sim.client.Watcher;
import synod.sim.node.Computer;

/**
 * Records everything that the acceptors' disks have ever held, and derives the chosen values. A
 * value is chosen once a phase-2 quorum of disks has stored it with the same ballot, even if no
 * node has learned of the choice yet.
 */
public final class Ledger implements Watcher {
  private final Epochs epochs;
  private final Watcher listener;

  /** Maps each disk to the bit that represents it in the sets of voters, promises and votes. */
  private final Map<String, Long> bits = new HashMap<>();

  /** Maps each epoch to the bit set of the disks that may vote in that epoch. */
  private final Map<Long, Long> voters = new HashMap<>();

  /** Maps each ballot to the bit set of the disks that have held a promise of that ballot. */
  private final Map<Ballot, Long> promises = new HashMap<>();

  /** The votes, indexed by slot. */
  private final List<SlotVotes> slots = new ArrayList<>();

  private static final class SlotVotes {
    final List<Vote> votes = new ArrayList<>(2);
    byte[] chosen;
  }

  private static final class Vote {
    final Ballot ballot;
    final byte[] value;
    long disks;

    Vote(Ballot ballot, byte[] value) {
      this.ballot = ballot;
      this.value = value;
    }
  }

  /**
   * @param listener is notified of chosen values
   */
  public Ledger(Epochs epochs, Watcher listener) {
    this.epochs = epochs;
    this.listener = listener;
  }

  @Override
  public void written(Computer node, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        accepted(node, accepted.entry());
      } else if (record instanceof DurableRecord.Promised promised) {
        promises.merge(promised.ballot(), bit(node), (old, bit) -> old | bit);
      }
    }
  }

  private void accepted(Computer node, Entry entry) {
    SlotVotes slot = slot(entry.slot());
    Vote vote = vote(slot, entry.ballot());
    if (vote == null) {
      vote = new Vote(entry.ballot(), entry.value());
      slot.votes.add(vote);
    }
    int before = count(vote.disks, entry.ballot());
    vote.disks |= bit(node);
    int after = count(vote.disks, entry.ballot());
    int quorum = epochs.of(entry.ballot()).quorums().phase2();
    if (before < quorum && after >= quorum) {
      if (slot.chosen == null) {
        slot.chosen = vote.value;
      }
      listener.chosen(entry.slot(), entry.ballot(), vote.value);
    }
  }

  /** Whether the node's disk has ever held an acceptance of this ballot at this slot. */
  boolean hasAccepted(Computer node, long slot, Ballot ballot) {
    Vote vote = slot < slots.size() ? vote(slots.get((int) slot), ballot) : null;
    long own = node.disk().formerIds().stream().mapToLong(this::bit).sum() | bit(node);
    return vote != null && (vote.disks & own) != 0;
  }

  /** Returns the number of voting disks that have held a promise of exactly the given ballot. */
  int promisesOf(Ballot ballot) {
    return count(promises.getOrDefault(ballot, 0L), ballot);
  }

  private int count(long disks, Ballot ballot) {
    long mayVote =
        voters.computeIfAbsent(
            ballot.epoch(),
            epoch -> epochs.disks(epoch).stream().mapToLong(this::bit).reduce(0, (a, b) -> a | b));
    return Long.bitCount(disks & mayVote);
  }

  private long bit(Computer node) {
    return bit(node.disk().id());
  }

  private long bit(String disk) {
    return bits.computeIfAbsent(disk, any -> 1L << bits.size());
  }

  /** Returns the value chosen at a slot, or null if no value is chosen. */
  byte[] chosen(long slot) {
    return slot < slots.size() ? slots.get((int) slot).chosen : null;
  }

  private SlotVotes slot(long number) {
    while (slots.size() <= number) {
      slots.add(new SlotVotes());
    }
    return slots.get((int) number);
  }

  private static Vote vote(SlotVotes slot, Ballot ballot) {
    for (Vote vote : slot.votes) {
      if (vote.ballot.equals(ballot)) {
        return vote;
      }
    }
    return null;
  }
}
