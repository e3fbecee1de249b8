package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReplicaStallDetectorTest {
  private final ReplicaStallDetector detector = new ReplicaStallDetector();

  @Test
  void aReplicaStallsOnlyAfterItHasBeenBehindForAllIntervals() {
    staysHealthy(100, 7, 7);
    staysHealthy(ReplicaStallDetector.INTERVALS, 7, 8);

    assertThat(detector.check(7, 8)).hasValue(7);
    assertThat(detector.check(8, 900)).isEmpty();
  }

  @Test
  void aReplicaThatAppliesAnythingHasNotStalled() {
    for (long slot = 1; slot < 100; slot++) {
      staysHealthy(ReplicaStallDetector.INTERVALS, slot, 1_000 * slot);
    }
  }

  @Test
  void applyingSlotsAgainIsNoProgress() {
    staysHealthy(1, 70, 70);
    for (long slot = 1; slot <= ReplicaStallDetector.INTERVALS; slot++) {
      staysHealthy(1, slot, 80);
    }

    assertThat(detector.check(60, 80)).hasValue(70);
  }

  @Test
  void aStallEndsWhenNoMemberThatIsAheadAnswers() {
    staysHealthy(ReplicaStallDetector.INTERVALS + 1, 7, 8);
    assertThat(detector.check(7, 8)).isPresent();

    staysHealthy(100, 7, 7);
  }

  private void staysHealthy(int checks, long applied, long elsewhere) {
    for (int i = 0; i < checks; i++) {
      assertThat(detector.check(applied, elsewhere)).isEmpty();
    }
  }
}
