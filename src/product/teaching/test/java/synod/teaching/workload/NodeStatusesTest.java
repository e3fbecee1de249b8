package synod.teaching.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.admin.status.StatusJson;
import synod.cli.http.Samples;
import synod.paxos.Quorums;

class NodeStatusesTest {
  private static final StatusJson UP = acceptor("up", 0);
  private static final StatusJson STOPPED = acceptor("down", 300);
  private static final StatusJson FAILED = acceptor("down", 0);

  private static final Quorums THREE = Quorums.majority(List.of("n1", "n2", "n3"));
  private static final Quorums FOUR = Quorums.majority(List.of("n1", "n2", "n3", "n4"));

  private static StatusJson acceptor(String state, long backInMillis) {
    String status =
        """
        {"roles": {"acceptor": {"state": "%s", "backInMillis": %d}}}
        """;
    return Samples.of(StatusJson.class, status.formatted(state, backInMillis));
  }

  /**
   * Downtime is not excused if an acceptor failed without an injected fault, or is slow to restart.
   */
  @Test
  void onlyAcceptorsThatChaosStoppedExcuseTheLackOfAQuorum() {
    assertThat(new NodeStatuses(Map.of("n1", STOPPED, "n2", STOPPED, "n3", UP)).lacksQuorum(THREE))
        .isTrue();
    assertThat(new NodeStatuses(Map.of("n1", STOPPED, "n2", UP, "n3", UP)).lacksQuorum(THREE))
        .isFalse();
    assertThat(new NodeStatuses(Map.of("n1", STOPPED, "n2", FAILED, "n3", UP)).lacksQuorum(THREE))
        .isFalse();
    assertThat(new NodeStatuses(Map.of("n1", STOPPED)).lacksQuorum(THREE)).isFalse();
    assertThat(new NodeStatuses(Map.of("n1", STOPPED, "n2", STOPPED)).lacksQuorum(FOUR)).isTrue();
  }
}
