package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.node.state.NodeHealth;
import synod.node.state.NotReadyReason;
import synod.paxos.Quorums;

class AdmissionLimitTrackerTest {
  private static final Quorums QUORUMS = Quorums.majority(List.of("n1", "n2", "n3"));

  private final Map<String, NodeHealth> healthByNode = new TreeMap<>();

  @BeforeEach
  void allHaveRoom() {
    QUORUMS.acceptors().forEach(name -> report(name, false, false));
  }

  @Test
  void oneExceededQuotaRefusesPutsWhileItsNodeAnswers() {
    report("n2", false, true);
    assertThat(refusing()).containsExactly("n2");

    healthByNode.remove("n2");
    assertThat(refusing()).isEmpty();
  }

  @Test
  void fullDisksRefusePutsOnlyWhileNoQuorumHasRoom() {
    report("n1", true, false);
    assertThat(refusing()).isEmpty();
    report("n3", true, false);
    assertThat(refusing()).containsExactly("n1", "n3");
    report("n1", false, false);
    assertThat(refusing()).isEmpty();

    healthByNode.remove("n2");
    assertThat(refusing()).containsExactly("n3");
  }

  @Test
  void theRefusalNamesEachLimitAndItsRemedy() {
    assertThat(AdmissionLimitTracker.whyNoPuts(refusing(), healthByNode)).isEmpty();

    report("n1", true, false);
    report("n2", false, true);
    report("n3", true, false);

    assertThat(AdmissionLimitTracker.whyNoPuts(refusing(), healthByNode).orElseThrow())
        .containsSubsequence(
            "the disk quota of n2 is used up",
            "raise synod.storage.quota",
            "the disk of n1, n3 has less than four times synod.limits.low-space-bytes free",
            "add disk space");
  }

  @Test
  void theSmallestQuotaOfAReplicaLimitsStoredResultsUntilFullDisksRefusePuts() {
    assertThat(resultLimit()).isEqualTo(1 << 30);

    report("n1", new NodeHealth.Space(true, false, 0, 0, 9 << 20));
    report("n2", new NodeHealth.Space(false, false, 0, 0, 8 << 20));
    report("n3", new NodeHealth.Space(false, false, 0, 0, 7 << 20));
    assertThat(resultLimit()).isEqualTo(7 << 20);

    report("n3", true, false);
    assertThat(resultLimit()).isEqualTo(AdmissionLimitTracker.RESULTS_ON_FULL_DISKS);
  }

  @Test
  void quotasAboveTheDefaultLimitOfStoredResultsRaiseIt() {
    for (String name : List.of("n1", "n2", "n3")) {
      report(name, new NodeHealth.Space(false, false, 0, 0, 8L << 30));
    }
    assertThat(resultLimit()).isEqualTo(8L << 30);
  }

  private long resultLimit() {
    return AdmissionLimitTracker.resultLimit(refusing(), healthByNode);
  }

  private SortedSet<String> refusing() {
    return AdmissionLimitTracker.refusingPuts(QUORUMS, healthByNode);
  }

  private void report(String name, boolean nearlyFull, boolean overQuota) {
    report(name, new NodeHealth.Space(nearlyFull, overQuota, 0, 0, 0));
  }

  private void report(String name, NodeHealth.Space space) {
    healthByNode.put(
        name,
        new NodeHealth(
            "",
            NotReadyReason.NONE,
            space,
            new NodeHealth.Memory(0, 0, 0),
            new NodeHealth.Software("", 1, 1),
            List.of(),
            null,
            null,
            null,
            null,
            List.of(),
            List.of(),
            List.of()));
  }
}
