package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.membership.Member;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.health.Reports;
import synod.node.message.MembersMessage.Answer;
import synod.paxos.Quorums;

/** When a removed node may stop. */
class MemberPollsTest {
  private static final List<Member> NODES =
      ConfigReader.nodes(new ConfigFiles(null, null, Map.of()).load());

  /** In epoch 3, n1 is the only member, n2 was removed, and n3 has not been added yet. */
  private static final Members KNOWN =
      new Members(
          3,
          10,
          NODES.subList(0, 1),
          NODES.subList(1, 2),
          NODES.subList(2, 3),
          Quorums.majority(List.of("n1")),
          new TreeMap<>());

  private static Answer answer(long epoch, long leaderEpoch, boolean listsAsker) {
    return new Answer(
        "f", "n1", 1, Reports.of("d", epoch, 20, true, true, leaderEpoch), listsAsker);
  }

  private static boolean isReleased(String name, Answer... answers) {
    return MemberPolls.isReleased(name, KNOWN, List.of(answers));
  }

  @Test
  void aRemovedNodeIsNeededUntilTheNewMembersHaveALeader() {
    assertThat(isReleased("n2")).isFalse();
    assertThat(isReleased("n2", answer(3, 2, false))).isFalse();
    assertThat(isReleased("n2", answer(1, 1, false))).isFalse();
    assertThat(isReleased("n2", answer(3, 3, false))).isTrue();
    assertThat(isReleased("n2", answer(2, 2, true), answer(5, 5, false))).isTrue();
  }

  @Test
  void aNodeThatReplaysTheEpochsBeforeItsAdditionStays() {
    assertThat(isReleased("n2", answer(3, 3, false), answer(4, 4, true))).isFalse();
    assertThat(isReleased("n3", answer(3, 3, false))).isFalse();
  }
}
