package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import synod.node.config.NodeConfig.Retention;

class AutoCompactionTest {
  private static final long SECOND = 1_000_000_000;
  private static final Retention FOREVER = new Retention(Duration.ZERO, 0, false);

  @Test
  void periodicCompactionKeepsTheRetentionAndRunsAtLeastHourly() {
    assertThat(compactions(new Retention(Duration.ofMinutes(10), 0, false), 1_900))
        .isEqualTo(Map.of(600L, 99L, 1_200L, 699L, 1_800L, 1_299L));
    assertThat(compactions(new Retention(Duration.ofHours(2), 0, false), 11_000))
        .isEqualTo(Map.of(7_200L, 99L, 10_800L, 3_699L));
  }

  @Test
  void revisionCompactionRunsEveryFiveMinutes() {
    assertThat(compactions(new Retention(Duration.ZERO, 50, false), 700))
        .isEqualTo(Map.of(300L, 349L, 600L, 649L));
  }

  @Test
  void withoutARetentionOnlyTheOperatorsCompactionIsCompletedForAFullIndex() {
    assertThat(compactions(FOREVER, 10_000)).isEmpty();
    AutoCompaction schedule = new AutoCompaction(FOREVER, 0);
    schedule.target(10, 0, true, 0);
    assertThat(schedule.target(10, 8, true, SECOND)).isZero();
    assertThat(schedule.target(10, 9, true, 2 * SECOND)).isEqualTo(10);
  }

  /**
   * Returns the compacted revisions by time in seconds, for a store that starts at revision 100 and
   * gains one revision per second.
   */
  private static Map<Long, Long> compactions(Retention retention, int seconds) {
    AutoCompaction schedule = new AutoCompaction(retention, 0);
    Map<Long, Long> done = new TreeMap<>();
    long compacted = 0;
    for (long second = 0; second < seconds; second++) {
      long target = schedule.target(100 + second, compacted, false, second * SECOND);
      if (target > compacted) {
        compacted = target;
        done.put(second, target);
      }
    }
    return done;
  }
}
