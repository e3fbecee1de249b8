package synod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.sim.mutant.EpochMutants;

/**
 * Hand-written scenarios of membership and leader changes that random schedules produce too rarely.
 * Each scenario runs twice: once with the correct code, and once with an injected bug that must
 * cause a violation.
 */
class StoriesTest {
  @Test
  void aDeposedLeadersValuesAreNeverChosenAfterItsSuccessorsValue() {
    Stage right = new Stage("a", "b", "c").inPrimaryOrder();
    deposedTwice(right, 10);
    assertThat(right.chosen(10)).containsExactly("renewal");

    Stage wrong = new Stage("a", "b", "c");
    deposedTwice(wrong, 1);
    wrong.accept("c", 2, "a", "c");
    assertThat(wrong.chosen(1)).containsExactly("renewal");
    assertThat(wrong.chosen(2)).containsExactly("late");
  }

  /**
   * The first leader leaves ten slots in flight. The second leader does not learn of these slots,
   * but the third leader does.
   */
  private static void deposedTwice(Stage stage, long slotOfRenewal) {
    List.of("a", "b", "c").forEach(name -> stage.enters(name, 0));
    stage.campaigns("a", 0, 1, "a", "b");
    stage.proposes("a", Collections.nCopies(10, "late").toArray(String[]::new));
    LongStream.rangeClosed(1, 10).forEach(slot -> stage.accept("a", slot, "a"));
    stage.campaigns("b", 0, 1, "b", "c");
    stage.proposes("b", "renewal");
    stage.accept("b", slotOfRenewal, "b", "c");
    stage.campaigns("c", 0, 1, "a", "c");
    stage.proposes("c");
  }

  @Test
  void aChangeThatALaterLeaderWentPastNeverComesBack() {
    Stage right = new Stage("a", "b", "c");
    passedBy(right);
    assertThat(right.chosen(1)).containsExactly("");
    assertThat(right.chosen(2)).containsExactly("w");

    Stage wrong = new Stage("a", "b", "c").with(new EpochMutants.KeepsOvertakenChanges());
    passedBy(wrong);
    assertThat(wrong.chosen(1)).containsExactly("end 0");
    wrong.nextEpoch(2, "d");
    wrong.enters("d", 1);
    wrong.campaigns("d", 1, 2, "d");
    wrong.proposes("d", "x");
    wrong.accept("d", 2, "d");
    assertThat(wrong.chosen(2)).containsExactlyInAnyOrder("w", "x");
  }

  /** Only one acceptor has accepted a membership change when a value is chosen in a later slot. */
  private static void passedBy(Stage stage) {
    for (String name : new String[] {"a", "b", "c"}) {
      stage.enters(name, 0);
    }
    stage.campaigns("a", 0, 1, "a", "b");
    stage.proposes("a", "end 0");
    stage.accept("a", 1, "a");
    stage.campaigns("b", 0, 1, "b", "c");
    stage.proposes("b", "v", "w");
    stage.accept("b", 2, "b", "c");
    stage.campaigns("c", 0, 1, "a", "b");
    stage.proposes("c");
    stage.accept("c", 1, "a", "b");
  }

  @Test
  void ballotsOfAnEarlierEpochRankBelowAllBallotsOfALaterOne() {
    Stage right = new Stage("a", "b", "c");
    leftOver(right);
    assertThat(right.chosen(2)).containsExactly("new");

    Stage wrong = new Stage("a", "b", "c").with(new EpochMutants.RoundBeforeEpoch());
    leftOver(wrong);
    assertThat(wrong.chosen(2)).containsExactlyInAnyOrder("new", "left");
  }

  /**
   * Only one acceptor holds an entry with a high round number, and that acceptor remains a member
   * after the membership change.
   */
  private static void leftOver(Stage stage) {
    for (String name : new String[] {"a", "b", "c"}) {
      stage.enters(name, 0);
    }
    stage.hearsOfRound("a", 3);
    stage.campaigns("a", 0, 1, "a", "b");
    stage.proposes("a", "u", "left");
    stage.accept("a", 2, "a");
    stage.hearsOfRound("b", 3);
    stage.campaigns("b", 0, 1, "b", "c");
    stage.proposes("b", "end 0");
    stage.accept("b", 1, "b", "c");
    stage.nextEpoch(2, "a", "d", "e");
    stage.enters("d", 1);
    stage.enters("e", 1);
    stage.campaigns("d", 1, 2, "d", "e");
    stage.proposes("d", "new");
    stage.accept("d", 2, "d", "e");
    stage.enters("a", 1);
    stage.campaigns("e", 1, 2, "a", "e");
    stage.proposes("e");
    stage.accept("e", 2, "a", "e");
  }

  @Test
  void aReadmittedAcceptorIsSilentInEarlierEpochs() {
    Stage right = new Stage("a");
    withoutOutcome(right, 2);
    assertThat(right.leads("c")).isFalse();

    Stage wrong = new Stage("a");
    withoutOutcome(wrong, 0);
    wrong.proposes("c", "w");
    wrong.accept("c", 1, "a");
    assertThat(wrong.chosen(1)).containsExactlyInAnyOrder("end 0", "w");
  }

  /** The cluster's only acceptor is removed, loses its disk, and is then added again. */
  private static void withoutOutcome(Stage stage, int answers) {
    stage.enters("a", 0);
    stage.campaigns("a", 0, 1, "a");
    stage.proposes("a", "end 0");
    stage.accept("a", 1, "a");
    stage.nextEpoch(2, "b");
    stage.nextEpoch(3, "a");
    stage.loseDisk("a");
    stage.enters("a", answers);
    stage.campaigns("c", 0, 1, "a");
  }

  @Test
  void aLeaderWhoseEpochIsOverGivesNoReadIndex() {
    Stage right = new Stage("a", "b", "c");
    assertThat(readAtTheEnd(right)).isEmpty();

    Stage wrong = new Stage("a", "b", "c").withIgnorantProposers();
    assertThat(readAtTheEnd(wrong)).containsExactly(1L);
    assertThat(wrong.chosen(2)).containsExactly("new");
  }

  /**
   * The new members accept a write before the old members have learned of the membership change.
   */
  private static List<Long> readAtTheEnd(Stage stage) {
    for (String name : new String[] {"a", "b", "c"}) {
      stage.enters(name, 0);
    }
    stage.campaigns("a", 0, 1, "a", "b");
    stage.proposes("a", "end 0");
    stage.accept("a", 1, "a", "b");
    stage.nextEpoch(2, "d");
    stage.enters("d", 1);
    stage.campaigns("d", 1, 2, "d");
    stage.proposes("d", "new");
    stage.accept("d", 2, "d");
    return stage.readIndex("a", "b", "c");
  }
}
