package synod.torture.machine;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A separate program that verifies that libfaketime works. With a positive clock offset, the wall
 * clock must show a future time, but timed waits must still last as long as requested.
 */
final class ClockProbe {
  /** The clock offset, in seconds, with which this program must be started. */
  static final long SECONDS_AHEAD = 100_000;

  static final String FINE = "fine";

  private static final long TOLERATED_MILLIS = 60_000;
  private static final long WAIT_MILLIS = 200;
  private static final long LONGEST_MILLIS = 3_000;

  private ClockProbe() {}

  /** Prints {@link #FINE} or a problem. The argument is the correct time in epoch milliseconds. */
  public static void main(String[] args) throws InterruptedException {
    long ahead = System.currentTimeMillis() - Long.parseLong(args[0]);
    System.out.println(judge(ahead));
  }

  private static String judge(long aheadMillis) throws InterruptedException {
    if (Math.abs(aheadMillis - SECONDS_AHEAD * 1_000) > TOLERATED_MILLIS) {
      return "the clock was set ahead by %s s but is ahead by %s ms"
          .formatted(SECONDS_AHEAD, aheadMillis);
    }
    long start = System.nanoTime();
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS));
    long parked = System.nanoTime();
    new CountDownLatch(1).await(WAIT_MILLIS, TimeUnit.MILLISECONDS);
    long awaited = System.nanoTime();
    for (long nanos : new long[] {parked - start, awaited - parked}) {
      long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
      if (millis < WAIT_MILLIS - 1 || millis > LONGEST_MILLIS) {
        return "a wait of " + WAIT_MILLIS + " ms takes " + millis + " ms";
      }
    }
    return FINE;
  }
}
