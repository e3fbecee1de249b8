package synod.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.store.InMemoryReplica;

class LogClockTest {
  private static final long YEAR = 365L * 24 * 3_600_000;

  private final InMemoryReplica replica = new InMemoryReplica();

  /** The leader's monotonic clock, in milliseconds. */
  private long monotonic = -123_456;

  private int leases;
  private long incarnationSum = 17;

  @Test
  void theSlowPeriodBeginsAgainWhenAnotherMemberHasRestarted() {
    leases = 300;
    long period = LogClock.slowPeriod(leases).toMillis();
    LogClock leader = elected();
    monotonic += period;
    long before = leader.millis();

    incarnationSum++;
    monotonic += 3_000;
    assertThat(leader.millis()).isEqualTo(before + 1_000);
    monotonic += period + 500;
    assertThat(leader.millis()).isEqualTo(before + 1_000 + period / LogClock.SLOWDOWN + 500);
  }

  @Test
  void theLogsTimeGoesOnAsTheMonotonicClockDoes() {
    LogClock leader = elected();
    write(leader);
    long before = replica.machine.logTime();
    monotonic += 7_000;
    write(leader);

    assertThat(replica.machine.logTime()).isEqualTo(before + 7_000);
  }

  @Test
  void afterALeaderWhoseClockWasAYearAheadSessionsExpireInTimeAndNotBefore() {
    replica.time = YEAR;
    SessionId id = replica.open(9_000);

    LogClock right = elected();
    monotonic += 8_000;
    write(right);
    assertThat(replica.machine.lookup(id, 1)).isEmpty();
    monotonic += 2_000;
    write(right);
    assertThat(replica.machine.lookup(id, 1)).isEqualTo(Optional.of(new Result.SessionExpired()));
  }

  @Test
  void theTimeWithoutALeaderDoesNotCount() {
    write(elected());
    long before = replica.machine.logTime();
    monotonic += 3_600_000;
    write(elected());

    assertThat(replica.machine.logTime()).isEqualTo(before);
  }

  @Test
  void writesAfterAQuietTimeExpireNoSessionThatIsUsed() {
    LogClock leader = elected();
    write(leader);
    for (int entries = 0; entries < 60; entries++) {
      monotonic += 60_000;
      write(leader);
    }
    replica.time = replica.machine.logTime();
    SessionId id = replica.open(60_000);
    for (int entries = 0; entries < 100; entries++) {
      monotonic += 10;
      write(leader);
    }

    assertThat(replica.machine.lookup(id, 1)).isEmpty();
  }

  @Test
  void entriesOfAnEarlierLeaderThatAreAppliedLateSetTheClockRight() {
    LogClock leader = elected();
    monotonic += 1_000;
    replica.time = 50_000;
    replica.apply();
    write(leader);
    monotonic += 500;
    write(leader);

    assertThat(replica.machine.logTime()).isEqualTo(50_500);
  }

  @ParameterizedTest
  @CsvSource({"0, 120000", "9, 119940", "3000, 100000", "9000, 60000", "120000, 60000"})
  void aTermBeginsAtAThirdOfTheSpeedForTenMillisecondsPerLeaseAndNinetySecondsAtMost(
      int open, long expected) {
    leases = open;

    assertThat(after(120_000, elected())).isCloseTo(expected, within(1L));
  }

  @Test
  void leasesThatAreGrantedDuringATermDoNotSlowItDown() {
    LogClock leader = elected();
    leases = 3_000;

    assertThat(after(6_000, leader)).isEqualTo(6_000);
  }

  @Test
  void theLeasesOfEarlierTermsCountEvenIfTheyAreAppliedLate() {
    LogClock leader = elected();
    leases = 3_000;
    replica.time = 50_000;
    replica.apply();
    write(leader);

    assertThat(after(6_000, leader)).isCloseTo(52_000, within(1L));
  }

  /** Reads a clock in every millisecond, which would expose an error of rounding. */
  private long after(long millis, LogClock leader) {
    for (long end = monotonic + millis; monotonic < end; monotonic++) {
      leader.millis();
    }
    return leader.millis();
  }

  private LogClock elected() {
    return new LogClock(
        () -> replica.machine.logTime(),
        () -> leases,
        () -> incarnationSum,
        () -> monotonic * 1_000_000,
        0);
  }

  private void write(LogClock leader) {
    replica.apply(leader.entry(List.of()));
  }
}
