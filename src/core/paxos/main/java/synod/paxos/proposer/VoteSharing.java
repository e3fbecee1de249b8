package synod.paxos.proposer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;

/**
 * Decides which acceptors report their votes to a follower that waits for a slot, so that the
 * follower completes a quorum with its own vote ("Paxos Made Simple" §2.3). That saves it the way
 * through the leader. The choice affects only latency.
 */
final class VoteSharing {
  /** On a faster network, the reports of remote acceptors cost more time than they save. */
  static final long MIN_ROUND_TRIP = Duration.ofMillis(2).toNanos();

  private final String node;
  private final Quorums quorums;

  /** The acceptors whose votes have chosen the latest slot. */
  private Set<String> fastest;

  /**
   * @param node the leader's node
   */
  VoteSharing(String node, Quorums quorums) {
    this.node = node;
    this.quorums = quorums;
    fastest = quorums.acceptors();
  }

  void chosenBy(Set<String> acceptors) {
    fastest = acceptors;
  }

  /**
   * Returns the requests that precede a slot's accept requests.
   *
   * @param waiting the nodes whose gateways wait for the slot
   * @param roundTrip the shortest recent round trip to a quorum, in nanoseconds
   */
  List<Effect.Send> requests(long slot, Set<String> waiting, long roundTrip) {
    int others = quorums.phase2() - 1;
    if (others > 1 && roundTrip < MIN_ROUND_TRIP) {
      return List.of();
    }
    Map<String, List<String>> learnersOf = new TreeMap<>();
    for (String learner : waiting) {
      if (!learner.equals(node) && quorums.acceptors().contains(learner)) {
        Stream.concat(Stream.of(node), fastest.stream().sorted())
            .distinct()
            .filter(other -> !other.equals(learner) && quorums.acceptors().contains(other))
            .limit(others)
            .forEach(
                other -> learnersOf.computeIfAbsent(other, any -> new ArrayList<>()).add(learner));
      }
    }
    List<Effect.Send> requests = new ArrayList<>();
    learnersOf.forEach(
        (acceptor, learners) ->
            requests.add(new Effect.ToAcceptor(acceptor, new Message.ShareVotes(slot, learners))));
    return requests;
  }
}
