package synod.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** When a node over its quota reclaims disk space. */
class ReclaimScheduleTest {
  private static final long INTERVAL = ReclaimSchedule.INTERVAL.toNanos();

  private final ReclaimSchedule schedule = new ReclaimSchedule();
  private long now = -5;

  private boolean isDue(boolean isNeeded, long revision) {
    now += INTERVAL;
    return schedule.isDue(isNeeded, revision, now);
  }

  private int rounds(long revision) {
    int rounds = 0;
    for (int i = 0; i < 100; i++) {
      rounds += isDue(true, revision) ? 1 : 0;
    }
    return rounds;
  }

  @Test
  void nothingIsReclaimedWithoutNeed() {
    assertThat(isDue(false, 1)).isFalse();
    assertThat(isDue(false, 2)).isFalse();
    assertThat(schedule.isAtWork()).isFalse();
  }

  @Test
  void eachChangeTakesAFewRoundsAndNoMore() {
    assertThat(rounds(7)).isEqualTo(ReclaimSchedule.ROUNDS);
    assertThat(schedule.isAtWork()).isFalse();
    assertThat(rounds(8)).isEqualTo(ReclaimSchedule.ROUNDS);
  }

  @Test
  void roundsAreSeparatedByAPause() {
    assertThat(isDue(true, 1)).isTrue();
    assertThat(schedule.isDue(true, 2, now + INTERVAL - 1)).isFalse();
    assertThat(schedule.isAtWork()).isTrue();
    assertThat(schedule.isDue(true, 2, now + INTERVAL)).isTrue();
  }

  @Test
  void itStopsWhenTheQuotaIsMetAndStartsAgainWhenItIsExceeded() {
    assertThat(isDue(true, 1)).isTrue();
    assertThat(isDue(false, 1)).isFalse();
    assertThat(schedule.isAtWork()).isFalse();
    assertThat(rounds(1)).isEqualTo(ReclaimSchedule.ROUNDS);
  }
}
