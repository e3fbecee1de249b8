package synod.paxos.acceptor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.paxos.acceptor.AutoJoin.Decision;
import synod.paxos.acceptor.AutoJoin.Report;

class AutoJoinTest {
  private static final long PROBATION = AutoJoin.PROBATION.toNanos();

  /** The acceptors a, b and c, the future acceptor d, and the learner e. */
  private static final Configuration MEMBERS =
      new Configuration(
          3,
          50,
          Quorums.majority(List.of("a", "b", "c")),
          new TreeMap<>(Map.of("a", "a1", "b", "b1", "c", "c1")),
          new TreeSet<>(List.of("a", "b", "c", "d")),
          new TreeSet<>(List.of("a", "b", "c", "d", "e")));

  private final Map<String, Report> reports =
      new HashMap<>(
          Map.of("a", new Report("a1", 100, true, true), "b", new Report("b1", 100, true, true)));
  private AutoJoin core = new AutoJoin(true);
  private Set<String> listed = Set.of("a", "b", "c", "f");
  private long now;

  private Decision apply(String node, String disk, long applied, long chosen) {
    reports.put(node, new Report(disk, applied, true, false));
    return decide(node, disk, chosen);
  }

  private Decision decide(String node, String disk, long chosen) {
    AutoJoin.Application application = new AutoJoin.Application(node, disk, listed);
    return core.decide(application, MEMBERS, Set.of("gone"), reports, chosen, now);
  }

  @Test
  void aNewDiskReplacesTheLostOneOnceItHasCaughtUp() {
    assertThat(apply("c", "c2", 0, 100)).isEqualTo(Decision.WAIT);
    assertThat(apply("c", "c2", 99, 200)).isEqualTo(Decision.WAIT);
    assertThat(apply("c", "c2", 200, 5_000)).isEqualTo(Decision.REPLACE_DISK);
  }

  @Test
  void theProgressOfOneDiskDoesNotCountForTheNext() {
    apply("c", "c2", 100, 100);

    assertThat(apply("c", "c3", 100, 9_000)).isEqualTo(Decision.WAIT);
  }

  @Test
  void aDiskIsNotReplacedWhileItAnswers() {
    reports.put("c", new Report("c1", 100, true, true));

    assertThat(decide("c", "c2", 100)).isEqualTo(Decision.OTHER_PROCESS);
    assertThat(decide("c", "c2", 100)).isEqualTo(Decision.OTHER_PROCESS);
  }

  @Test
  void aDiskThatIsRegisteredAlreadyNeedsNoChange() {
    assertThat(apply("c", "c1", 100, 100)).isEqualTo(Decision.WAIT);
    assertThat(apply("c", "c1", 100, 100)).isEqualTo(Decision.WAIT);
  }

  @Test
  void nothingIsRepairedWithoutAQuorumOfIntactDisks() {
    // This disk still takes itself for a voter, because its node has not learned of its successor.
    reports.put("b", new Report("b0", 100, true, true));

    assertThat(apply("c", "c2", 100, 100)).isEqualTo(Decision.NO_QUORUM);
    assertThat(apply("f", "f1", 0, 100)).isEqualTo(Decision.NO_QUORUM);
  }

  @Test
  void aNewNodeIsAddedOnlyIfItAnswersAndListsAllAcceptors() {
    assertThat(decide("f", "f1", 100)).isEqualTo(Decision.WAIT);
    assertThat(apply("f", "f1", 0, 100)).isEqualTo(Decision.ADD);

    listed = Set.of("a", "b", "f");
    assertThat(apply("f", "f1", 0, 100)).isEqualTo(Decision.OTHER_MEMBERS);
  }

  @Test
  void aRemovedNodeIsNotAddedAgain() {
    assertThat(apply("gone", "g2", 100, 100)).isEqualTo(Decision.REMOVED);
  }

  @Test
  void aNewMemberIsPromotedAfterItHasKeptUpForAWhile() {
    apply("d", "d1", 100, 100);
    apply("d", "d1", 100, 200);
    now += PROBATION;
    assertThat(apply("d", "d1", 150, 300)).isEqualTo(Decision.WAIT);
    assertThat(apply("d", "d1", 300, 400)).isEqualTo(Decision.WAIT);
    now += PROBATION;
    assertThat(apply("d", "d1", 400, 500)).isEqualTo(Decision.PROMOTE);
  }

  @Test
  void aLearnerStaysALearner() {
    for (int round = 0; round < 4; round++, now += PROBATION) {
      assertThat(apply("e", "e1", 100, 100)).isEqualTo(Decision.WAIT);
    }
  }

  @Test
  void withoutPermissionOnlyAMemberThatAnOperatorAddedIsPromoted() {
    core = new AutoJoin(false);

    assertThat(apply("c", "c2", 100, 100)).isEqualTo(Decision.NOT_ALLOWED);
    assertThat(apply("f", "f1", 100, 100)).isEqualTo(Decision.NOT_ALLOWED);
    apply("d", "d1", 100, 100);
    apply("d", "d1", 100, 100);
    now += PROBATION;
    assertThat(apply("d", "d1", 100, 100)).isEqualTo(Decision.PROMOTE);
  }
}
