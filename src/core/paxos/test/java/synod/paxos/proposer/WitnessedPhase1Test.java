package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Effects;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;

/** Phase 1 with an acceptor, b, that may have forgotten votes which only c holds. */
class WitnessedPhase1Test {
  private static final Ballot MINE = ballot(9, "a");
  private static final Duration TIMEOUT = Duration.ofNanos(100);
  private static final Set<String> ALL = Set.of("a", "b", "c");

  private final Map<String, Witnesses> needs =
      new HashMap<>(Map.of("b", new Witnesses(ALL, false)));
  private final PiecewisePhase1 phase1 =
      new PiecewisePhase1(
          MINE,
          5,
          Quorums.majority(List.of("a", "b", "c")),
          Effects.VALUES,
          new WitnessWait(acceptor -> needs.getOrDefault(acceptor, Witnesses.NONE), TIMEOUT));

  static WitnessWait noWitnesses() {
    return new WitnessWait(acceptor -> Witnesses.NONE, TIMEOUT);
  }

  private static Entry entry(long slot, long round, String value) {
    return new Entry(slot, ballot(round, "c"), Effects.value(value));
  }

  private boolean promise(String acceptor, long from, Entry... votes) {
    return phase1.promise(acceptor, new Message.Promise(MINE, from, List.of(votes), 0, 1));
  }

  private void show(long from, long next, Entry... votes) {
    phase1.inspected("c", new Message.LogExcerpt(MINE, from, List.of(votes), next, 1));
  }

  @Test
  void theVoteWithTheHighestBallotWinsWhoeverShowsIt() {
    promise("a", 5, entry(5, 1, "old"), entry(6, 3, "new"));
    assertThat(promise("b", 5)).as("asks the witness").isTrue();
    assertThat(phase1.isComplete()).isFalse();
    assertThat(phase1.prepares())
        .contains(new Effect.ToAcceptor("c", new Message.InspectLog(MINE, 5)));

    show(5, 0, entry(5, 2, "paid"), entry(6, 2, "old"), entry(7, 2, "later"));

    assertThat(phase1.take().entries().values())
        .containsExactly(entry(5, 2, "paid"), entry(6, 3, "new"), entry(7, 2, "later"));
  }

  @Test
  void aWitnessIsNoPromise() {
    promise("b", 5);
    show(5, 0);

    assertThat(phase1.isComplete()).isFalse();
  }

  @Test
  void aQuorumWithoutTheDoubtedDiskNeedsNoWitness() {
    promise("a", 5);
    promise("c", 5);

    assertThat(phase1.isComplete()).isTrue();
  }

  @Test
  void eachPieceOfALongLogIsWitnessed() {
    promise("a", 5);
    promise("b", 5);
    show(5, 6, entry(5, 2, "first"));
    assertThat(phase1.take().isLast()).isFalse();

    promise("a", 6);
    promise("b", 6);
    show(5, 6, entry(5, 2, "first"));
    assertThat(phase1.isComplete()).isFalse();
    show(6, 0, entry(6, 2, "second"));

    assertThat(phase1.take().entries().values()).containsExactly(entry(6, 2, "second"));
  }

  @Test
  void anOptionalWitnessIsAbandonedAfterTheTimeout() {
    promise("a", 5);
    promise("b", 5);
    phase1.expireWitnesses(1_000);
    phase1.expireWitnesses(1_099);
    assertThat(phase1.awaitsOptionalWitnesses()).isTrue();

    phase1.expireWitnesses(1_100);

    assertThat(phase1.isComplete()).isTrue();
  }

  @Test
  void aWitnessThatDeclinesIsNotAbandonedWhileALearnerHasItsSlots() {
    promise("a", 5);
    promise("b", 5);
    phase1.declined(new Message.Trimmed(MINE, 5, 7));

    phase1.learnerReported(6);
    assertThat(phase1.awaitsOptionalWitnesses()).isTrue();
    phase1.learnerReported(7);
    assertThat(phase1.awaitsOptionalWitnesses()).isFalse();
    assertThat(phase1.isComplete()).isFalse();
  }

  @Test
  void theLaterVotesOfAWitnessThatDeclinesCountWhenItIsAbandoned() {
    promise("a", 5, entry(5, 1, "learned"));
    promise("b", 5);
    phase1.declined(new Message.Trimmed(MINE, 5, 6));
    show(6, 0, entry(6, 2, "paid"));
    assertThat(phase1.isComplete()).isFalse();

    phase1.expireWitnesses(1_000);
    phase1.expireWitnesses(1_100);

    assertThat(phase1.take().entries().values())
        .containsExactly(entry(5, 1, "learned"), entry(6, 2, "paid"));
  }

  @Test
  void theNextBallotWaitsAgainOnlyAfterAPauseOrAnAnswer() {
    WitnessWait first = new WitnessWait(needs::get, TIMEOUT);
    first.expire(Set.of("c"), 1_000);
    assertThat(missingAfter(first, 1_050)).containsExactly("c");

    first.expire(Set.of("c"), 1_100);
    assertThat(missingAfter(first, 1_199)).isEmpty();
    assertThat(missingAfter(first, 1_200)).containsExactly("c");

    first.answered("c");
    assertThat(missingAfter(first, 1_199)).containsExactly("c");
  }

  private Set<String> missingAfter(WitnessWait previous, long now) {
    WitnessWait next = new WitnessWait(needs::get, TIMEOUT);
    next.follow(previous, now);
    next.promised("b");
    return next.missing("b", Set.of("a", "b"));
  }

  @Test
  void anOptionalWitnessIsAbandonedWhenItsNodeIsGone() {
    promise("a", 5);
    promise("b", 5);
    needs.put("b", new Witnesses(Set.of("a", "b"), false));

    phase1.expireWitnesses(0);

    assertThat(phase1.isComplete()).isTrue();
  }

  @Test
  void aMandatoryWitnessIsNeverAbandoned() {
    needs.put("b", new Witnesses(ALL, true));
    promise("a", 5);
    promise("b", 5);
    needs.clear();

    phase1.expireWitnesses(0);
    phase1.expireWitnesses(1_000);

    assertThat(phase1.isComplete()).isFalse();
    assertThat(phase1.awaitsOptionalWitnesses()).isFalse();
  }
}
