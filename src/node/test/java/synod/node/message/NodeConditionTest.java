package synod.node.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bytes.CodecException;
import synod.membership.MemberState;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.membership.Progress;
import synod.node.role.RoleActorTest;

class NodeConditionTest {
  private static final NodeCondition.Space SPACE =
      new NodeCondition.Space(true, false, Long.MAX_VALUE, 2, 3, 64);
  private static final NodeCondition.Memory MEMORY =
      new NodeCondition.Memory(4, 5, Integer.MAX_VALUE);
  private static final NodeCondition.Software SOFTWARE = new NodeCondition.Software("1.2.3", 6, 5);

  /** An expired certificate and a backup from before a clock step have negative durations. */
  private static final NodeCondition FULL =
      new NodeCondition(
          "failure",
          "trouble",
          SPACE,
          MEMORY,
          SOFTWARE,
          List.of("n2", "n3"),
          new NodeCondition.Users(7, true),
          -8L,
          new NodeCondition.Backup(9, -10L, "problem"),
          new NodeCondition.Akka(
              11, false, true, "fallback", new NodeCondition.Nomination(2, "n1")),
          List.of(new NodeCondition.Refusing("limit", "remedy")));

  private static final NodeCondition BARE =
      new NodeCondition(
          "", "", SPACE, MEMORY, SOFTWARE, List.of(), null, null, null, null, List.of());

  @Test
  void theConditionOfThePreviousReleaseIsRead() {
    byte[] whole = BARE.encode();
    NodeCondition read = decode(Arrays.copyOf(whole, whole.length - 2));

    assertThat(read.space().lowBytes()).isZero();
    assertThat(read).usingRecursiveComparison().ignoringFields("space.lowBytes").isEqualTo(BARE);
  }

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
    for (int length = 0; length < whole.length - 2; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> decode(cut)).isInstanceOf(CodecException.class);
    }
  }

  @Test
  void aConditionOfTheEarlierReleaseHasNoNomination() {
    byte[] whole = FULL.encode();
    // The nomination takes 5 bytes, and the fields after it take 15.
    assertThat(decode(Arrays.copyOf(whole, whole.length - 20)).akka())
        .isEqualTo(new NodeCondition.Akka(11, false, true, "fallback", null));
  }

  private static NodeCondition decode(byte[] condition) {
    return NodeCondition.of(
        new PeerReport(
            RoleActorTest.config().self(),
            1,
            NodeRecord.Stage.EMPTY,
            "disk",
            null,
            "",
            "",
            MemberState.Kind.FORMING,
            "",
            Progress.NONE,
            true,
            List.of(),
            0,
            List.of(),
            condition,
            PeerObservations.NONE));
  }
}
