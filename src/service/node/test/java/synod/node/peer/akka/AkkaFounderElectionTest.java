package synod.node.peer.akka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.node.state.NodeHealth.Akka;
import synod.node.state.NodeHealth.Nomination;

class AkkaFounderElectionTest {
  private static final List<String> SEEDS = List.of("n1", "n2");

  /** The latest report of each running node. */
  private final SortedMap<String, Akka> reports = new TreeMap<>();

  /** Lets a node nominate, and returns whether it may found a cluster. */
  private boolean check(String self, List<String> seeds, String... heard) {
    Nomination last = reports.getOrDefault(self, Akka.STARTING).nomination();
    String previous = last == null ? "" : last.founder();
    int rank = AkkaFounderElection.rank(self, seeds);
    SortedMap<String, Akka> members = new TreeMap<>(Map.of(self, outside(rank, previous)));
    for (String peer : heard) {
      members.put(peer, reports.getOrDefault(peer, Akka.STARTING));
    }
    Akka own = outside(rank, AkkaFounderElection.nominee(self, previous, seeds, members));
    reports.put(self, own);
    members.put(self, own);
    return AkkaFounderElection.mayFound(self, members);
  }

  private static Akka outside(int rank, String founder) {
    return new Akka(2551, true, false, "", new Nomination(rank, founder));
  }

  @Test
  void theFirstSeedFoundsTheClusterOnceTheOthersHaveNominatedIt() {
    List<String> seeds = List.of("n3", "n2");
    assertThat(check("n3", seeds, "n1", "n2")).isFalse();
    assertThat(check("n1", seeds, "n2", "n3")).isFalse();
    assertThat(check("n2", seeds, "n1", "n3")).isFalse();
    assertThat(check("n3", seeds, "n1", "n2")).isTrue();
  }

  @Test
  void ofTwoSeedsThatDoNotHearEachOtherOnlyOneFoundsACluster() {
    check("n2", SEEDS, "n3");
    check("n3", SEEDS, "n2");
    check("n1", SEEDS, "n3");
    check("n3", SEEDS, "n1", "n2");

    assertThat(check("n1", SEEDS, "n3")).isFalse();
    assertThat(check("n2", SEEDS, "n3")).isTrue();
  }

  @Test
  void aNominationEndsWhenTheNomineePrefersAnotherNode() {
    check("n2", SEEDS, "n3");
    check("n3", SEEDS, "n2");
    check("n1", SEEDS, "n2", "n3");
    assertThat(check("n2", SEEDS, "n1", "n3")).isFalse();
    check("n3", SEEDS, "n1", "n2");

    assertThat(check("n1", SEEDS, "n2", "n3")).isTrue();
  }

  /** With etcd's flags, a restarted node is the last of its own seed nodes. */
  @Test
  void nodesAgreeAlthoughEachListsAnotherNodeFirst() {
    for (int round = 0; round < 3; round++) {
      assertThat(check("n2", List.of("n1", "n3", "n2"), "n1", "n3")).isFalse();
      assertThat(check("n3", List.of("n1", "n2", "n3"), "n1", "n2")).isFalse();
      check("n1", List.of("n2", "n3", "n1"), "n2", "n3");
    }
    assertThat(check("n1", List.of("n2", "n3", "n1"), "n2", "n3")).isTrue();
  }

  @Test
  void aNodeThatAkkaHasRemovedIsNotNominated() {
    reports.put("n1", outside(AkkaFounderElection.REMOVED, "n3"));
    assertThat(check("n3", SEEDS, "n1")).isTrue();
  }

  @Test
  void nobodyFoundsASecondCluster() {
    reports.put("n3", new Akka(2551, true, true, "", new Nomination(2, "n1")));
    assertThat(check("n1", SEEDS, "n3")).isFalse();
  }
}
