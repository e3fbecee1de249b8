package synod.paxos.simple;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.simple.Fixtures.EARLIER;
import static synod.paxos.simple.Fixtures.HIGH;
import static synod.paxos.simple.Fixtures.LOW;
import static synod.paxos.simple.Fixtures.MIDDLE;
import static synod.paxos.simple.Fixtures.refuses;
import static synod.paxos.simple.Fixtures.vote;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.paxos.Message;

/** The rules of "Paxos Made Simple" for {@link Learner}. Each test names its section. */
class LearnerTest {
  private final Map<Long, Learner.Heard> heard = new HashMap<>();
  private final Learner learner = new Learner(0, heard);

  /** §2.1: A process never learns a value that has not been chosen. */
  @Test
  void aSingleVoteIsNotLearned() {
    learner.accepted(vote(1, LOW, "x"));

    assertThat(learner.next()).isEmpty();
  }

  /** §2.3: The distinguished learner informs the other learners. */
  @Test
  void anAnnouncedVoteIsLearned() {
    learner.accepted(vote(1, LOW, "x"));
    learner.announced(new Message.Chosen(LOW, 1, 1));

    assertThat(learner.next()).contains(vote(1, LOW, "x"));
  }

  /** §2.2, P2b: Every higher proposal has the chosen value. */
  @Test
  void aVoteAboveTheAnnouncedBallotIsLearned() {
    learner.announced(new Message.Chosen(LOW, 1, 1));
    learner.accepted(vote(1, HIGH, "x"));

    assertThat(learner.next()).contains(vote(1, HIGH, "x"));
  }

  /** §2.2: P2b says nothing about lower proposals, which may have another value. */
  @Test
  void aVoteBelowTheAnnouncedBallotIsNotLearned() {
    learner.accepted(vote(1, LOW, "x"));
    learner.announced(new Message.Chosen(HIGH, 1, 1));

    assertThat(learner.next()).isEmpty();
  }

  /** §3: Each leader announces its own slots, so an earlier announcement may still be needed. */
  @Test
  void theAnnouncementOfAnyLowerBallotCounts() {
    learner.announced(new Message.Chosen(LOW, 1, 1));
    learner.announced(new Message.Chosen(MIDDLE, 2, 2));
    learner.accepted(vote(1, HIGH, "x"));
    learner.accepted(vote(2, HIGH, "y"));

    assertThat(learner.next()).contains(vote(1, HIGH, "x"));
    assertThat(learner.next()).contains(vote(2, HIGH, "y"));
  }

  /** §2.1: Votes can arrive in any order. */
  @Test
  void theHighestVoteIsKept() {
    learner.accepted(vote(1, LOW, "old"));
    learner.accepted(vote(1, HIGH, "x"));
    learner.accepted(vote(1, MIDDLE, "old"));
    learner.accepted(vote(1, EARLIER, "old"));
    learner.announced(new Message.Chosen(HIGH, 1, 1));

    assertThat(learner.next()).contains(vote(1, HIGH, "x"));
  }

  /** §2.1: Announcements can arrive in any order. */
  @Test
  void theLongestAnnouncementIsKept() {
    learner.accepted(vote(1, LOW, "x"));
    learner.accepted(vote(2, LOW, "y"));
    learner.announced(new Message.Chosen(LOW, 1, 1));
    learner.announced(new Message.Chosen(LOW, 1, 2));
    learner.announced(new Message.Chosen(LOW, 1, 1));

    assertThat(learner.next()).contains(vote(1, LOW, "x"));
    assertThat(learner.next()).contains(vote(2, LOW, "y"));
  }

  /** §2.3: A learner can find out the chosen value from another learner. */
  @Test
  void aChosenValueReplacesAVote() {
    learner.accepted(vote(1, LOW, "old"));
    learner.chosen(vote(1, HIGH, "x"));

    assertThat(learner.next()).contains(vote(1, HIGH, "x"));
  }

  /** §2.2, P2: A later ballot cannot undo a choice. */
  @Test
  void aChosenValueStaysChosen() {
    learner.chosen(vote(1, LOW, "x"));
    learner.accepted(vote(1, HIGH, "x"));

    assertThat(learner.next()).contains(vote(1, LOW, "x"));
  }

  /** §2.2, P2: Several proposals can be chosen, if they have the same value. */
  @Test
  void severalBallotsMayChooseTheSameValue() {
    learner.chosen(vote(1, LOW, "x"));
    learner.chosen(vote(1, HIGH, "x"));

    assertThat(learner.next()).contains(vote(1, LOW, "x"));
  }

  /** §2.1: Only a single value is chosen. */
  @Test
  void onlyOneValueIsChosenInASlot() {
    learner.chosen(vote(2, LOW, "x"));

    refuses("two values chosen", () -> learner.chosen(vote(2, HIGH, "y")));
  }

  /** §3: Each slot is a separate instance of the algorithm. */
  @Test
  void anAnnouncementCoversNoEarlierSlot() {
    learner.accepted(vote(1, LOW, "x"));
    learner.announced(new Message.Chosen(LOW, 2, 2));

    assertThat(learner.next()).isEmpty();
  }

  /** §3: A leader proposes further slots before they are chosen. */
  @Test
  void anAnnouncementCoversNoLaterSlot() {
    learner.accepted(vote(1, LOW, "x"));
    learner.accepted(vote(2, LOW, "y"));
    learner.announced(new Message.Chosen(LOW, 1, 1));

    assertThat(learner.next()).contains(vote(1, LOW, "x"));
    assertThat(learner.next()).isEmpty();
  }

  /** §3: All state machines execute the same sequence of commands. */
  @Test
  void valuesAreAppliedInSlotOrder() {
    learner.chosen(vote(2, LOW, "y"));
    assertThat(learner.next()).isEmpty();

    learner.chosen(vote(1, LOW, "x"));
    assertThat(learner.next()).contains(vote(1, LOW, "x"));
    assertThat(learner.next()).contains(vote(2, LOW, "y"));
    assertThat(learner.applied()).isEqualTo(2);
  }

  /** §3: A no-op takes a slot too. The state machine counts the slots, so it must get each one. */
  @Test
  void aNoOpIsReturnedLikeAnyValue() {
    learner.accepted(vote(1, LOW, ""));
    learner.announced(new Message.Chosen(LOW, 1, 1));
    learner.chosen(vote(2, LOW, ""));

    assertThat(learner.next()).contains(vote(1, LOW, ""));
    assertThat(learner.next()).contains(vote(2, LOW, ""));
  }

  /** A node runs for years, so it must not keep the announcement of every past leader. */
  @Test
  void anAnnouncementIsRemovedWhenItsSlotsAreApplied() {
    learner.accepted(vote(1, LOW, "x"));
    learner.announced(new Message.Chosen(LOW, 1, 1));
    learner.next();

    assertThat(learner).extracting("announcements").isEqualTo(Map.of());
  }

  /** §2.1 and §3: Messages can be duplicated, but a command is executed once. */
  @Test
  void anAppliedSlotIsNotLearnedAgain() {
    learner.chosen(vote(1, LOW, "x"));
    assertThat(learner.next()).contains(vote(1, LOW, "x"));

    learner.accepted(vote(1, LOW, "x"));
    learner.chosen(vote(1, LOW, "x"));
    assertThat(learner.next()).isEmpty();
    assertThat(heard).isEmpty();
  }
}
