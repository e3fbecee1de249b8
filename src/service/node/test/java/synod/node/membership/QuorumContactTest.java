package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.membership.DiskDoubt;
import synod.membership.FounderList;
import synod.membership.MemberState.Kind;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.membership.RoleProgress;
import synod.node.TestMembers;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.paxos.Ballot;

class QuorumContactTest {
  private static final Members FIVE =
      TestMembers.founding(ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1"), "cluster");
  private static final long VALIDITY = QuorumContact.MIN_VALIDITY.toNanos();

  private final QuorumContact contact = new QuorumContact("n1", Duration.ofMillis(800));

  private static PeerReport report(int node, Kind state, String disk, boolean leads) {
    return new PeerReport(
        FIVE.nodes().get(node - 1),
        1,
        NodeRecord.Stage.FORMED,
        disk,
        FIVE,
        "",
        "",
        state,
        new RoleProgress(0, 0, 0, 0, Ballot.NONE, leads, true, true, true, null),
        true,
        List.of(),
        0,
        List.of(),
        new byte[0],
        PeerObservations.NONE,
        null,
        DiskDoubt.NONE,
        FounderList.NONE);
  }

  private static PeerReport voter(int node) {
    return report(node, Kind.VOTING, TestMembers.DISK, false);
  }

  private boolean hears(long now, PeerReport... reports) {
    return contact.hears(FIVE, List.of(reports), now);
  }

  @Test
  void aQuorumCountsUntilItsOldestReportExpires() {
    assertThat(hears(0, voter(1), voter(2))).isFalse();
    assertThat(hears(5, voter(1), voter(3))).isTrue();
    assertThat(hears(VALIDITY - 1, voter(1))).isTrue();
    assertThat(hears(VALIDITY, voter(1), voter(3))).isFalse();
  }

  @Test
  void aReportThatTheViewRepeatsIsNotNew() {
    PeerReport[] same = {voter(1), voter(2), voter(3)};
    assertThat(hears(0, same)).isTrue();
    assertThat(hears(VALIDITY, same)).isFalse();
    assertThat(hears(VALIDITY + 1, same)).isFalse();
    assertThat(hears(VALIDITY + 2, same[0], voter(2), voter(3))).isTrue();
  }

  @Test
  void aReportThatItsSenderRepeatsCountsWhileTheViewHasIt() {
    PeerReport[] same = {voter(1), voter(2), voter(3)};
    hears(0, same);
    contact.repeated(voter(2), VALIDITY - 1);
    contact.repeated(voter(3), VALIDITY - 1);
    assertThat(hears(VALIDITY, same)).isTrue();

    hears(VALIDITY, same[0], same[1]);
    contact.repeated(voter(2), 2 * VALIDITY - 2);
    contact.repeated(voter(3), 2 * VALIDITY - 2);
    assertThat(hears(2 * VALIDITY, same[0], same[1])).isFalse();
  }

  @Test
  void onlyCheckedDisksWithAVoteCount() {
    assertThat(
            hears(
                0,
                voter(1),
                voter(2),
                report(3, Kind.CHECKING, TestMembers.DISK, false),
                report(4, Kind.DIVERGED, TestMembers.DISK, false),
                report(5, Kind.CATCHING_UP, "another disk", false)))
        .isFalse();
  }

  @Test
  void aLeaderSpeaksForAQuorum() {
    assertThat(hears(0, voter(1), report(2, Kind.VOTING, TestMembers.DISK, true))).isTrue();
    assertThat(hears(1, voter(1), voter(2))).isFalse();
  }

  @Test
  void rareReportsCountForLonger() {
    QuorumContact slow = new QuorumContact("n1", Duration.ofSeconds(30));
    slow.hears(FIVE, List.of(voter(1), voter(2), voter(3)), 0);

    assertThat(slow.hears(FIVE, List.of(voter(1)), 2 * VALIDITY)).isTrue();
  }
}
