package synod.benchmarks.scenario;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.ServerFault;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.LostException;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.Figure;
import synod.cli.io.CancellableWaits;

/**
 * Repeatedly injects a fault into a cluster's leader while clients write to the other nodes, and
 * measures how long no write succeeds.
 *
 * @param warmUp the duration of the load before the first trial
 */
public record FailoverRun(int trials, Duration warmUp) {
  /** The number of clients. Each writes without a pause, one write at a time. */
  private static final int CLIENTS = 4;

  /** The timeout after which a client abandons a write and sends the next one. */
  private static final Duration ATTEMPT = Duration.ofMillis(250);

  /** Time limit for the election of a new leader. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** How long clients write without faults, before and after each fault. */
  private static final Duration CALM = Duration.ofSeconds(1);

  /** Number of successful writes per client after which the cluster counts as recovered. */
  private static final int RECOVERED = 20;

  /**
   * Runs all trials on a healthy cluster, and restores the cluster after each.
   *
   * @param name the name of the target, which selects the client
   * @throws LostException if writes don't succeed during the warm-up
   */
  public void run(
      String name, Servers servers, ServerFault fault, Consumer<Map<Figure, Double>> results)
      throws InterruptedException {
    TargetName client = TargetName.of(name);
    try (Target target = Target.atLeader(name, servers)) {
      WorkloadRunner.warmUp(target, warmUp);
    }
    for (int trial = 1; trial <= trials; trial++) {
      Member victim = servers.leader();
      List<Driver> others =
          servers.without(victim).stream().map(node -> client.connect(List.of(node))).toList();
      try {
        results.accept(trial(others, () -> fault.strike(victim)));
      } finally {
        others.forEach(Driver::close);
      }
      fault.undo(victim);
      servers.recover();
    }
  }

  private Map<Figure, Double> trial(List<Driver> others, Runnable strike) {
    List<Driver> drivers =
        IntStream.range(0, CLIENTS).mapToObj(i -> others.get(i % others.size())).toList();
    Gaps gaps = new Gaps(CLIENTS, System.nanoTime());
    Writers writers = new Writers(drivers, Workload.small(), gaps, ATTEMPT);
    try {
      await(gaps, "not all nodes accept writes");
      gaps.restart();
      strike.run();
      await(gaps, "the remaining nodes don't accept writes after the fault");
      return Map.of(
          Figure.GAP,
          gaps.longestNanos() / 1e6,
          Figure.CLIENT_GAP,
          gaps.longestOfClientNanos() / 1e6);
    } finally {
      writers.stop();
    }
  }

  /**
   * Waits until all clients write successfully, and then lets them write for a fault-free period.
   */
  private static void await(Gaps gaps, String otherwise) {
    // Writes that succeeded while the fault was being injected prove no recovery.
    long needed = gaps.fewest() + RECOVERED;
    Retry.await(TIMEOUT, otherwise, () -> gaps.fewest() >= needed);
    CancellableWaits.pause(CALM);
  }
}
