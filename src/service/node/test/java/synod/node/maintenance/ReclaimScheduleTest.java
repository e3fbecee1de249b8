package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.maintenance.ReclaimSchedule.Step.MERGE;
import static synod.node.maintenance.ReclaimSchedule.Step.NONE;
import static synod.node.maintenance.ReclaimSchedule.Step.SNAPSHOT;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.node.maintenance.ReclaimSchedule.Step;
import synod.storage.file.DiskUse;

class ReclaimScheduleTest {
  private static final long INTERVAL = ReclaimSchedule.INTERVAL.toNanos();
  private static final long MIB = 1 << 20;

  private final ReclaimSchedule schedule = new ReclaimSchedule();
  private long now = -5;

  /** Returns the steps that the schedule chooses in the next five intervals. Sizes are in MiB. */
  private List<Step> steps(long data, boolean sweeping, long snapshots, boolean nearlyFull) {
    return Stream.generate(
            () ->
                schedule.next(
                    data * MIB,
                    sweeping,
                    snapshots * MIB,
                    disk(nearlyFull ? 300 : 9_000),
                    now += INTERVAL))
        .limit(5)
        .toList();
  }

  private static DiskUse disk(long free) {
    return new DiskUse(free < 128, free < 512, free * MIB, Collections.emptySortedMap());
  }

  @Test
  void nothingIsFlushedToADiskThatIsCompletelyFull() {
    assertThat(schedule.next(200 * MIB, false, 70 * MIB, disk(1), now)).isEqualTo(NONE);
    assertThat(steps(200, false, 0, true)).startsWith(MERGE);
  }

  @Test
  void filesAreMergedOnceHalfOfTheDataIsSweptAndThenSnapshotsAreReplaced() {
    assertThat(steps(200, false, 0, false)).containsOnly(NONE);
    assertThat(steps(100, false, 0, false)).containsOnly(NONE);
    assertThat(steps(50, true, 0, false)).containsOnly(NONE);
    assertThat(steps(20, false, 0, false)).containsExactly(MERGE, SNAPSHOT, SNAPSHOT, NONE, NONE);
    assertThat(steps(5, false, 0, false)).containsOnly(NONE);
  }

  @Test
  void onANearlyFullDiskEveryDeletionCountsEvenIfItPrecededTheStart() {
    assertThat(steps(200, false, 0, true)).startsWith(MERGE).endsWith(NONE);
    assertThat(steps(200, false, 0, true)).containsOnly(NONE);
    assertThat(steps(199, false, 0, true)).startsWith(MERGE).endsWith(NONE);
  }

  @Test
  void snapshotsAreReplacedWithPausesWhileTheyHoldMuchSpace() {
    assertThat(steps(100, false, 60, false)).containsOnly(NONE);
    assertThat(steps(100, false, 70, false)).containsOnly(SNAPSHOT);
    assertThat(schedule.next(0, false, 70 * MIB, disk(9_000), now + INTERVAL - 1)).isEqualTo(NONE);
  }
}
