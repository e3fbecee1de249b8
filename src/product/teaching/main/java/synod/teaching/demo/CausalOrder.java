package synod.teaching.demo;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.ProtocolEvent;

/**
 * Merges the journals of all nodes into one sequence in which no event precedes its cause, however
 * late a journal is read and whatever the clocks say.
 *
 * <p>Invariant: each node's events keep their order. A promise follows its prepare, an election
 * follows the promises that it counted, a vote follows the election of its ballot, and a chosen
 * slot follows the votes that it counted. Timestamps decide only where these rules do not. They
 * cannot decide alone, because a node may send a message before it records the event. Not
 * thread-safe.
 */
final class CausalOrder {
  private final Map<String, Deque<Observed>> unreleased = new TreeMap<>();

  /** For each node, the time up to which all its events have been added. */
  private final Map<String, Long> completeUpTo = new HashMap<>();

  private final Set<Ballot> prepared = new HashSet<>();

  /** The ballot of each proposer that has prepared, but has neither won nor given up. */
  private final Map<String, Ballot> campaigns = new HashMap<>();

  private final Set<Reply> promises = new HashSet<>();

  /** The slots for which each acceptor has voted at each ballot. */
  private final Map<Reply, BitSet> votes = new HashMap<>();

  private record Reply(String acceptor, Ballot ballot) {}

  CausalOrder(Collection<String> nodes) {
    for (String node : nodes) {
      unreleased.put(node, new ArrayDeque<>());
      completeUpTo.put(node, Long.MIN_VALUE);
    }
  }

  /** Adds the next event of a node's journal. */
  void add(Observed event) {
    unreleased(event.node()).add(event);
  }

  /** Records that all of a node's events up to the given time have been added. */
  void advance(String node, long micros) {
    completeUpTo.put(node, micros);
  }

  /** Whether the events of all nodes up to the given time have been added. */
  boolean isCompleteUpTo(long micros) {
    return completeUpTo.values().stream().allMatch(upTo -> upTo >= micros);
  }

  /** Removes and returns the next event; empty if that depends on events not yet added. */
  Optional<Observed> next() {
    Optional<Observed> next =
        unreleased.values().stream()
            .filter(events -> !events.isEmpty())
            .map(Deque::element)
            .filter(this::areCausesReleased)
            .min(Comparator.comparingLong(Observed::micros))
            .filter(event -> isCompleteUpTo(event.micros()));
    next.ifPresent(this::release);
    return next;
  }

  private boolean areCausesReleased(Observed event) {
    Object step = event.step();
    if (step instanceof ProtocolEvent.PromiseSent promise) {
      return prepared.contains(promise.ballot());
    } else if (step instanceof ProtocolEvent.LeaderElected elected) {
      return elected.promisedBy().stream()
          .allMatch(acceptor -> promises.contains(new Reply(acceptor, elected.ballot())));
    } else if (step instanceof ProtocolEvent.EntryAccepted vote) {
      return hasLed(vote.entry().ballot());
    } else if (step instanceof ProtocolEvent.SlotChosen chosen) {
      return chosen.acceptedBy().stream()
          .allMatch(voter -> slots(voter, chosen.ballot()).get(Math.toIntExact(chosen.slot())));
    }
    return true;
  }

  private boolean hasLed(Ballot ballot) {
    if (!ballot.equals(campaigns.get(ballot.proposer()))) {
      return prepared.contains(ballot);
    }
    // A leader that recovers a long log proposes values before it reports its election.
    Observed next = unreleased(ballot.proposer()).peek();
    return next != null
        && ((next.step() instanceof ProtocolEvent.SlotChosen)
            || (next.step() instanceof ProtocolEvent.EntryAccepted own
                && own.entry().ballot().equals(ballot)));
  }

  private void release(Observed event) {
    String node = event.node();
    unreleased(node).remove();
    Object step = event.step();
    if (step instanceof ProtocolEvent.CampaignStarted campaign) {
      prepared.add(campaign.ballot());
      campaigns.put(node, campaign.ballot());
    } else if (step instanceof ProtocolEvent.PromiseSent promise) {
      promises.add(new Reply(node, promise.ballot()));
    } else if (step instanceof ProtocolEvent.EntryAccepted vote) {
      Ballot ballot = vote.entry().ballot();
      slots(node, ballot).set(Math.toIntExact(vote.entry().slot()));
      campaigns.remove(ballot.proposer(), ballot);
    } else if (step instanceof ProtocolEvent.LeaderElected || event.endsBallot()) {
      campaigns.remove(node);
    }
  }

  private Deque<Observed> unreleased(String node) {
    return requireNonNull(unreleased.get(node));
  }

  private BitSet slots(String acceptor, Ballot ballot) {
    return votes.computeIfAbsent(new Reply(acceptor, ballot), any -> new BitSet());
  }
}
