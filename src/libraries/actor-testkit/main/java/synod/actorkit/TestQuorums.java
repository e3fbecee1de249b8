package synod.actorkit;

import java.util.Collection;
import java.util.Set;
import synod.paxos.Quorums;

/**
 * Majorities, until a test makes the quorums too small. The production class refuses such sizes.
 */
final class TestQuorums extends Quorums {
  private int needed;

  TestQuorums(Collection<String> acceptors) {
    super(acceptors, acceptors.size() / 2 + 1, acceptors.size() / 2 + 1);
    needed = phase1();
  }

  void shrinkTo(int size) {
    needed = size;
  }

  @Override
  public boolean isPhase1(Set<String> votes) {
    return votes.size() >= needed;
  }

  @Override
  public boolean isPhase2(Set<String> votes) {
    return votes.size() >= needed;
  }
}
