package synod.node.peer.akka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.paxos.Quorums;

class AkkaClusterActorTest {
  @Test
  void replicasDoNotCountTowardsTheQuorumThatMayFoundACluster() {
    NodeConfig config = ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1");
    String vote = "disk";
    Map<String, String> votes = Map.of("n1", vote, "n2", vote, "n3", vote);
    Members members =
        Members.initialMembers(
            "cluster", "", config.nodes(), Quorums.majority(votes.keySet()), votes);

    assertThat(AkkaClusterActor.isQuorum(List.of("n3", "n4", "n5"), members)).isFalse();
    assertThat(AkkaClusterActor.isQuorum(List.of("n2", "n3"), members)).isTrue();
  }
}
