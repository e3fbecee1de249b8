package synod.lab.torture;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import synod.lab.workload.RunReport;

/** Counts the outcomes of the leases held by all clients. Thread-safe. */
final class LeaseTally {
  /** The violations of a lease guarantee. */
  final Queue<String> problems = new ConcurrentLinkedQueue<>();

  final AtomicLong granted = new AtomicLong();
  final AtomicLong renewals = new AtomicLong();
  final AtomicLong revoked = new AtomicLong();

  /** The number of leases that expired while the cluster could not process renewals. */
  final AtomicLong lapsed = new AtomicLong();

  /** For each lease that was deliberately left to expire, the time by which it outlived its TTL. */
  final Queue<Long> lateMillis = new ConcurrentLinkedQueue<>();

  private record Counts(
      long granted, long renewals, long revoked, long ended, long latestEndMillis, long lapsed) {}

  void addTo(RunReport report) {
    int ended = lateMillis.size();
    long latest = lateMillis.stream().reduce(0L, Math::max);
    report.line(
        "leases: %s granted, %s renewals, %s revoked, %d left to expire (at most %.1f s late), %s expired while renewals failed",
        granted, renewals, revoked, ended, latest / 1e3, lapsed);
    report.field(
        "leases",
        new Counts(granted.get(), renewals.get(), revoked.get(), ended, latest, lapsed.get()));
    problems.forEach(report::problem);
  }
}
