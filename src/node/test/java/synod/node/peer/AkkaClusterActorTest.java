package synod.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.node.message.NodeCondition.Akka;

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
  void nobodyFoundsASecondCluster() {
    assertThat(founder(Map.of("n2", OUTSIDE, "n4", JOINED))).isEmpty();
  }
}
