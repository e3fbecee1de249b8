package synod.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.config.ClientSettings.Node;
import synod.logging.Log;

/** Tests the client's choice of a node when the members change. */
class NodeSelectorTest {
  @Test
  void leavingARemovedMemberIsReportedWithAReason() {
    List<Failover> failovers = new ArrayList<>();
    ClientSettings settings = ClientSettings.builder().node("n1", "localhost", 1).build();
    NodeSelector selector = new NodeSelector(settings, 0, failovers::add, Log.silent());
    Node first = selector.current();
    selector.learn(List.of(first, new Node("n2", "localhost", 2)));
    selector.answered(selector.current());
    selector.leads("n2", 0);

    selector.learn(List.of(first));
    selector.answered(selector.current());

    assertThat(failovers)
        .containsExactly(new Failover("n2", "n1", "the cluster no longer lists it"));
  }

  @Test
  void theTroubleNamesEveryAddressThatHasFailed() {
    ClientSettings settings =
        ClientSettings.builder().node("n1", "::1", 1).address("b:2,c:3").build();
    NodeSelector selector = new NodeSelector(settings, 0, failover -> {}, Log.silent());

    for (String why : List.of("it is off", "it is off", "it has no quorum")) {
      selector.failed(selector.current(), new NodeRotation.Trouble(why, null), 0);
    }

    assertThat(selector.trouble())
        .isEqualTo("node b:2, node n1 at [::1]:1: it is off; node c:3: it has no quorum");
  }
}
