package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.node.TestCluster;
import synod.node.role.SingleNode;
import synod.node.state.InCluster;
import synod.paxos.acceptor.Formation;

class FormationActorTest {
  @RegisterExtension final SingleNode node = new SingleNode();

  private InCluster cluster() {
    return node.context.status().view().cluster();
  }

  @Test
  void anEmptyNodeFormsNoClusterWhileARunningClusterTakesItForAMember() {
    String founders = node.participation.standing().founders();
    node.participation.standing(
        new Formation.Report(Formation.Standing.UNFORMED, null, "", founders));
    node.participation.claimedBy("n2");

    node.kit.spawn(FormationActor.create(node.env));

    TestCluster.await(
        () -> cluster().waitingFor().startsWith("n2 belongs to a running cluster"), "it says why");
    assertThat(cluster().id()).isNull();
    TestCluster.await(
        () -> {
          node.pass(Duration.ofSeconds(1));
          return !cluster().isForming();
        },
        "it forms a cluster once n2 has given up");
  }
}
