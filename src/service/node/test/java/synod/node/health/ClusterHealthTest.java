package synod.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.membership.Address;
import synod.membership.DiskDoubt;
import synod.membership.FounderList;
import synod.membership.Member;
import synod.membership.MemberState.Kind;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.membership.RoleProgress;
import synod.model.HealthReport.Verdict;
import synod.node.TestMembers;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.HeapBudget;
import synod.node.state.NodeHealth;
import synod.node.state.NodeHealth.Backup;
import synod.node.state.NodeHealth.Software;
import synod.node.state.NodeHealth.Space;
import synod.node.state.NotReadyReason;
import synod.node.state.RoleStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;

class ClusterHealthTest {
  private static final Members FIVE =
      TestMembers.founding(ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1"), "cluster");
  private static final long SLOT = 5000;
  private static final long HOUR = 3600;

  /** What a member reports. The initial values are those of a healthy voter. */
  private static final class Reporter {
    Kind state = Kind.VOTING;
    Members cluster = FIVE;
    String disk = TestMembers.DISK;
    long applied = SLOT;
    boolean leads;
    boolean accepts = true;
    String failure = "";
    NotReadyReason notReadyReason = NotReadyReason.NONE;
    Space space = new Space(false, false, 1L << 40, 0, 0);
    NodeHealth.Memory memory = new NodeHealth.Memory(0, 0, 0);
    String release = "1.0.0";
    int level = 1;
    int clusterLevel = 1;
    List<String> differing = List.of();
    Long certificateSeconds;
    Backup backup;
    NodeHealth.Akka akka;
    List<NodeHealth.Refusing> refusing = List.of();
    List<NodeHealth.Failing> failing = List.of();
    FounderList founders = FounderList.NONE;

    PeerReport report(Member self) {
      NodeHealth health =
          new NodeHealth(
              failure,
              notReadyReason,
              space,
              memory,
              new Software(release, level, clusterLevel),
              differing,
              null,
              certificateSeconds,
              backup,
              akka,
              refusing,
              List.of(),
              failing);
      RoleProgress progress =
          new RoleProgress(
              0, applied, applied, applied, Ballot.NONE, leads, true, accepts, true, null);
      return new PeerReport(
          self,
          1,
          NodeRecord.Stage.FORMED,
          disk,
          cluster,
          "",
          "",
          state,
          progress,
          true,
          List.of(),
          0,
          List.of(),
          health.encode(),
          PeerObservations.NONE,
          null,
          DiskDoubt.NONE,
          founders);
    }
  }

  private final Map<String, Reporter> answering = new TreeMap<>();
  private final Map<Address, String> refusals = new HashMap<>();
  private Members members = FIVE;

  @BeforeEach
  void allVoteAndTheFirstLeads() {
    FIVE.nodes().forEach(node -> answering.put(node.name(), new Reporter()));
    node("n1").leads = true;
  }

  @Test
  void votersWithFullDisksCountAsVotersButNotForWrites() {
    for (String name : List.of("n3", "n4", "n5")) {
      node(name).accepts = false;
      node(name).space = new Space(true, false, 0, 0, 0);
    }

    assertThat(health().summary())
        .isEqualTo("The cluster is unavailable: 5 of 5 acceptors vote (3 with a full disk).");
    assertThat(health().findings().getFirst().problem())
        .contains("Writes are refused", "there are 2", "Reads continue");

    answering.put("n3", new Reporter());
    assertThat(health().failuresTolerated()).isZero();
    assertThat(health().members().get(1).cannotStop()).contains("would fall to 2");
  }

  @Test
  void aMemberThatListsOnlyItselfGetsANoticeWithTheCureForItsLauncher() {
    node("n1").founders = new FounderList(List.of("n1"), true);
    assertThat(health().summary()).startsWith("The cluster is healthy").doesNotContain("upgrade");
    assertThat(health().notices())
        .singleElement()
        .asString()
        .contains("n1 lists no other voter", "--initial-cluster on n1");

    node("n1").founders = new FounderList(List.of("n1"), false);
    assertThat(health().notices()).singleElement().asString().contains("synod.cluster.nodes on n1");

    node("n1").founders = new FounderList(List.of("n1", "n2"), false);
    assertThat(health().notices()).as("n2 would not agree to that list").isEmpty();
  }

  @Test
  void theToleratedFailuresLeaveAProposer() {
    Set<Role> withoutProposer = Set.of(Role.ACCEPTOR, Role.LEARNER, Role.GATEWAY);
    List<Member> nodes =
        FIVE.nodes().stream()
            .map(node -> node.name().matches("n[12]") ? node : node.withRoles(withoutProposer))
            .toList();
    members = Members.initialMembers("cluster", "", nodes, FIVE.quorums(), FIVE.voterDisks());
    assertThat(health().summary())
        .endsWith("It can tolerate 1 more failure, because only 2 of the members can lead.");

    answering.remove("n2");
    assertThat(health().failuresTolerated()).isZero();
    assertThat(stoppable()).doesNotContain("n1");
  }

  @Test
  void eachSilentMemberCostsOneToleratedFailureUntilTheQuorumIsLost() {
    assertThat(health().summary())
        .isEqualTo(
            "The cluster is healthy: 5 of 5 acceptors vote, and n1 leads. It can tolerate 2 more failures.");

    answering.remove("n5");
    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(health().failuresTolerated()).isOne();
    assertThat(stoppable()).hasSize(5);

    answering.remove("n4");
    assertThat(health().failuresTolerated()).isZero();
    assertThat(stoppable()).containsExactly("n4", "n5");

    answering.remove("n3");
    assertThat(health().verdict()).isEqualTo(Verdict.UNAVAILABLE);
    assertThat(findings()).containsExactly("quorum null", "silent n3", "silent n4", "silent n5");
    assertThat(health().findings().get(0).action())
        .endsWith("If they are lost permanently, see docs/operate/recovery.md.");
    assertThat(stoppable()).isEmpty();
  }

  @Test
  void finalizingIsDueOnceEveryMemberSupportsALaterLevelAndLeavesTheClusterHealthy() {
    assertThat(health().notices()).isEmpty();
    answering.values().forEach(node -> node.level = 2);

    assertThat(health().notices())
        .extracting(ClusterHealth.Finding::check)
        .containsExactly("finalize");
    assertThat(health().summary()).endsWith("The upgrade is not finalized yet.");
    assertThat(health().verdict()).isEqualTo(Verdict.HEALTHY);
    assertThat(stoppable()).hasSize(5);

    node("n1").clusterLevel = 2;
    assertThat(health().notices()).isEmpty();
  }

  @Test
  void everyMemberThatPreventsFinalizingIsNamed() {
    node("n1").level = 2;
    node("n2").level = 2;
    node("n4").state = Kind.FENCED;
    answering.remove("n5");

    assertThat(FeatureSupport.of(members, reports()).obstacles())
        .containsExactly(
            "the voter n3 supports feature level 1, but not 2",
            "the voter n4 does not take part in the cluster",
            "the voter n5 does not answer");
    assertThat(health().notices()).isEmpty();
  }

  @Test
  void aMemberThatRefusesConnectionsIsReportedWithItsReason() {
    answering.remove("n5");
    refusals.put(FIVE.node("n5").orElseThrow().address(), "too old");

    assertThat(findings()).containsExactly("refused n5");
    assertThat(health().findings().get(0).problem()).isEqualTo("n5 refuses connections: too old.");
  }

  @Test
  void maintenanceThatKeepsFailingIsAFinding() {
    node("n2").failing = List.of(new NodeHealth.Failing("trim its log", "no access", "Fix it."));

    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(health().findings())
        .containsExactly(
            new ClusterHealth.Finding(
                "maintenance", "n2", "n2 keeps failing to trim its log: no access.", "Fix it."));
  }

  @Test
  void lastingRefusalsOfClientsAreAFinding() {
    node("n2").refusing = List.of(new NodeHealth.Refusing("open", "Buy memory."));

    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(findings()).containsExactly("limit n2");
    assertThat(health().findings().get(0).problem())
        .isEqualTo("n2 refuses clients at its limit \"open\".");
  }

  @Test
  void aQuorumWithoutALeaderIsUnavailable() {
    node("n1").leads = false;
    node("n1").notReadyReason = NotReadyReason.outage("no leader is known");

    assertThat(health().verdict()).isEqualTo(Verdict.UNAVAILABLE);
    assertThat(findings()).containsExactly("leader null");
  }

  @Test
  void aVoterThatLagsOrIsStoppingDoesNotCoverForAnotherMember() {
    node("n4").applied = SLOT - 1001;
    node("n5").notReadyReason = NotReadyReason.of("the node is stopping");

    assertThat(findings()).containsExactly("lag n4", "not_ready n5");
    assertThat(stoppable()).containsExactly("n4", "n5");
  }

  @Test
  void anAcceptorThatIsDownOrHasFailedDoesNotVote() {
    node("n4").accepts = false;
    node("n4").notReadyReason = NotReadyReason.of("the acceptor is down");
    node("n5").failure = "the learner failed: EIO";

    assertThat(health().voting()).isEqualTo(3);
    assertThat(findings()).containsExactly("not_ready n4", "failed n5");
  }

  @Test
  void anAcceptorThatHangsDoesNotCountAsAVoter() {
    node("n2").notReadyReason = NodeHealthCollector.hung(Role.ACCEPTOR);
    node("n3").notReadyReason = NodeHealthCollector.hung(Role.LEARNER);

    assertThat(findings()).containsExactly("not_ready n2", "not_ready n3");
    assertThat(health().voting()).isEqualTo(4);
    assertThat(health().failuresTolerated()).isOne();
  }

  @Test
  void theWordsOfAReportDecideNothing() {
    NotReadyReason.RoleNotUp stopped = new NotReadyReason.RoleNotUp("proposer", "down", true);
    node("n1").leads = false;
    node("n1").notReadyReason = NotReadyReason.outage("in other words");
    node("n2").notReadyReason = new NotReadyReason("in other words", false, stopped);
    node("n3").notReadyReason =
        NotReadyReason.of("the proposer is down: chaos has stopped it, and it restarts by itself");

    assertThat(findings()).hasSize(3).endsWith("not_ready n2", "not_ready n3");
    assertThat(health().findings().get(1).action()).contains("chaos off");
    assertThat(health().findings().get(2).action()).doesNotContain("chaos off");
    assertThat(health().members())
        .map(ClusterHealth.MemberHealth::roleNotUp)
        .containsExactly(null, stopped, null, null, null);
  }

  @Test
  void anOutageNamesTheRolesThatAreDown() {
    answering
        .values()
        .forEach(node -> node.notReadyReason = NotReadyReason.outage("no leader is known"));
    node("n1").leads = false;
    node("n2").notReadyReason =
        NotReadyReasons.describe(Role.PROPOSER, RoleStatus.INITIAL.stopped(1));
    List.of("n3", "n4", "n5").forEach(name -> node(name).accepts = false);

    assertThat(findings())
        .containsExactly(
            "quorum null", "not_ready n2", "not_ready n3", "not_ready n4", "not_ready n5");
    assertThat(health().findings().get(0).action())
        .startsWith("The nodes are running, but too few of their acceptors vote");
    assertThat(health().findings().get(1).action()).contains("chaos off");
    assertThat(health().findings().get(2).problem()).contains("its acceptor is not running");
  }

  @Test
  void aNodeWithoutAClusterDoesNotCallTheOthersSilent() {
    members = Members.initialMembers("", "", FIVE.nodes(), FIVE.quorums(), FIVE.voterDisks());
    answering.keySet().retainAll(List.of("n1"));
    node("n1").state = Kind.FORMING;
    node("n1").notReadyReason = NotReadyReason.of("waiting for n4, n5");

    assertThat(findings()).containsExactly("forming n1");
    assertThat(health().findings().get(0).action()).contains("waiting for n4, n5");
    assertThat(health().members().get(1).state()).isEqualTo("unknown");
  }

  @Test
  void aRollbackIsAdvisedOnlyBeforeFinalization() {
    node("n1").level = 2;
    assertThat(health().findings().get(0).action()).contains("or roll it back");

    node("n1").clusterLevel = 2;
    assertThat(health().findings().get(0).action()).contains("do not roll it back");
  }

  @Test
  void aFullKeyIndexIsAFinding() {
    long heap = 1L << 30;
    node("n2").memory = new NodeHealth.Memory(heap, HeapBudget.indexLimit(heap) - 1, 0);
    node("n3").memory = new NodeHealth.Memory(heap, HeapBudget.indexLimit(heap), 0);

    assertThat(findings()).containsExactly("index n3");
  }

  @Test
  void onlyALostMajorityOfDisksNeedsARecovery() {
    node("n5").disk = "new";
    node("n5").state = Kind.CATCHING_UP;
    assertThat(findings()).containsExactly("data_lost n5");
    assertThat(health().findings().get(0).action()).contains("repairs itself");

    answering.put("n4", node("n5"));
    node("n3").state = Kind.CHECKING;
    assertThat(health().verdict()).isEqualTo(Verdict.UNAVAILABLE);
    assertThat(health().findings().get(0).action())
        .doesNotContain("Recover from the loss of a majority");

    answering.put("n3", node("n5"));
    assertThat(health().findings().get(0).action()).contains("Recover from the loss of a majority");
  }

  @Test
  void aNewAcceptorThatIsBehindHasNotLostItsDisk() {
    node("n5").state = Kind.CATCHING_UP;
    node("n5").notReadyReason = NotReadyReason.of("this member has no vote yet");

    assertThat(health().voting()).isEqualTo(4);
    assertThat(findings()).containsExactly("not_ready n5");
  }

  @ParameterizedTest
  @EnumSource(names = {"FENCED", "DIVERGED"})
  void anIsolatedMemberNeitherVotesNorLeadsNorMakesTheOthersLag(Kind state) {
    node("n1").state = state;
    node("n1").failure = "the reason";
    node("n1").applied = 10 * SLOT;
    node("n2").leads = true;

    assertThat(health().leader()).isEqualTo("n2");
    assertThat(health().voting()).isEqualTo(4);
    assertThat(findings()).containsExactly(state.label() + " n1");
    assertThat(health().findings().get(0).action()).contains("the reason");
  }

  @Test
  void warningsDegradeTheClusterButAllowARestart() {
    node("n2").space = new Space(true, false, 0, 90, 100);
    node("n2").release = "1.1.0";
    node("n2").differing = List.of("n3");
    node("n2").certificateSeconds = 29 * 24 * HOUR;
    node("n2").backup = new Backup(HOUR, 3 * HOUR, "");
    node("n3").backup = new Backup(HOUR, null, "No space left on device");
    node("n3").akka =
        new NodeHealth.Akka(1, true, false, "sends to n1 through the peer channel", null);
    node("n4").akka = new NodeHealth.Akka(1, true, true, "", null);

    assertThat(findings())
        .containsExactly(
            "disk n2",
            "quota n2",
            "replica n2",
            "certificate n2",
            "backup n2",
            "backup n3",
            "route n3",
            "version null");
    assertThat(health().verdict()).isEqualTo(Verdict.DEGRADED);
    assertThat(stoppable()).hasSize(5);
  }

  @Test
  void valuesJustWithinTheLimitsAreHealthy() {
    node("n2").space = new Space(false, false, 1, 89, 100);
    node("n2").certificateSeconds = 30 * 24 * HOUR;
    node("n2").backup = new Backup(HOUR, 2 * HOUR, "");
    node("n2").applied = SLOT - 1000;

    assertThat(health().verdict()).isEqualTo(Verdict.HEALTHY);
  }

  /** After a recovery from n1, the returning n2 sees the only copy of the data as foreign. */
  @Test
  void aReplacedClusterAdvisesNeitherItsOwnRecoveryNorGivingUpTheOtherClustersData() {
    List.of("n1", "n3", "n4").forEach(this::moveToAnotherCluster);

    assertThat(findings()).containsExactly("quorum null", "foreign n1", "foreign n3", "foreign n4");
    assertThat(health().findings())
        .allSatisfy(
            finding ->
                assertThat(finding.action())
                    .containsIgnoringCase("keep")
                    .contains("Nodes of two clusters")
                    .doesNotContain("aside", "delete", "loss of a majority"));
  }

  @Test
  void nothingThatAnotherClusterReportsIsShownAsTheStateOfThisOne() {
    moveToAnotherCluster("n5");
    node("n5").release = "2.0.0";
    node("n5").space = new Space(false, true, 1L << 40, 100, 100);

    assertThat(findings()).containsExactly("foreign n5");
    assertThat(health().findings().get(0).action()).contains("only copy").doesNotContain("aside");
    assertThat(health().members().get(4).state()).isEqualTo("foreign");
  }

  private void moveToAnotherCluster(String name) {
    node(name).disk = "restored";
    node(name).cluster =
        Members.initialMembers("other", "backup", FIVE.nodes(), FIVE.quorums(), FIVE.voterDisks());
  }

  private Reporter node(String name) {
    return answering.get(name);
  }

  private ClusterHealth health() {
    return ClusterHealth.of(members, reports(), refusals);
  }

  private Map<String, PeerReport> reports() {
    Map<String, PeerReport> reports = new TreeMap<>();
    answering.forEach(
        (name, node) -> reports.put(name, node.report(FIVE.node(name).orElseThrow())));
    return reports;
  }

  private List<String> findings() {
    return health().findings().stream().map(each -> each.check() + " " + each.member()).toList();
  }

  private List<String> stoppable() {
    return health().members().stream()
        .filter(member -> member.cannotStop() == null)
        .map(ClusterHealth.MemberHealth::name)
        .toList();
  }
}
