package synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.paxos.Effects.millis;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.paxos.TimedCluster.Node;

/** Checks when elections happen with the default timeouts, and how long they take. */
class FailoverTest {
  private TimedCluster cluster;

  /** Runs a scenario with several seeds, each on a cluster that has a stable leader. */
  private void withLeader(int roundTripMillis, Consumer<Node> scenario) {
    for (int seed = 1; seed <= 10; seed++) {
      cluster = new TimedCluster(seed, roundTripMillis);
      assertThat(cluster.replace(null)).isLessThan(250 + 3 * roundTripMillis);
      cluster.run(5_000 + cluster.random.nextInt(100));
      cluster.campaigns.clear();
      scenario.accept(cluster.leader());
    }
  }

  private void kill(Node leader) {
    leader.vanish();
    for (Node other : cluster.others(leader)) {
      leader.refuse(other, Role.ACCEPTOR);
      leader.refuse(other, Role.PROPOSER);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 100, 500})
  void aKilledLeaderIsReplacedByOneCampaignWithoutATimeout(int roundTrip) {
    withLeader(
        roundTrip,
        leader -> {
          kill(leader);
          assertThat(cluster.replace(leader)).isLessThan(10 + 3 * roundTrip);
          cluster.run(5_000);
          assertThat(cluster.campaigns)
              .singleElement()
              .asString()
              .contains("has stepped down or stopped");
        });
  }

  @Test
  void aProposerThatStopsIsReplacedWithoutATimeout() {
    withLeader(
        2,
        leader -> {
          leader.stopProposer();
          assertThat(cluster.replace(leader)).isLessThan(20);
        });
  }

  @Test
  void anAcceptorAnswersAgainIfItsEvidenceArrivesAfterTheQuestion() {
    withLeader(
        2,
        leader -> {
          leader.vanish();
          cluster.others(leader).forEach(other -> leader.refuse(other, Role.PROPOSER));
          cluster.run(10);
          assertThat(cluster.campaigns).isEmpty();
          cluster.others(leader).forEach(other -> leader.refuse(other, Role.ACCEPTOR));
          assertThat(cluster.replace(leader)).isLessThan(10);
        });
  }

  @Test
  void theNextNodeTakesItsTurnIfTheFirstCannotCampaign() {
    withLeader(
        2,
        leader -> {
          Node first = cluster.others(leader).get(0);
          leader.vanish();
          cluster.others(leader).forEach(other -> leader.refuse(other, Role.ACCEPTOR));
          leader.refuse(cluster.others(leader).get(1), Role.PROPOSER);
          assertThat(cluster.replace(leader)).isBetween(100, 120);
          assertThat(cluster.leader()).isNotEqualTo(first);
        });
  }

  @Test
  void falseEvidenceOnOneBrokenLinkDeposesNoLeader() {
    withLeader(
        2,
        leader -> {
          Node other = cluster.others(leader).get(0);
          leader.refuse(other, Role.ACCEPTOR);
          leader.refuse(other, Role.PROPOSER);
          cluster.cut(leader, other);
          cluster.run(10_000);
          assertThat(cluster.campaigns).isEmpty();
        });
  }

  @Test
  void aSilentLeaderIsReplacedWithinTheLongestTimeout() {
    withLeader(
        2,
        leader -> {
          leader.vanish();
          assertThat(cluster.replace(leader)).isBetween(500, 820);
          assertThat(cluster.campaigns.get(0)).contains("sent no heartbeat");
        });
  }

