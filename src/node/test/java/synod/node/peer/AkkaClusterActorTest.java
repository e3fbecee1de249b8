package synod.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.membership.Members;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.message.NodeCondition.Akka;
import synod.paxos.Quorums;

class AkkaClusterActorTest {
  private static final Akka OUTSIDE = new Akka(2551, true, false, "");
  private static final Akka JOINED = new Akka(2551, true, true, "");

  private static Optional<String> founder(Map<String, Akka> members) {
    return AkkaClusterActor.founder(List.of("n2", "n3"), new TreeMap<>(members));
  }

  @Test
  void theFirstSeedThatAnswersIsTheFounderEvenIfItIsStillStarting() {
    assertThat(founder(Map.of("n1", OUTSIDE, "n2", Akka.STARTING, "n3", OUTSIDE))).contains("n2");
    assertThat(founder(Map.of("n1", OUTSIDE, "n3", OUTSIDE))).contains("n3");
  }

  @Test
  void withoutASeedTheFirstMemberIsTheFounder() {
    assertThat(founder(Map.of("n5", OUTSIDE, "n4", OUTSIDE))).contains("n4");
  }

  @Test
  void replicasDoNotCountTowardsTheQuorumThatMayFoundACluster() {
    NodeConfig config = ConfigReader.read(ConfigFiles.DEFAULT.load(), "n1");
    Members.Vote vote = new Members.Vote("disk", 1);
    Map<String, Members.Vote> votes = Map.of("n1", vote, "n2", vote, "n3", vote);
    Members members =
        Members.founding("cluster", "", config.nodes(), Quorums.majority(votes.keySet()), votes);

    assertThat(AkkaClusterActor.isQuorum(List.of("n3", "n4", "n5"), members)).isFalse();
    assertThat(AkkaClusterActor.isQuorum(List.of("n2", "n3"), members)).isTrue();
  }

  @Test
  void nobodyFoundsASecondCluster() {
    assertThat(founder(Map.of("n2", OUTSIDE, "n4", JOINED))).isEmpty();
  }
}
