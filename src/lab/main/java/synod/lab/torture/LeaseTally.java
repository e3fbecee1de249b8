package synod.lab.torture;

import java.util.ArrayList;
import java.util.List;
import synod.lab.workload.RunReport;

/** Counts the outcomes of the leases held by all clients. Thread-safe. */
final class LeaseTally {
  private final List<String> problems = new ArrayList<>();
  private long granted;
  private long renewals;
  private long revoked;
  private long ended;
  private long lapsed;
  private long latestNanos;

  /**
   * @param ended the number of leases that were deliberately allowed to expire
   * @param latestEndMillis the longest time by which such a lease outlived its TTL
   * @param lapsed the number of leases that expired while the cluster could not process renewals
   */
  record Counts(
      long granted, long renewals, long revoked, long ended, long latestEndMillis, long lapsed) {}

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
   * @param lateNanos the time since the lease should have expired
   */
  synchronized void ended(long lateNanos) {
    ended++;
    latestNanos = Math.max(latestNanos, lateNanos);
  }

  synchronized void lapsed() {
    lapsed++;
  }

  /** Records a violation of a lease guarantee. */
  synchronized void problem(String what) {
    problems.add(what);
  }

  synchronized void addTo(RunReport report) {
    long latestMillis = latestNanos / 1_000_000;
    report.line(
        "leases: %d granted, %d renewals, %d revoked, %d left to expire (at most %.1f s late), %d expired while renewals failed",
        granted, renewals, revoked, ended, latestMillis / 1e3, lapsed);
    report.field("leases", new Counts(granted, renewals, revoked, ended, latestMillis, lapsed));
    problems.forEach(report::problem);
  }
}
