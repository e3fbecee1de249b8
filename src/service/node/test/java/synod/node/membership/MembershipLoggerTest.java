package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.membership.Member;
import synod.model.HealthReport.Verdict;
import synod.node.health.ClusterHealth;
import synod.node.health.ClusterHealth.MemberHealth;

class MembershipLoggerTest {
  @Test
  void aMemberThatIsNotCountedIsNotCalledVoting() {
    List<MemberHealth> members =
        List.of(
            voter("n1", "voting", true),
            voter("n2", "voting", false),
            voter("n3", "catching_up", false));
    ClusterHealth health =
        new ClusterHealth(Verdict.UNAVAILABLE, "", null, 3, 1, 2, 0, members, List.of(), List.of());

    assertThat(MembershipLogger.describe(health))
        .isEqualTo("1 of 3 acceptors vote, and 2 are needed; not voting: n2; catching up: n3");
  }

  private static MemberHealth voter(String name, String state, boolean votes) {
    return new MemberHealth(name, Member.Kind.VOTER, state, votes, false, null, null, null, null);
  }
}
