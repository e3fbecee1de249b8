package synod.paxos.proposer;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The replies to one request, at most one per acceptor. Every quorum that a proposer relies on is
 * formed from the replies that {@linkplain #counted count}.
 */
final class Tally {
  private final Map<String, Voter> voters = new TreeMap<>();

  /** Records a reply. It replaces the acceptor's previous reply unless that one is final. */
  void add(Voter voter) {
    if (!isFinal(voter.name())) {
      voters.put(voter.name(), voter);
    }
  }

  /**
   * Whether an acceptor has replied without conditions. Any other acceptor is worth asking again,
   * because its next reply may name fewer companions.
   */
  boolean isFinal(String acceptor) {
    Voter voter = voters.get(acceptor);
    return voter != null && voter.isFull();
  }

  void clear() {
    voters.clear();
  }

  /** Returns the acceptors whose replies count. */
  Set<String> counted() {
    return counted(any -> true);
  }

  /** Returns the acceptors whose replies count if only the eligible ones are considered. */
  Set<String> counted(Predicate<Voter> isEligible) {
    return counted(voters.values(), isEligible);
  }

  /**
   * Returns the largest set of eligible voters that contains the companions of each of its members.
   * A companion whose own companion is missing is no help: both may have forgotten what only the
   * missing acceptor knows.
   */
  static Set<String> counted(Collection<Voter> voters, Predicate<Voter> isEligible) {
    Set<String> counted = new HashSet<>();
    for (Voter voter : voters) {
      if (isEligible.test(voter)) {
        counted.add(voter.name());
      }
    }
    int before;
    do {
      before = counted.size();
      for (Voter voter : voters) {
        if (!counted.containsAll(voter.companions())) {
          counted.remove(voter.name());
        }
      }
    } while (counted.size() < before);
    return counted;
  }
}
