package synod.paxos.rollback;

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
public final class Tally {
  private final Map<String, Voter> voters = new TreeMap<>();

  /** Records a reply. It replaces the acceptor's previous reply unless that one is final. */
  public void add(Voter voter) {
    if (!isFinal(voter.name())) {
      voters.put(voter.name(), voter);
    }
  }

  /**
   * Whether an acceptor has replied without conditions. Any other acceptor is worth asking again,
   * because its next reply may name fewer companions.
   */
  public boolean isFinal(String acceptor) {
    Voter voter = voters.get(acceptor);
    return voter != null && voter.isFull();
  }

  public void clear() {
    voters.clear();
  }

  /** Returns the acceptors whose replies count. */
  public Set<String> counted() {
    return counted(any -> true);
  }

  /**
   * Returns the acceptors whose replies may be passed to the paper's algorithm, which never takes a
   * reply back. A reply with conditions can still be replaced, so it is withheld until it helps to
   * complete a quorum.
   */
  public Set<String> released(Predicate<Set<String>> isQuorum) {
    Set<String> counted = counted();
    if (!isQuorum.test(counted)) {
      counted.removeIf(acceptor -> !isFinal(acceptor));
    }
    return counted;
  }

  /** Returns the acceptors whose replies count if only the eligible ones are considered. */
  public Set<String> counted(Predicate<Voter> isEligible) {
    return counted(voters.values(), isEligible);
  }

  /**
   * Returns the largest set of eligible voters that contains the companions of each of its members.
   * A companion whose own companion is missing is no help: both may have forgotten what only the
   * missing acceptor knows.
   */
  public static Set<String> counted(Collection<Voter> voters, Predicate<Voter> isEligible) {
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
