package synod.explore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.explore.Explorer.Exploration;
import synod.explore.world.Mutant;
import synod.explore.world.World;
import synod.explore.world.World.Option;
import synod.explore.world.Worlds;
import synod.paxos.Message;
import synod.paxos.VotingRight;

/**
 * Model-checks provisional votes after the rollback of a disk, and shows that each of their
 * conditions is needed. docs/decisions/0023-epochs-name-processes.md discusses the results.
 */
class RollbackTest {
  private static final World ROLLBACK = Worlds.rollback("rollback", 1, 1);
  private static final World DROPPED = Worlds.rollback("dropped", 1, 1, Option.DROP);
  private static final World LONG_DROPPED = Worlds.rollback("long-dropped", 1, 2, Option.DROP);

  private static final Predicate<Message> PHASE_1 = Message.Prepare.class::isInstance;
  private static final Predicate<Message> PHASE_2 = Message.Accept.class::isInstance;

  @Test
  void companionsKeepEveryChosenValue() {
    assertSafe(ROLLBACK);
  }

  @Test
  @Tag("slow")
  void companionsKeepEveryChosenValueWhenAllAcceptorsRestart() {
    assertSafe(Worlds.rollback("power-cut", 1, 1, Option.POWER_CUT));
  }

  @Test
  void aFullVoteAfterAnUnnoticedRollbackLosesAValue() {
    assertUnsafe(ROLLBACK, weakened(any -> true, any -> VotingRight.FULL));
  }

  @Test
  void companionsAreNeededInBothPhases() {
    assertUnsafe(ROLLBACK, weakened(PHASE_2, any -> VotingRight.FULL));
    assertUnsafe(ROLLBACK, weakened(PHASE_1, any -> VotingRight.FULL));
  }

  @Test
  void aSlotThatIsKnownToBeChosenGetsNoNewValueAfterACompanionIsDropped() {
    assertSafe(DROPPED);
  }

  @Test
  void theKnowledgeOfChosenSlotsIsNeeded() {
    assertUnsafe(DROPPED, weakened(any -> true, RollbackTest::withoutEvidence));
    assertUnsafe(DROPPED, weakened(PHASE_2, RollbackTest::withoutEvidence));
  }

  @Test
  void anIntactAcceptorThatHasHeardOfAnAppliedSlotKeepsItsValue() {
    World heard = DROPPED.with(Option.HEARD);
    assertSafe(heard);
    assertUnsafe(
        heard,
        new Mutant() {
          @Override
          public long guarded(long slot) {
            return 0;
          }
        });
  }

  /** This is the limit of what a slot number can prove: it does not identify the value. */
  @Test
  @Tag("slow")
  void anOlderVoteCanReplaceAValueThatOnlyTheDroppedCompanionHolds() {
    assertUnsafe(LONG_DROPPED, Mutant.NONE);
  }

  @Test
  @Tag("slow")
  void appliedSlotsMustBeRefusedInPhase2Too() {
    assertUnsafe(
        LONG_DROPPED.with(Option.APPLIED), weakened(PHASE_2, RollbackTest::withoutApplied));
  }

  private static VotingRight withoutEvidence(VotingRight right) {
    return right instanceof VotingRight.Provisional provisional
        ? new VotingRight.Provisional(provisional.companions(), 0, 0)
        : right;
  }

  private static VotingRight withoutApplied(VotingRight right) {
    return right instanceof VotingRight.Provisional provisional
        ? new VotingRight.Provisional(provisional.companions(), 0, provisional.chosenElsewhere())
        : right;
  }

  private static Mutant weakened(Predicate<Message> requests, UnaryOperator<VotingRight> change) {
    return new Mutant() {
      @Override
      public VotingRight right(VotingRight granted, Message request) {
        return requests.test(request) ? change.apply(granted) : granted;
      }
    };
  }

  private static void assertSafe(World world) {
    Exploration found = explore(world, Mutant.NONE);

    assertThat(found.counterexample()).isEmpty();
    assertThat(found.closed()).isTrue();
  }

  private static void assertUnsafe(World world, Mutant mutant) {
    assertThat(explore(world, mutant).counterexample())
        .last()
        .asString()
        .startsWith("=> one value per slot");
  }

  private static Exploration explore(World world, Mutant mutant) {
    Exploration found = Explorer.explore(world, mutant, false, 20_000_000, System.out::println);
    System.out.printf("%s: %,d states, %.1f s%n", world.name(), found.states(), found.seconds());
    found.counterexample().forEach(System.out::println);
    return found;
  }
}
