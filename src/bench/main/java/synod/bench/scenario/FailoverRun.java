package synod.bench.scenario;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import synod.bench.load.Driver;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.FailoverReport.Trial;
import synod.bench.target.ServerFault;
import synod.bench.target.Servers;
import synod.bench.target.Servers.Member;

/**
 * Repeatedly injects a fault into a cluster's leader while clients write to the other nodes, and
 * measures how long no write succeeds.
 *
 * @param attempt the timeout after which a client abandons a write and sends the next one
 */
public record FailoverRun(
    Workload workload, int clients, Duration attempt, int trials, ProgressBar progress) {
  /** Time limit for the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** How long clients write without faults, before and after each fault. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** Number of successful writes per client after which the cluster counts as recovered. */
  private static final int RECOVERED = 20;

  private static final Duration POLL = Duration.ofMillis(10);

  /**
   * Runs all trials on a healthy cluster, and restores the cluster after each.
   *
   * @param beginning called before each trial with its number, starting at 1
   * @throws LostException if writes don't succeed before or after a fault
   */
  public void run(
      Servers servers, ServerFault fault, IntConsumer beginning, Consumer<Trial> results)
      throws LostException, InterruptedException {
    Map<String, Driver> drivers = new LinkedHashMap<>();
    try {
      servers.members().forEach(member -> drivers.put(member.name(), servers.connect(member)));
      fault.prepare();
      for (int trial = 1; trial <= trials; trial++) {
        beginning.accept(trial);
        Member victim = fault.pick(servers);
        List<Driver> others =
            drivers.values().stream().filter(each -> each != drivers.get(victim.name())).toList();
        results.accept(trial(others, () -> fault.strike(victim)));
        fault.undo(victim);
        servers.recover(progress::step);
      }
    } finally {
      drivers.values().forEach(Driver::close);
    }
  }

  private Trial trial(List<Driver> others, Runnable strike)
      throws LostException, InterruptedException {
    List<Driver> drivers =
        IntStream.range(0, clients).mapToObj(i -> others.get(i % others.size())).toList();
    Gaps gaps = new Gaps(clients, System.nanoTime());
    Writers writers = new Writers(drivers, workload, gaps, attempt);
    try {
      await(gaps, "not all nodes accept writes");
      gaps.restart();
      strike.run();
      await(gaps, "the remaining nodes don't accept writes after the fault");
      return new Trial(gaps.longestNanos() / 1e6, gaps.longestOfClientNanos() / 1e6);
    } finally {
      writers.stop();
    }
  }

  /**
   * Waits until all clients write successfully, and then lets them write for a fault-free period.
   */
  private void await(Gaps gaps, String otherwise) throws LostException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (gaps.fewest() < RECOVERED) {
      if (System.nanoTime() - deadline > 0) {
        throw new LostException(otherwise + " (for " + TIMEOUT.toSeconds() + " s)");
      }
      progress.sleep(POLL);
    }
    progress.sleep(CALM);
  }
}
