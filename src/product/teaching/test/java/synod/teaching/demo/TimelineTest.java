package synod.teaching.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import synod.node.health.NodeEvent;
import synod.paxos.Ballot;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;

class TimelineTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final Ballot BALLOT = new Ballot(1, "n1", 0);

  private final Timeline timeline = new Timeline(Quorums.majority(NODES), NODES);

  @Test
  void aSlotThatIsChosenWithoutARunningQuorumIsExplained() {
    at(50, leader(new ProtocolEvent.LeaderElected(BALLOT, 1, 0, Set.of("n1", "n2"))));
    at(150, leader(new ProtocolEvent.SlotChosen(1, BALLOT, Set.of("n1", "n2"), 1, 1)));
    at(160, new NodeEvent.RoleStopped("n2", Role.ACCEPTOR, Duration.ofSeconds(1)));
    at(170, new NodeEvent.RoleStopped("n3", Role.ACCEPTOR, Duration.ofSeconds(1)));
    at(250, leader(new ProtocolEvent.SlotChosen(2, BALLOT, Set.of("n1", "n2"), 1, 1)));
    at(350, new NodeEvent.RoleStopped("n1", Role.PROPOSER, Duration.ofSeconds(1)));
    at(450, new NodeEvent.RoleResumed("n2", Role.ACCEPTOR, 2));

    List<String> lines = timeline.lines(0, 7_999_999);

    assertThat(lines.subList(0, 5))
        .map(line -> line.substring(0, 13))
        .containsExactly(
            "n1     ....pp", "n2     ..AA..", "n3     ..AAAA", "leader 1111  ", "chosen  #+   ");
    assertThat(lines.get(lines.size() - 1)).contains("before their acceptors stopped");
  }

  private static NodeEvent leader(ProtocolEvent event) {
    return new NodeEvent.Protocol("n1", Role.PROPOSER, event);
  }

  private void at(long millis, NodeEvent event) {
    timeline.add(new Observed(millis * 1_000, event));
  }
}
