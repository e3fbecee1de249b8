package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;
import synod.node.TestFacts;
import synod.node.role.RoleActorTest;
import synod.node.state.AuthState;
import synod.node.state.NodeHealth.Users;

class ReportedUsersTest {
  private static final long LAG = AuthState.USERS_LAG_MAX.toNanos();

  private final TestFacts facts = new TestFacts(RoleActorTest.config());
  private final AuthState access = facts.monitor.access();
  private final ReportedUsers reports =
      new ReportedUsers(facts.membership.users(), access, facts.config);

  private void replicaHas(long revision, boolean areEnabled) {
    AccessControl.User root = new AccessControl.User("", 1, new TreeSet<>(List.of("root")));
    facts
        .learner
        .users()
        .publish(
            new AccessControl(
                revision,
                areEnabled,
                new byte[1],
                new TreeMap<>(Map.of("root", root)),
                new TreeMap<>()));
    facts.confirmByRead(true);
  }

  private void hear(long now, Users... reported) {
    reports.apply(List.of(reported), true, true, now);
  }

  @Test
  void aReportCountsAfterTheAllowedLagEvenIfItsSenderHasFallenSilent() {
    replicaHas(1, true);
    hear(0);
    hear(0, new Users(2, true));
    hear(LAG - 1);
    assertThat(access.isKnown()).isTrue();

    hear(LAG);
    assertThat(access.isKnown()).isFalse();
    hear(2 * LAG, new Users(1, true));
    assertThat(access.isKnown()).isFalse();

    replicaHas(2, true);
    assertThat(access.isKnown()).isTrue();
  }

  @Test
  void aReplicaThatFollowsContinuousChangesIsNeverOutdated() {
    hear(0);
    for (int revision = 1; revision < 20; revision++) {
      replicaHas(revision, true);
      hear(revision * LAG / 2, new Users(revision + 1, true));
      assertThat(access.isKnown()).isTrue();
    }
  }

  @Test
  void trustThatAReportHasEndedReturnsOnlyWithANewRead() {
    replicaHas(0, false);
    reports.apply(List.of(new Users(1, true)), false, true, 0);
    assertThat(access.hasBeenCurrent()).isFalse();

    hear(1, new Users(1, true));
    assertThat(access.hasBeenCurrent()).isFalse();

    facts.confirmByRead(true);
    assertThat(access.hasBeenCurrent()).isTrue();
  }

  @Test
  void aNodeThatCannotReadTrustsAReportThatUsersAreDisabled() {
    reports.apply(List.of(new Users(0, false)), false, true, 0);

    assertThat(access.isKnown()).isTrue();
  }

  @Test
  void onlyEnabledUsersNeedAQuorum() {
    replicaHas(0, false);
    reports.apply(List.of(), true, false, 0);
    assertThat(access.isKnown()).isTrue();

    replicaHas(1, true);
    assertThat(access.isOutdated()).isTrue();
    assertThat(access.isKnown()).isFalse();
    assertThat(access.isReportable()).isTrue();

    hear(1, new Users(1, true));
    assertThat(access.isKnown()).isTrue();
  }

  @Test
  void aNodeThatWasCutOffIsAllowedNoLag() {
    replicaHas(1, true);
    hear(0, new Users(2, true));

    assertThat(access.isOutdated()).isTrue();
  }

  @Test
  void furtherChangesDoNotPostponeTheDeadline() {
    replicaHas(0, false);
    hear(0, new Users(1, true));
    hear(LAG, new Users(2, true));

    assertThat(access.isKnown()).isFalse();
  }

  @Test
  void aMissedChangeMattersUnlessUsersAreDisabledBeforeAndAfterIt() {
    replicaHas(0, false);
    hear(0, new Users(7, false));
    hear(LAG);
    assertThat(access.isKnown()).isTrue();

    replicaHas(3, true);
    assertThat(access.isKnown()).isFalse();
  }
}
