package synod.lab.torture;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Counts what became of the leases of all holders. Thread-safe. */
final class LeaseTally {
  private final List<String> problems = new ArrayList<>();
  private long granted;
  private long renewals;
  private long revoked;
  private long ended;
  private long lapsed;
  private long latestNanos;

  /**
   * @param ended the number that ended since nobody renewed them any more
   * @param latestEndMillis how long after its time the last of them had ended at most
   * @param lapsed the number that ended while the store couldn't take renewals
   */
  record Counts(
      long granted, long renewals, long revoked, long ended, long latestEndMillis, long lapsed) {
    /** For people. */
    String line() {
      return String.format(
          Locale.ROOT,
          "leases: %d granted, %d renewals, %d revoked, %d left to end (at most %.1f s late), %d ended while renewals failed",
          granted,
          renewals,
          revoked,
          ended,
          latestEndMillis / 1e3,
          lapsed);
    }
  }

  synchronized void granted() {
    granted++;
  }

  synchronized void renewed() {
    renewals++;
  }

  synchronized void revoked() {
    revoked++;
  }

  /**
   * @param lateNanos the time since it should have ended
   */
  synchronized void ended(long lateNanos) {
    ended++;
    latestNanos = Math.max(latestNanos, lateNanos);
  }

  synchronized void lapsed() {
    lapsed++;
  }

  /** Records that the store broke a promise about a lease. */
  synchronized void problem(String what) {
    problems.add(what);
  }

  synchronized List<String> problems() {
    return List.copyOf(problems);
  }

  synchronized Counts counts() {
    return new Counts(granted, renewals, revoked, ended, latestNanos / 1_000_000, lapsed);
  }
}
