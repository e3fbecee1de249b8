package synod.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Report;

class MemberStatesTest {
  private static final Members FIVE =
      Members.of(ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1"));

  private final SortedMap<String, Report> reports = new TreeMap<>();

  @Test
  void eachKindOfFailureCostsAVoteAndIsNamed() {
    FIVE.nodes().forEach(node -> reports.put(node.name(), Reports.of("d", 0, 1, true, true, 0)));
    assertThat(states().summary()).isEqualTo("5 of 5 acceptors vote; 2 may fail");
    assertThat(states().lacksVotes()).isFalse();

    reports.remove("n1");
    assertThat(states().summary())
        .isEqualTo("4 of 5 acceptors vote; 1 may fail; n1 doesn't answer");
    assertThat(states().lacksVotes()).isTrue();

    reports.put("n2", Reports.of("other", 0, 0, false, false, 0));
    assertThat(states().summary()).contains("one more failure stops writes", "n2 lacks the disk");

    reports.put("n3", Reports.of("d", 0, 1, false, true, 0));
    assertThat(states().summary()).contains("2 of 5", "3 are needed", "n3 has a role that stopped");
  }

  @Test
  void aNewAcceptorThatIsBehindHasNotLostItsDisk() {
    SortedMap<String, String> disks = new TreeMap<>(Map.of("n1", "d", "n2", "d"));
    Members changed = new Members(1, 9, FIVE.nodes(), List.of(), List.of(), FIVE.quorums(), disks);
    reports.put("n1", Reports.of("d", 0, 7, true, false, 0));
    reports.put("n2", Reports.of("other", 0, 7, true, false, 0));

    assertThat(MemberStates.of(new MembersMessage.Seen(changed, reports)).summary())
        .contains("n1 hasn't learned of its vote yet", "n2 lacks the disk");
  }

  private MemberStates states() {
    return MemberStates.of(new MembersMessage.Seen(FIVE, reports));
  }
}
