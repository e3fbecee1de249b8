package synod.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.health.Reports.GOOD;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.health.ClusterHealth.Verdict;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.message.NodeCondition;
import synod.node.message.NodeCondition.Backup;
import synod.node.message.NodeCondition.Service;
import synod.node.message.NodeCondition.Software;
import synod.node.message.NodeCondition.Space;

class ClusterHealthTest {
  private static final Members FIVE =
      Members.of(ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1"));
  private static final long SLOT = 5000;
  private static final long HOUR = 3600;

  private final SortedMap<String, Report> reports = new TreeMap<>();

  @BeforeEach
  void allVoteAndTheFirstLeads() {
    FIVE.nodes().forEach(node -> report(node.name(), GOOD));
    report("n1", with(new Service(true, true, true, "", "")));
  }

  @Test
  void eachSilentMemberCostsOneToleratedFailureUntilTheQuorumIsLost() {
    assertThat(health().summary())
        .isEqualTo(
            "The cluster is healthy: 5 of 5 acceptors vote, and n1 leads. It can tolerate 2 more"
                + " failures.");

    reports.remove("n5");
    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(health().failuresTolerated()).isOne();
    assertThat(stoppable()).hasSize(5);

    reports.remove("n4");
    assertThat(health().failuresTolerated()).isZero();
    assertThat(stoppable()).containsExactly("n4", "n5");

    reports.remove("n3");
    assertThat(health().verdict()).isEqualTo(Verdict.UNAVAILABLE);
    assertThat(findings()).containsExactly("quorum null", "silent n3", "silent n4", "silent n5");
    assertThat(stoppable()).isEmpty();
  }

  @Test
  void aQuorumWithoutALeaderIsUnavailable() {
    report("n1", with(new Service(true, false, true, "", "no leader is known")));

    assertThat(health().verdict()).isEqualTo(Verdict.UNAVAILABLE);
    assertThat(findings()).containsExactly("leader null");
  }

  @Test
  void aVoterThatLagsOrIsStoppingDoesNotCoverForAnotherMember() {
    reports.put("n4", new Report("d", 0, SLOT - 1001, true, true, 0, GOOD));
    report("n5", with(new Service(true, false, true, "", "the node is stopping")));

    assertThat(findings()).containsExactly("lag n4", "not_ready n5");
    assertThat(stoppable()).containsExactly("n4", "n5");
  }

  @Test
  void anAcceptorThatIsDownOrHasFailedDoesNotVote() {
    report("n4", with(new Service(true, false, false, "", "the acceptor is down")));
    NodeCondition failed = with(new Service(true, false, true, "the learner failed: EIO", "x"));
    reports.put("n5", new Report("d", 0, SLOT, false, true, 0, failed));

    assertThat(health().voting()).isEqualTo(3);
    assertThat(findings()).containsExactly("not_ready n4", "failed n5");
  }

  @Test
  void onlyALostMajorityOfDisksNeedsARecovery() {
    reports.put("n5", Reports.of("new", 0, 0, true, false, 0));
    assertThat(findings()).containsExactly("data_lost n5");
    assertThat(health().findings().get(0).action()).contains("repairs itself");

    reports.put("n4", reports.get("n5"));
    NodeCondition starting = with(new Service(false, false, false, "", "this node is starting"));
    reports.put("n3", new Report("d", 0, 0, true, false, 0, starting));
    assertThat(health().findings().get(0).action())
        .doesNotContain("Recover from the loss of a majority");

    reports.put("n3", reports.get("n5"));
    assertThat(health().findings().get(0).action()).contains("Recover from the loss of a majority");
  }

  @Test
  void warningsDegradeTheClusterButAllowARestart() {
    report(
        "n2",
        new NodeCondition(
            GOOD.service(),
            new Space(true, 0, 90, 100),
            new Software("1.1.0", 1),
            List.of("n3"),
            29 * 24 * HOUR,
            new Backup(HOUR, 3 * HOUR, "")));
    report("n3", with(new Backup(HOUR, null, "No space left on device")));

    assertThat(findings())
        .containsExactly(
            "disk n2",
            "quota n2",
            "replica n2",
            "certificate n2",
            "backup n2",
            "backup n3",
            "version null");
    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(stoppable()).hasSize(5);
  }

  @Test
  void valuesJustWithinTheLimitsAreHealthy() {
    NodeCondition nearly =
        new NodeCondition(
            GOOD.service(),
            new Space(false, 1, 89, 100),
            GOOD.software(),
            List.of(),
            30 * 24 * HOUR,
            new Backup(HOUR, 2 * HOUR, ""));
    reports.put("n2", new Report("d", 0, SLOT - 1000, true, true, 0, nearly));

    assertThat(health().verdict()).isEqualTo(Verdict.HEALTHY);
  }

  private static NodeCondition with(Service service) {
    return new NodeCondition(service, GOOD.space(), GOOD.software(), List.of(), null, null);
  }

  private static NodeCondition with(Backup backup) {
    return new NodeCondition(
        GOOD.service(), GOOD.space(), GOOD.software(), List.of(), null, backup);
  }

  private void report(String name, NodeCondition condition) {
    reports.put(name, new Report("d", 0, SLOT, true, true, 0, condition));
  }

  private ClusterHealth health() {
    return ClusterHealth.of(new Seen(FIVE, reports));
  }

  private List<String> findings() {
    return health().findings().stream().map(each -> each.check() + " " + each.member()).toList();
  }

  private List<String> stoppable() {
    return health().members().stream()
        .filter(member -> member.cannotStop() == null)
        .map(ClusterHealth.Member::name)
        .toList();
  }
}
