package synod.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.config.ClientSettings.Node;

/** Tests the client's choice of a node when the members change. */
class NodeSelectorTest {
  @Test
  void leavingARemovedMemberIsReportedWithAReason() {
    List<Failover> failovers = new ArrayList<>();
    ClientSettings settings = ClientSettings.builder().node("n1", "localhost", 1).build();
    NodeSelector selector = new NodeSelector(settings, 0, failovers::add, NOPLogger.NOP_LOGGER);
    Node first = selector.current();
    selector.learn(List.of(first, new Node("n2", "localhost", 2)));
    selector.answered(selector.current());
    selector.leads("n2", 0);

    selector.learn(List.of(first));
    selector.answered(selector.current());

    assertThat(failovers)
        .containsExactly(new Failover("n2", "n1", "the cluster no longer lists it"));
  }
}
