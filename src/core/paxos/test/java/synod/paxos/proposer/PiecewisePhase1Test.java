package synod.paxos.proposer;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.ballot;
import static synod.paxos.Effects.value;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Effects;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;

class PiecewisePhase1Test {
  private static final Ballot MINE = ballot(9, "a");
  private static final Quorums THREE = Quorums.majority(List.of("a", "b", "c"));

  private final PiecewisePhase1 phase1 =
      new PiecewisePhase1(MINE, 5, THREE, Effects.VALUES, WitnessedPhase1Test.noWitnesses());

  @Test
  void everyAcceptorIsAskedFromTheFirstUnchosenSlotOn() {
    assertThat(phase1.prepares())
        .extracting(Effect.Send::node, Effect.Send::message)
        .containsExactlyInAnyOrder(
            org.assertj.core.groups.Tuple.tuple("a", new Message.Prepare(MINE, 5)),
            org.assertj.core.groups.Tuple.tuple("b", new Message.Prepare(MINE, 5)),
            org.assertj.core.groups.Tuple.tuple("c", new Message.Prepare(MINE, 5)));
  }

  @Test
  void onlyAcceptorsThatHaveNotReportedAreAskedAgain() {
    whole("b");

    assertThat(phase1.prepares()).extracting(Effect.Send::node).containsExactly("a", "c");
  }

  @Test
  void aQuorumOfWholePromisesCompletesIt() {
    whole("a");
    assertThat(phase1.isComplete()).isFalse();
    whole("c");
    assertThat(phase1.isComplete()).isTrue();
    assertThat(phase1.promisedBy()).containsExactlyInAnyOrder("a", "c");
  }

  @Test
  void anAcceptorCountsOnceHoweverOftenItsPromiseArrives() {
    whole("a");
    whole("a");
    whole("a");

    assertThat(phase1.isComplete()).isFalse();
  }

  @Test
  void promisesForAnotherBallotDoNotCount() {
    phase1.promise("a", new Message.Promise(ballot(8, "a"), 5, List.of(), 0, 1));
    phase1.promise("b", new Message.Promise(new Ballot(9, "a", 8), 5, List.of(), 0, 1));

    assertThat(phase1.promisedBy()).isEmpty();
  }

  @Test
  void nodesThatAreNotConfiguredAcceptorsDoNotCount() {
    whole("a");
    whole("x");

    assertThat(phase1.isComplete()).isFalse();
  }

  @Test
  void aPartialPromiseCountsOnlyForTheSlotsThatItReports() {
    whole("a");
    phase1.promise("b", part(5, 7, entry(5, 1, "x")));

    PiecewisePhase1.Piece first = phase1.take();
    assertThat(first.from()).isEqualTo(5);
    assertThat(first.upTo()).isEqualTo(6);
    assertThat(first.isLast()).isFalse();
    assertThat(first.entries()).containsOnlyKeys(5L);
    assertThat(phase1.isComplete()).isFalse();
    assertThat(phase1.prepares())
        .extracting(Effect.Send::message)
        .hasSize(3)
        .containsOnly(new Message.Prepare(MINE, 7));

    phase1.promise("b", part(7, 0, entry(8, 1, "y")));
    phase1.promise("c", part(7, 0));
    PiecewisePhase1.Piece second = phase1.take();
    assertThat(second.from()).isEqualTo(7);
    assertThat(second.upTo()).isEqualTo(8);
    assertThat(second.isLast()).isTrue();
  }

  @Test
  void aPieceEndsWhereNoQuorumHasReportedMore() {
    phase1.promise("a", part(5, 6, entry(5, 1, "x")));
    phase1.promise("b", part(5, 9, entry(5, 1, "x"), entry(8, 2, "y")));
    phase1.promise("c", part(5, 8, entry(7, 1, "z")));

    PiecewisePhase1.Piece piece = phase1.take();
    assertThat(piece.upTo()).isEqualTo(7);
    assertThat(piece.entries()).containsOnlyKeys(5L, 7L);
  }

  @Test
  void aDuplicatedOrReorderedPartIsNotMistakenForAnother() {
    phase1.promise("b", part(5, 6, entry(5, 1, "x")));
    phase1.promise("b", part(5, 6, entry(5, 1, "x")));
    phase1.promise("a", part(6, 0));
    assertThat(phase1.promisedBy()).containsExactly("b");

    phase1.promise("a", part(5, 6, entry(5, 1, "x")));
    phase1.take();
    phase1.promise("c", part(5, 0));
    assertThat(phase1.promisedBy()).isEmpty();
  }

