package synod.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import synod.store.log.LogClock;

/** Tests when leases require a new log entry to advance log time. */
class LogTimeTest {
  private static final long MILLI = 1_000_000;

  @Test
  void noneIsDueWithoutLeases() {
    assertThat(new LogTime(1_000, Long.MAX_VALUE, 0, 0).untilDue(Long.MAX_VALUE / 2))
        .isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void anEntryIsDueRightAfterALeaseExpires() {
    LogTime time = new LogTime(1_000, 1_700, 0, -5 * MILLI);
    assertThat(time.untilDue(-5 * MILLI)).isEqualTo(701 * MILLI);
    assertThat(time.untilDue(696 * MILLI)).isZero();
    assertThat(new LogTime(1_000, 900, 0, 0).untilDue(0)).isNegative();
  }

  /** Log time advances by a bounded step per entry. */
  @Test
  void entriesAreNeverSoFarApartThatTimeIsLost() {
    for (long end : new long[] {1_000_000, 1L << 62}) {
      long longest = new LogTime(1_000, end, 0, 0).untilDue(0) / MILLI;
      assertThat(longest).isBetween(1_000L, LogClock.MAX_STEP_MILLIS - 2_000);
    }
  }
}
