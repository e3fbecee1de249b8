package synod.bench.scenario;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import synod.bench.load.Driver;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.target.ServerFault;

/**
 * Repeatedly fails a cluster's leader while clients write at the other nodes, and measures how long
 * no write succeeded.
 */
public final class FailoverRun {
  /** Time limit for the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Time that clients write undisturbed, before and after each fault. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** Number of successful writes per client after which the cluster counts as recovered. */
  private static final int RECOVERED = 20;

  private static final long LOOK_MILLIS = 10;

  private final Workload workload;
  private final int clients;
  private final Duration attempt;
  private final ProgressBar progress;

  /**
   * Result of one failover.
   *
   * @param gapMillis the longest time in which no client succeeded
   * @param clientGapMillis the longest time in which a single client did not succeed
   */
  record Trial(double gapMillis, double clientGapMillis) {}

  /**
   * @param attempt time after which a client gives up on a write and tries another
   */
  public FailoverRun(Workload workload, int clients, Duration attempt, ProgressBar progress) {
    this.workload = workload;
    this.clients = clients;
    this.attempt = attempt;
    this.progress = progress;
  }

  /**
   * Runs one trial on a healthy cluster, and restores it afterwards.
   *
   * @throws LostException if writes don't succeed before or after the fault
   */
  public Trial run(ServerFault fault) throws LostException, InterruptedException {
    List<Driver> left = fault.aim();
    List<Driver> drivers = new ArrayList<>();
    IntStream.range(0, clients).forEach(i -> drivers.add(left.get(i % left.size())));
    Gaps gaps = new Gaps(clients, System.nanoTime());
    Writers writers = new Writers(drivers, workload, gaps, attempt);
    try {
      await(gaps, fault.target() + " doesn't accept writes at all nodes");
      TimeUnit.NANOSECONDS.sleep(CALM.toNanos());
      gaps.restart();
      fault.strike();
      await(
          gaps,
          fault.target()
              + " accepts no writes at the remaining nodes since the loss of its leader");
      TimeUnit.NANOSECONDS.sleep(CALM.toNanos());
      return new Trial(gaps.longestNanos() / 1e6, gaps.longestOfClientNanos() / 1e6);
    } finally {
      writers.stop();
    }
  }

  private void await(Gaps gaps, String otherwise) throws LostException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (gaps.fewest() < RECOVERED) {
      if (System.nanoTime() - deadline > 0) {
        throw new LostException(otherwise + " (for " + TIMEOUT.toSeconds() + " s)");
      }
      progress.show();
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    }
  }
}
