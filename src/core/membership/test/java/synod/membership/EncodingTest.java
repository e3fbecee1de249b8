package synod.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.paxos.Ballot;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;
import synod.store.InMemoryReplica;
import synod.store.LeaderHistory;

/** Tests the encodings of what a node sends to its peers, stores and writes to the log. */
class EncodingTest {
  private static final Member N1 = MemberRulesTest.voter("n1");
  private static final Member N2 = MemberRulesTest.voter("n2");
  private static final Member JOINING = new Member("w", "::1", 65535, 0, Set.of(Role.ACCEPTOR));
  private static final Members FIRST =
      Members.initialMembers(
          "first", "", List.of(N1), Quorums.majority(List.of("n1")), Map.of("n1", "d"));
  private static final Members LATER =
      new Members(
          "cluster",
          "backup",
          4,
          17,
          3,
          List.of(N1, N2, JOINING),
          List.of(MemberRulesTest.voter("n9")),
          new Quorums(List.of("n1", "n2"), 2, 1),
          new TreeMap<>(Map.of("n1", "d1", "n2", "d2")),
          new TreeMap<>(Map.of("w", "placeholder")));
  private static final NodeRecord RECORD =
      new NodeRecord(
          NodeRecord.Stage.FORMED,
          "d1",
          "backup",
          List.of("old"),
          LATER,
          FIRST,
          new NodeRecord.Claim(FIRST, true),
          9L);
  private static final PeerReport REPORT =
      new PeerReport(
          N1,
          5,
          NodeRecord.Stage.FORMED,
          "d1",
          LATER,
          "backup",
          "founders",
          MemberState.Kind.CATCHING_UP,
          new RoleProgress(
              4, 18, 19, 20, new Ballot(4, 6, "n2", 7), true, false, true, false, leaderHistory()),
          true,
          List.of("n3@host:1"),
          8,
          List.of(new PeerReport.Echo(1, 2, true, 3L), new PeerReport.Echo(4, 5, false, null)),
          new byte[] {1, 2},
          new PeerObservations(21, List.of(new DiskPosition("d2", 4, 22)), List.of("w")),
          null,
          DiskDoubt.COPIED,
          new FounderList(List.of("n1"), true));

  private static LeaderHistory leaderHistory() {
    InMemoryReplica replica = new InMemoryReplica();
    replica.client().put("a", "1");
    return replica.machine.leaderHistory().recent();
  }

  @Test
  void aReportArrivesAsItWasSent() {
    PeerReport empty =
        new PeerReport(
            JOINING,
            1,
            NodeRecord.Stage.EMPTY,
            "d",
            null,
            "",
            "",
            MemberState.Kind.FORMING,
            RoleProgress.NONE,
            false,
            List.of(),
            0,
            List.of(),
            new byte[0],
            PeerObservations.NONE,
            FIRST,
            DiskDoubt.NONE,
            FounderList.NONE);
    for (PeerReport sent : List.of(REPORT, empty)) {
      assertThat(PeerReport.decode(sent.encode())).usingRecursiveComparison().isEqualTo(sent);
    }
  }

  @Test
  void release31ReadsTheIdUnderWhichAConfirmedCopyVotes() {
    byte[] ofRelease31 = reportOfRelease31();
    byte[] ofCopy = new ByteWriter().raw(ofRelease31).string("d1+d3").toBytes();

    assertThat(PeerReport.decode(ofRelease31).disk()).isEqualTo("d1");
    assertThat(PeerReport.decode(ofCopy).disk()).isEqualTo("d1+d3");
    assertThat(PeerReport.decode(ofCopy).encode()).isEqualTo(ofCopy);
    assertThatThrownBy(() -> PeerReport.decode(Arrays.copyOf(ofCopy, ofCopy.length - 1)))
        .isInstanceOf(CodecException.class);
  }

  /** The shortest valid report, which lacks the whole ID of the disk. */
  private static byte[] reportOfRelease31() {
    byte[] whole = REPORT.encode();
    return Arrays.copyOf(whole, whole.length - 1 - REPORT.disk().length());
  }

  @Test
  void aRecordIsReadAsItWasStored() {
    for (NodeRecord stored : List.of(RECORD, NodeRecord.empty("d"))) {
      assertThat(NodeRecord.decode(stored.encode())).isEqualTo(stored);
    }
  }

  @Test
  void theMembersOfAnEpochAreReadAsTheyWereProposed() {
    assertThat(Members.of(LATER.toEpoch())).isEqualTo(LATER);
  }

  @Test
  void onlyAReportMayHaveSurplusBytes() {
    assertThat(PeerReport.decode(extended(REPORT.encode())))
        .usingRecursiveComparison()
        .isEqualTo(REPORT);
    assertThatThrownBy(() -> NodeRecord.decode(extended(RECORD.encode())))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Members.of(new Epoch(4, 17, extended(LATER.toEpoch().members()))))
        .isInstanceOf(CodecException.class);
  }

  private static byte[] extended(byte[] whole) {
    return Arrays.copyOf(whole, whole.length + 1);
  }

  static Stream<Arguments> encodings() {
    return Stream.of(
        encoding("report", reportOfRelease31(), PeerReport::decode),
        encoding("record", RECORD.encode(), NodeRecord::decode),
        encoding(
            "members", LATER.toEpoch().members(), bytes -> Members.of(new Epoch(4, 17, bytes))));
  }

  private static Arguments encoding(String name, byte[] bytes, Consumer<byte[]> decode) {
    return Arguments.of(Named.of(name, bytes), decode);
  }

  @ParameterizedTest
  @MethodSource("encodings")
  void missingBytesAreRefused(byte[] whole, Consumer<byte[]> decode) {
    IntStream.range(0, whole.length)
        .forEach(
            length ->
                assertThatThrownBy(() -> decode.accept(Arrays.copyOf(whole, length)))
                    .as("%d bytes", length)
                    .isInstanceOf(CodecException.class));
  }

  @ParameterizedTest
  @MethodSource("encodings")
  void aChangedByteCausesNoFailureExceptARefusal(byte[] whole, Consumer<byte[]> decode) {
    for (int at = 0; at < whole.length; at++) {
      for (int value : new int[] {0, 1, 2, 0x7f, 0x80, 0xff}) {
        byte[] changed = whole.clone();
        changed[at] = (byte) value;
        Throwable failure = catchThrowable(() -> decode.accept(changed));
        if (failure != null) {
          assertThat(failure).as("%d at %d", value, at).isInstanceOf(CodecException.class);
        }
      }
    }
  }

  /** The core looks up the address of every acceptor that has a vote. */
  @Test
  void aVoteOfANodeThatIsNotAMemberIsRefused() {
    Members odd =
        Members.initialMembers("cluster", "", List.of(N2), FIRST.quorums(), FIRST.voterDisks());
    byte[] stored =
        new NodeRecord(NodeRecord.Stage.FORMED, "d", "", List.of(), odd, null, null, null).encode();

    assertThatThrownBy(() -> NodeRecord.decode(stored))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("n1");
  }
}
