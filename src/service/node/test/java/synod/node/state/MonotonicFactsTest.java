package synod.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.node.TestFacts;
import synod.node.TestViews;
import synod.node.role.RoleActorTest;
import synod.paxos.Ballot;

/** Tests the facts that must not decrease when their owner restarts and has forgotten them. */
class MonotonicFactsTest {
  private static final Ballot LOW = new Ballot(1, "n1", 1);
  private static final Ballot HIGH = new Ballot(2, "n2", 1);

  @Test
  void aRestartedProposerKeepsTheLeaderAndTheNumberOfElections() {
    ProposerStatus led = ProposerStatus.INITIAL.next(LOW, true).next(LOW, true);

    assertThat(led.next(Ballot.NONE, false)).isEqualTo(new ProposerStatus(LOW, false, 1));
  }

  @Test
  void aRestartedLearnerKeepsTheLeaderAndTheRevisionButNotItsSlots() {
    LearnerStatus before = new LearnerStatus(HIGH, true, 9, 9, 7);

    assertThat(new LearnerStatus(Ballot.NONE, false, 4, 4, 3).notBelow(before))
        .isEqualTo(new LearnerStatus(HIGH, false, 4, 4, 7));
  }

  @Test
  void theSummaryShowsTheHigherOfTheLeadersThatTheRolesKnow() {
    TestFacts facts = new TestFacts(RoleActorTest.config());
    facts.update(view -> TestViews.serving(view, HIGH));

    facts.learner.status().publish(new LearnerStatus(LOW, true, 0, 0, 0));
    assertThat(facts.monitor.summary().leader()).isEqualTo(HIGH);

    Ballot highest = new Ballot(3, "n3", 1);
    facts.learner.status().publish(new LearnerStatus(highest, true, 0, 0, 0));
    assertThat(facts.monitor.summary().leader()).isEqualTo(highest);
  }
}
