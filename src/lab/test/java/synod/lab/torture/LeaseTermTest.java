package synod.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when a lease must be alive and when it must have expired. */
class LeaseTermTest {
  private static final long MILLIS = 1_000_000;

  /** A lease whose grant request was sent at 10 ms and answered at 60 ms. */
  private final LeaseTerm lease = new LeaseTerm(2_000 * MILLIS, 10 * MILLIS, 60 * MILLIS);

  @Test
  void itsTimeBeginsWhenTheRequestWasSent() {
    assertThat(lease.earlyNanos(2_009 * MILLIS)).isPositive();
    assertThat(lease.earlyNanos(2_010 * MILLIS)).isNotPositive();
  }

  @Test
  void aRenewalPostponesItsEnd() {
    lease.renewed(1_000 * MILLIS, 1_500 * MILLIS);

    assertThat(lease.earlyNanos(2_999 * MILLIS)).isPositive();
    assertThat(lease.earlyNanos(3_000 * MILLIS)).isNotPositive();
  }

  @Test
  void itIsLateOnceTheStoreHasServedForLonger() {
    assertThat(lateWhileWritten(860)).isEqualTo(-1_200 * MILLIS);
    assertThat(lateWhileWritten(1_660)).isEqualTo(-400 * MILLIS);
    assertThat(lateWhileWritten(2_460)).isEqualTo(400 * MILLIS);
  }

  @Test
  void timeWithoutAnswersDoesNotMakeItLate() {
    lateWhileWritten(560);

    assertThat(lateWhileWritten(9_000)).isEqualTo(-1_500 * MILLIS);
    assertThat(lateWhileWritten(9_100)).isEqualTo(-1_400 * MILLIS);
  }

  @Test
  void timeInWhichOnlyReadsAreAnsweredDoesNotMakeItLate() {
    lateWhileWritten(560);
    for (long sent = 1_060; sent < 9_000; sent += 500) {
      lease.lateNanos(sent * MILLIS, 560 * MILLIS);
    }

    // Only two periods count toward the lease's age: the first second after the last write, and the
    // time since writes resumed.
    assertThat(lateWhileWritten(8_660)).isEqualTo(-400 * MILLIS);
  }

  private long lateWhileWritten(long sentMillis) {
    return lease.lateNanos(sentMillis * MILLIS, sentMillis * MILLIS);
  }
}
