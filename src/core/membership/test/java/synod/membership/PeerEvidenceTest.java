package synod.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.paxos.Ballot;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/** Tests what the restarted n1 records about the reports of its peers. */
class PeerEvidenceTest {
  private static final long PROCESS = 11;
  private static final long AUTHOR = 7;
  private static final Member N1 = MemberRulesTest.voter("n1");
  private static final Member N2 = MemberRulesTest.voter("n2");
  private static final Member N3 = MemberRulesTest.voter("n3");
  private static final Members MEMBERS =
      Members.initialMembers(
          "cluster",
          "",
          List.of(N1, N2, N3),
          Quorums.majority(List.of("n1", "n2", "n3")),
          Map.of(
              "n1", "n1",
              "n2", "n2",
              "n3", "n3"));

  private final LocalState local =
      new LocalState(
          Epoch.FIRST,
          progress(AUTHOR, 10),
          0,
          10,
          Optional.empty(),
          Optional.empty(),
          new byte[0]);
  private Membership core =
      start(NodeRecord.empty("n1").in(NodeRecord.Stage.FORMED, MEMBERS, "n1"));
  private long now;

  private static Membership start(NodeRecord nodeRecord) {
    return new Membership(settings(), nodeRecord, PROCESS, 0, () -> "new", () -> "next");
  }

  /** n1 announced epoch 1, and lost its disk before any other learner had reached that epoch. */
  @Test
  void anEmptyNodeMayLeadEpochZeroIfItsPeersHaveOnlyHeardOfTheNextEpoch() {
    Members heard =
        new Members(
            "cluster",
            "",
            1,
            12,
            0,
            MEMBERS.nodes(),
            List.of(),
            MEMBERS.quorums(),
            MEMBERS.voterDisks(),
            MEMBERS.addedAs());
    core = start(NodeRecord.empty("empty"));

    for (; now <= 2 * settings().suspectTimeout(); now += settings().reportInterval()) {
      receive(heard, N2, MemberState.Kind.VOTING, progress(AUTHOR, 10));
      receive(heard, N3, MemberState.Kind.VOTING, progress(AUTHOR, 10));
    }

    assertThat(core.view().members()).isEqualTo(heard);
    assertThat(core.view().configuration(Epoch.FIRST).proposers()).contains("n1");
    assertThat(core.view().state().mayVote()).isFalse();
  }

  @Test
  void aDiskThatAMemberHasSeenFurtherAheadGetsANewId() {
    receive(N2, MemberState.Kind.VOTING, progress(AUTHOR, 20), new DiskPosition("n1", 0, 10));
    assertThat(core.view().durable().disk()).as("an applied slot needs no vote").isEqualTo("n1");

    receive(N2, MemberState.Kind.VOTING, progress(AUTHOR, 20), new DiskPosition("n1", 0, 11));
    assertThat(core.view().durable().disk()).isEqualTo("next");
  }

  @Test
  void positionsFromAFencedOrForkedOrUncomparedNodeDoNotCount() {
    DiskPosition ahead = new DiskPosition("n1", 0, 20);
    receive(N2, MemberState.Kind.VOTING, RoleProgress.NONE, ahead);
    receive(N2, MemberState.Kind.FENCED, progress(AUTHOR, 20), ahead);
    receive(N3, MemberState.Kind.VOTING, progress(AUTHOR + 1, 20), ahead);

    assertThat(core.view().durable().disk()).isEqualTo("n1");
  }

  /** The clock of a suspended machine may stop, so n3 reports its old leader for a silence. */
  @Test
  void onlyALeaderThatIsReportedWithoutABreakProvesThatAnotherClusterServes() {
    long silence = settings().suspectTimeout();
    hearOtherCluster(silence, true);
    hearOtherCluster(2 * silence, false);
    hearOtherCluster(silence, true);
    assertThat(core.view().durable().claim()).isNull();

    hearOtherCluster(2 * silence, true);
    assertThat(core.view().state().kind()).isEqualTo(MemberState.Kind.FENCED);
  }

  /**
   * Lets time pass, while n2 confirms n1, and n3 reports a leader of a cluster that claims both.
   */
  private void hearOtherCluster(long nanos, boolean isN3Awake) {
    Members other =
        Members.initialMembers(
            "other", "", MEMBERS.nodes(), MEMBERS.quorums(), MEMBERS.voterDisks());
    RoleProgress withLeader =
        new RoleProgress(0, 0, 0, 0, Ballot.NONE, false, true, true, true, LeaderHistory.EMPTY);
    for (long end = now + nanos; now < end; now += settings().reportInterval()) {
      receive(N2, MemberState.Kind.VOTING, progress(AUTHOR, 10));
      if (isN3Awake) {
        receive(other, N3, MemberState.Kind.VOTING, withLeader);
      }
    }
  }

  private void receive(
      Member node, MemberState.Kind state, RoleProgress progress, DiskPosition... seen) {
    receive(MEMBERS, node, state, progress, seen);
  }

  private void receive(
      Members cluster,
      Member node,
      MemberState.Kind state,
      RoleProgress progress,
      DiskPosition... seen) {
    PeerReport report =
        new PeerReport(
            node,
            MEMBERS.nodes().indexOf(node),
            NodeRecord.Stage.FORMED,
            node.name(),
            cluster,
            "",
            "",
            state,
            progress,
            true,
            List.of(),
            0,
            List.of(new PeerReport.Echo(PROCESS, 0, true, null)),
            new byte[0],
            new PeerObservations(0, List.of(seen), List.of()),
            cluster.epoch() > 0 ? MEMBERS : null,
            DiskDoubt.NONE,
            FounderList.NONE);
    List<MembershipEffect> effects = core.received(node.address(), report, () -> local, now);
    while (effects.stream().anyMatch(MembershipEffect.Save.class::isInstance)) {
      effects = core.saved(local, now);
    }
    // The node leaves the state "checking" one step after the last comparison.
    core.tick(local, now);
  }

  /** The progress of a node whose whole log has one author. */
  private static RoleProgress progress(long author, long applied) {
    ByteWriter to = new ByteWriter().varint(applied).varint(applied).varint(1);
    to.list(List.of(author), (run, each) -> run.varint(each).varint(1).varint(0));
    LeaderHistory leaderHistory = LeaderHistory.read(new ByteReader(to.toBytes()));
    return new RoleProgress(
        0, applied, applied, applied, Ballot.NONE, false, false, true, true, leaderHistory);
  }

  private static MembershipSettings settings() {
    Duration second = Duration.ofSeconds(1);
    PaxosSettings paxos =
        new PaxosSettings(
            second.dividedBy(10), second.dividedBy(2), second, second, 1, 1 << 10, 1 << 10);
    return new MembershipSettings(
        N1, MEMBERS.nodes(), MEMBERS.quorums(), true, List.of(), true, false, paxos);
  }
}
