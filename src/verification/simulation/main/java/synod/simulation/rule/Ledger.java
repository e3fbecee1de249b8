package synod.simulation.rule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.membership.DiskLineage;
import synod.membership.NodeRecord;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimNode;
import synod.simulation.node.Watcher;
import synod.store.log.AppliedCommand;

/**
 * Records everything that the acceptors' disks have ever held, and derives the chosen values. A
 * value is chosen once a phase-2 quorum of disks has stored it with the same ballot, even if no
 * node has learned of the choice yet.
 */
public final class Ledger implements Watcher {
  private final Epochs epochs;
  private final Watcher listener;

  /** Maps each ballot to the acceptors whose voting disks have held a promise of that ballot. */
  private final Map<Ballot, Set<String>> promises = new HashMap<>();

  /** The highest promise that was ever given under each disk ID. */
  private final Map<String, Ballot> highest = new HashMap<>();

  /** The votes, indexed by slot. */
  private final List<SlotVotes> slots = new ArrayList<>();

  private static final class SlotVotes {
    final List<Vote> votes = new ArrayList<>(2);
    byte[] chosen;
  }

  private static final class Vote {
    final Ballot ballot;
    final byte[] value;

    /** The IDs of all disks that have held this vote. */
    final Set<String> disks = new HashSet<>();

    /** The acceptors for which those disks vote in the epoch. A copy counts for its original. */
    final Set<String> voters = new HashSet<>();

    /** How many of those voters had never promised a higher ballot. */
    int faithful;

    boolean isChosen;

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
        Ballot ballot = promised.ballot();
        highest.merge(node.disk().id(), ballot, (old, now) -> now.isAbove(old) ? now : old);
        if (hasVote(node, ballot)) {
          promises.computeIfAbsent(ballot, any -> new HashSet<>()).add(node.name());
        }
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
    String disk = node.disk().id();
    if (vote.disks.add(disk) && hasVote(node, vote.ballot) && vote.voters.add(node.name())) {
      vote.faithful += vote.ballot.isBelow(highest.getOrDefault(disk, Ballot.NONE)) ? 0 : 1;
      chooseIfQuorum(entry.slot(), vote, vote.faithful);
    }
  }

  /**
   * A rolled-back disk may vote against a promise that it has forgotten. Such a vote chooses a
   * value only if a leader or a follower counts it.
   */
  @Override
  public void sent(Computer from, Effect.Send send) {
    if (send.message() instanceof Message.ChosenHere here) {
      Vote vote = vote(slot(here.slot()), here.ballot());
      if (vote != null) {
        chooseIfQuorum(here.slot(), vote, vote.voters.size());
      }
    }
  }

  @Override
  public void applied(
      SimNode node, long firstSlot, List<byte[]> values, List<AppliedCommand> results) {
    for (int i = 0; i < values.size(); i++) {
      for (Vote vote : slot(firstSlot + i).votes) {
        if (Arrays.equals(vote.value, values.get(i))) {
          chooseIfQuorum(firstSlot + i, vote, vote.voters.size());
        }
      }
    }
  }

  private void chooseIfQuorum(long number, Vote vote, int votes) {
    if (!vote.isChosen && votes >= epochs.of(vote.ballot).quorums().phase2()) {
      vote.isChosen = true;
      SlotVotes slot = slot(number);
      slot.chosen = slot.chosen == null ? vote.value : slot.chosen;
      listener.chosen(number, vote.ballot, vote.value);
    }
  }

  private boolean hasVote(Computer node, Ballot ballot) {
    return epochs.members(ballot.epoch()).isVoterDisk(node.name(), node.disk().id());
  }

  /** Whether the node's disk has ever held an acceptance of this ballot at this slot. */
  boolean hasAccepted(Computer node, long slot, Ballot ballot) {
    Vote vote = slot < slots.size() ? vote(slots.get((int) slot), ballot) : null;
    return vote != null && vote.disks.contains(node.disk().id());
  }

  /** A disk keeps its entries when it gets a new ID, and a confirmed copy its promises too. */
  @Override
  public void renamed(Computer node, NodeRecord from) {
    if (DiskLineage.continues(node.disk().id(), from.disk())) {
      highest.put(node.disk().id(), highest.getOrDefault(from.disk(), Ballot.NONE));
    }
    slots.stream()
        .flatMap(slot -> slot.votes.stream())
        .filter(vote -> vote.disks.contains(from.disk()))
        .forEach(vote -> vote.disks.add(node.disk().id()));
  }

  /** Returns the number of voting disks that have held a promise of exactly the given ballot. */
  int promisesOf(Ballot ballot) {
    return promises.getOrDefault(ballot, Set.of()).size();
  }

  /** Returns the value chosen at a slot, or null if no value is chosen. */
  byte[] chosen(long slot) {
    return slot < slots.size() ? slots.get((int) slot).chosen : null;
  }

  /** Whether a disk has held this value at a ballot above one at which the slot was chosen. */
  boolean hasLaterVoteFor(long slot, byte[] value) {
    List<Vote> votes = slot(slot).votes;
    return votes.stream()
        .filter(vote -> Arrays.equals(vote.value, value))
        .anyMatch(
            vote ->
                votes.stream().anyMatch(old -> old.isChosen && old.ballot.isBelow(vote.ballot)));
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
