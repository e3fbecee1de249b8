package synod.paxos.simple;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.value;

import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.InvariantViolation;
import synod.paxos.Message;
import synod.paxos.Quorums;

/** The paper's classes stop, instead of going on, if a caller or a disk breaks one of its rules. */
class InvariantsTest {
  private static final Quorums THREE = Quorums.majority(List.of("a", "b", "c"));
  private static final Ballot LOW = ballot(1, "a");
  private static final Ballot HIGH = ballot(2, "b");

  @Test
  void aBallotHasOneValueForASlot() {
    Acceptor acceptor = new Acceptor(Ballot.NONE, new MemoryVotes());
    acceptor.accept(new Message.Accept(LOW, 1, value("x")));

    refuses("two values", () -> acceptor.accept(new Message.Accept(LOW, 1, value("y"))));
  }

  @Test
  void noVoteIsAboveThePromise() {
    MemoryVotes votes = new MemoryVotes();
    votes.put(new Entry(1, HIGH, value("x")));
    Acceptor acceptor = new Acceptor(LOW, votes);

    refuses("above the promise", () -> acceptor.accept(new Message.Accept(LOW, 1, value("x"))));
  }

  @Test
  void phase1HasNoResultWithoutAQuorum() {
    Phase1 phase1 = new Phase1(HIGH, 1, THREE);
    Message.Promise promise = new Message.Promise(HIGH, new MemoryVotes().from(1));
    phase1.promised("a", promise);
    phase1.promised("a", promise);

    refuses("no quorum", phase1::result);
  }

  @Test
  void aNewValueNeverTakesASlotThatMayBeChosen() {
    Phase2 phase2 = new Phase2(slots(HIGH, 1, 1), THREE);

    refuses("may have been chosen", () -> phase2.proposeNew(value("new")));
  }

  @Test
  void theResultsOfPhase1LeaveNoSlotOut() {
    Phase2 phase2 = new Phase2(slots(HIGH, 1, 1), THREE);

    refuses("slot 3 after 1", () -> phase2.recover(slots(HIGH, 3, 3)));
  }

  @Test
  void aSlotIsEitherRecoveredOrNew() {
    Phase2 phase2 = new Phase2(slots(HIGH, 1, 0), THREE);
    refuses("has reported nothing", phase2::proposeReported);

    phase2.proposeNew(value("new"));
    refuses("slot 1 after 0", () -> phase2.recover(slots(HIGH, 1, 1)));
  }

  @Test
  void aLeaderUsesNothingOfAnotherBallot() {
    Phase2.Proposal old = new Phase2(slots(LOW, 1, 0), THREE).proposeNew(value("old"));
    Phase2 phase2 = new Phase2(slots(HIGH, 1, 0), THREE);

    refuses("not for", () -> phase2.recover(slots(LOW, 1, 1)));
    refuses("another leader", () -> phase2.accepted(old, "a", new Message.Accepted(HIGH, 1)));
  }

  @Test
  void onlyOneValueIsChosenInASlot() {
    Learner learner = new Learner(0, new HashMap<>());
    learner.chosen(new Entry(2, LOW, value("x")));

    refuses("two values chosen", () -> learner.chosen(new Entry(2, HIGH, value("y"))));
  }

  private static Phase1.Result slots(Ballot ballot, long from, long upTo) {
    return new Phase1.Result(ballot, from, upTo, new TreeMap<>());
  }

  private static void refuses(String reason, Runnable step) {
    assertThatThrownBy(step::run)
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(reason);
  }
}