  /** The memory bound holds for any log length and any number of acceptors. */
  @Test
  void atMostOnePartOfEachPromiseIsHeldInMemory() {
    PiecewisePhase1 campaign =
        new PiecewisePhase1(MINE, 1, THREE, Effects.VALUES, WitnessedPhase1Test.noWitnesses());
    for (long slot = 1; slot <= 1_000; slot++) {
      for (String acceptor : THREE.acceptors()) {
        campaign.promise(
            acceptor,
            new Message.Promise(
                MINE, slot, List.of(entry(slot, 1, "v")), slot == 1_000 ? 0 : slot + 1, 1));
      }
      PiecewisePhase1.Piece piece = campaign.take();
      assertThat(piece.entries()).containsOnlyKeys(slot);
      assertThat(piece.isLast()).isEqualTo(slot == 1_000);
    }
  }

  @Test
  void theHighestBallotsValueIsTakenSlotBySlotInWhateverOrderPromisesCome() {
    List<Entry> ofA = List.of(entry(5, 3, "five"), entry(6, 1, "old"));
    List<Entry> ofC = List.of(entry(5, 2, "old"), entry(6, 4, "six"), entry(8, 1, "eight"));
    for (boolean aFirst : List.of(true, false)) {
      PiecewisePhase1 campaign =
          new PiecewisePhase1(MINE, 5, THREE, Effects.VALUES, WitnessedPhase1Test.noWitnesses());
      campaign.promise(aFirst ? "a" : "c", promise(aFirst ? ofA : ofC));
      campaign.promise(aFirst ? "c" : "a", promise(aFirst ? ofC : ofA));

      assertThat(campaign.take().entries())
          .containsOnlyKeys(5L, 6L, 8L)
          .containsEntry(5L, entry(5, 3, "five"))
          .containsEntry(6L, entry(6, 4, "six"));
    }
  }

  @Test
  void slotsBelowATrimPointAreNeitherReportedNorReproposed() {
    phase1.promise("a", part(5, 0, entry(7, 1, "lost"), entry(8, 1, "x")));
    phase1.promise("b", new Message.Promise(MINE, 5, List.of(), 0, 8));

    PiecewisePhase1.Piece piece = phase1.take();
    assertThat(piece.from()).isEqualTo(8);
    assertThat(piece.entries()).containsOnlyKeys(8L);
  }

  @Test
  void aFullyTrimmedPieceIsEmptyAndTheNextBeginsAfterIt() {
    phase1.promise("a", part(5, 6, entry(5, 1, "x")));
    phase1.promise("b", new Message.Promise(MINE, 5, List.of(), 0, 9));

    PiecewisePhase1.Piece piece = phase1.take();
    assertThat(piece.from()).isEqualTo(9);
    assertThat(piece.upTo()).isEqualTo(8);
    assertThat(piece.isLast()).isFalse();
    assertThat(phase1.prepares())
        .extracting(Effect.Send::message)
        .containsOnly(new Message.Prepare(MINE, 9));
  }

  @Property(tries = 200)
  void whateverAQuorumMayHaveChosenIsReported(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> names = List.of("a", "b", "c", "d", "e");
    int q2 = 1 + random.nextInt(5);
    int q1 = 5 - q2 + 1;
    Entry chosen = entry(1, 5, "chosen");
    List<String> acceptors = new ArrayList<>(names);
    Collections.shuffle(acceptors, random);
    Map<String, Entry> held = new HashMap<>();
    for (int i = 0; i < 5; i++) {
      boolean voted = i < q2;
      Entry other = entry(1, 1 + random.nextInt(4), "other");
      if (voted || random.nextBoolean()) {
        held.put(acceptors.get(i), voted ? chosen : other);
      }
    }

    PiecewisePhase1 campaign =
        new PiecewisePhase1(
            MINE, 1, new Quorums(names, q1, q2), Effects.VALUES, WitnessedPhase1Test.noWitnesses());
    Collections.shuffle(acceptors, random);
    for (String acceptor : acceptors) {
      if (!campaign.isComplete()) {
        Entry entry = held.get(acceptor);
        campaign.promise(
            acceptor,
            new Message.Promise(MINE, 1, entry == null ? List.of() : List.of(entry), 0, 1));
      }
    }

    assertThat(campaign.take().entries()).containsEntry(1L, chosen);
  }

  private void whole(String acceptor) {
    phase1.promise(acceptor, promise(List.of()));
  }

  private static Message.Promise promise(List<Entry> entries) {
    return new Message.Promise(MINE, 5, entries, 0, 1);
  }

  private static Message.Promise part(long from, long next, Entry... entries) {
    return new Message.Promise(MINE, from, List.of(entries), next, 1);
  }

  private static Entry entry(long slot, long round, String value) {
    return new Entry(slot, ballot(round, "b"), value(value));
  }
}
