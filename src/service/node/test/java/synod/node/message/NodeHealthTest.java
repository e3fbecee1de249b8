package synod.node.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.membership.DiskDoubt;
import synod.membership.FounderList;
import synod.membership.MemberState;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.membership.RoleProgress;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.node.role.RoleActorTest;
import synod.node.state.NodeHealth;
import synod.node.state.NotReadyReason;

class NodeHealthTest {
  private static final NodeHealth.Space SPACE =
      new NodeHealth.Space(true, false, Long.MAX_VALUE, 2, 3);
  private static final NodeHealth.Memory MEMORY = new NodeHealth.Memory(4, 5, Integer.MAX_VALUE);
  private static final NodeHealth.Software SOFTWARE = new NodeHealth.Software("1.2.3", 6, 5);

  /** An expired certificate and a backup from before a clock step have negative durations. */
  private static final NodeHealth FULL =
      new NodeHealth(
          "failure",
          new NotReadyReason(
              "trouble", true, new NotReadyReason.RoleNotUp("acceptor", "down", true)),
          SPACE,
          MEMORY,
          SOFTWARE,
          List.of("n2", "n3"),
          new NodeHealth.Users(7, true),
          -8L,
          new NodeHealth.Backup(9, -10L, "problem"),
          new NodeHealth.Akka(11, false, true, "fallback", new NodeHealth.Nomination(2, "n1")),
          List.of(new NodeHealth.Refusing("limit", "remedy")),
          List.of("cluster.conf"),
          List.of(new NodeHealth.Failing("a", "b", "c")));

  private static final NodeHealth BARE =
      new NodeHealth(
          "",
          NotReadyReason.NONE,
          SPACE,
          MEMORY,
          SOFTWARE,
          List.of(),
          null,
          null,
          null,
          null,
          List.of(),
          List.of(),
          List.of());

  @Test
  void aConditionArrivesAsItWasSent() {

    assertThat(decode(FULL.encode())).isEqualTo(FULL);
    assertThat(decode(BARE.encode())).isEqualTo(BARE);
  }

  @Test
  void fieldsThatALaterVersionAppendsAreIgnored() {
    assertThat(decode(Arrays.copyOf(FULL.encode(), 1000))).isEqualTo(FULL);
  }

  @Test
  void aTruncatedConditionIsRefused() {
    byte[] whole = BARE.encode();
    // A condition of release 3.1 ends before the last byte.
    for (int length = 0; length < whole.length - 1; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> decode(cut)).isInstanceOf(CodecException.class);
    }
  }

  /** That release's field for Akka comes before the three lists with which its condition ends. */
  @Test
  void release31AndThisReleaseOfferEachOtherNoRoute() {
    byte[] whole = BARE.encode();
    ByteWriter old = new ByteWriter().raw(Arrays.copyOf(whole, whole.length - 5));
    old.bool(true).varint(11).bool(false).bool(true).string("").bool(false).raw(new byte[3]);
    assertThat(decode(old.toBytes())).isEqualTo(BARE);

    // After the backup, the field of release 3.1 is absent, and the list of limits begins.
    assertThat(new String(FULL.encode(), ISO_8859_1)).contains("problem\0\1\5limit");
  }

  private static NodeHealth decode(byte[] condition) {
    return NodeHealth.of(
        new PeerReport(
            RoleActorTest.config().self(),
            1,
            NodeRecord.Stage.EMPTY,
            "disk",
            null,
            "",
            "",
            MemberState.Kind.FORMING,
            RoleProgress.NONE,
            true,
            List.of(),
            0,
            List.of(),
            condition,
            PeerObservations.NONE,
            null,
            DiskDoubt.NONE,
            FounderList.NONE));
  }
}