  @Test
  void aLeaderThatReceivesNothingResignsSoThatOnlyOneTimeoutPasses() {
    withLeader(
        2,
        leader -> {
          cluster.others(leader).forEach(other -> cluster.cut(other, leader));
          assertThat(cluster.replace(leader)).isLessThan(820);
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {250, 500})
  void aDistantClusterKeepsItsLeaderAndReplacesItWhenItIsSilent(int roundTrip) {
    withLeader(
        roundTrip,
        leader -> {
          cluster.repeats = 0;
          for (int i = 0; i < 20; i++) {
            // A large value occupies each link for half a second, ahead of the heartbeats.
            cluster.submit(i % 2 == 0 ? 1 << 20 : 10);
            cluster.run(1_000);
          }
          assertThat(cluster.chosenUpTo()).isEqualTo(20);
          assertThat(cluster.campaigns).isEmpty();
          assertThat(cluster.repeats).isZero();

          leader.vanish();
          assertThat(cluster.replace(leader)).isLessThan(6_000);
        });
  }

  @Test
  void falseAlarmsExtendTheTimeoutsUntilAVeryDistantClusterHasALeader() {
    cluster = new TimedCluster(1, 1_500);
    cluster.run(30_000);
    cluster.campaigns.clear();
    cluster.run(30_000);

    assertThat(cluster.leader()).isNotNull();
    assertThat(cluster.campaigns).isEmpty();
  }

  @Test
  void aPauseCausesOneElectionWhenItRecursAndIsForgottenLater() {
    withLeader(
        2,
        first -> {
          for (int i = 0; i < 5; i++) {
            cluster.leader().pausedUntil = cluster.now + millis(900);
            cluster.run(2_000);
          }
          assertThat(cluster.campaigns).hasSizeBetween(1, 2);

          cluster.run(40_000);
          Node leader = cluster.leader();
          leader.vanish();
          assertThat(cluster.replace(leader)).isLessThan(820);
        });
  }

  @Test
  void stallsOfAllNodesAtMostTripleTheTimeOfTheNextFailover() {
    withLeader(
        2,
        first -> {
          for (int stall : new int[] {700, 1_300, 2_500, 3_000, 3_000, 3_000}) {
            cluster.now += millis(stall);
            cluster.run(1_000 + cluster.random.nextInt(100));
          }
          Node leader = cluster.leader();
          leader.vanish();
          assertThat(cluster.replace(leader)).isLessThan(3 * 820);
        });
  }

  @Test
  void starvedNodesKeepTheirLeader() {
    withLeader(
        2,
        leader -> {
          for (int step = 0; step < 1_000; step++) {
            for (Node node : cluster.nodes) {
              if (node.pausedUntil + millis(10) < cluster.now) {
                // The pauses gradually become longer than the configured timeouts.
                node.pausedUntil = cluster.now + millis(cluster.random.nextInt(200 + step));
              }
            }
            cluster.run(30);
          }
          assertThat(cluster.campaigns).isEmpty();
        });
  }

  @Test
  void aPauseOfAllNodesChangesNoLeader() {
    for (int pause = 100; pause <= 3_000; pause += 10) {
      cluster = new TimedCluster(pause, 2);
      cluster.run(1_000 + cluster.random.nextInt(100));
      Node leader = cluster.leader();
      cluster.campaigns.clear();
      cluster.now += millis(pause);
      cluster.run(1_000);
      assertThat(cluster.leader()).as("after %d ms", pause).isEqualTo(leader);
      assertThat(cluster.campaigns).as("after %d ms", pause).isEmpty();
    }
  }

  @Test
  void aLeaderWhoseDiskStallsHandsOver() {
    withLeader(
        2,
        leader -> {
          leader.isDiskStalled = true;
          cluster.submit(10);
          assertThat(cluster.replace(leader)).isBetween(2_400, 2_700);
          assertThat(cluster.campaigns).containsExactly(leader.name + " hands over");
        });
  }

  @Test
  void aLeaderStaysIfAllDisksStall() {
    withLeader(
        2,
        leader -> {
          cluster.nodes.forEach(node -> node.isDiskStalled = true);
          cluster.submit(10);
          for (int i = 0; i < 100; i++) {
            cluster.run(100);
            assertThat(leader.proposer.isTransferring()).isFalse();
          }
          assertThat(cluster.leader()).isEqualTo(leader);
        });
  }
}
