package synod.benchmarks.scenario;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import synod.benchmarks.cluster.Processes;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.Figure;
import synod.benchmarks.report.FigureReport;
import synod.cli.io.CancellableWaits;

/**
 * Measures new clusters: the time to the first write, the resource use of idle nodes, and the first
 * period under load. Every measurement has its own cluster, and no other cluster runs meanwhile.
 *
 * @param name the name of the target
 * @param clusters prepares a cluster with the given number of nodes
 */
public record StartRun(String name, IntFunction<Servers> clusters, FigureReport report) {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);
  private static final Duration ATTEMPT = Duration.ofMillis(250);

  /** Warms up the load generator on a cluster that is then discarded. */
  public void warmUp(Duration time) throws InterruptedException {
    try (Servers servers = clusters.apply(1);
        Target target = Target.atLeader(name, servers)) {
      firstWriteNanos(servers);
      servers.start();
      report.addVersion(servers.version());
      WorkloadRunner.warmUp(target, time);
    }
  }

  /**
   * Measures one start.
   *
   * @param idle how long the cluster then stays idle, with its CPU use measured during the second
   *     half; zero to skip this
   */
  public void start(int nodes, Duration idle) {
    String label = nodes == 1 ? "1 node" : nodes + " nodes";
    try (Servers servers = clusters.apply(nodes)) {
      report.add(label, name, Map.of(Figure.FIRST_WRITE, firstWriteNanos(servers) / 1e9));
      if (!idle.isZero()) {
        Duration half = idle.dividedBy(2);
        CancellableWaits.pause(half);
        double before = Processes.cpuNanos(servers.pids());
        CancellableWaits.pause(half);
        servers.requireRunning();
        double cpu = (Processes.cpuNanos(servers.pids()) - before) / half.toNanos() / nodes;
        double resident = Processes.residentBytes(servers.pids()) / Figure.MEBIBYTE;
        report.add(label, name, Map.of(Figure.IDLE_CPU, 100 * cpu, Figure.RESIDENT, resident));
      }
    }
  }

  /** Launches the processes, and returns the time until the first node acknowledges a write. */
  private long firstWriteNanos(Servers servers) {
    Member first = servers.members().get(0);
    Workload workload = Workload.small();
    long start = System.nanoTime();
    servers.launch();
    // Wait for the port, because gRPC would pause for a second after a refused connection.
    Retry.await(TIMEOUT, first.name() + " doesn't listen", () -> listens(servers, first));
    try (Driver driver = TargetName.of(name).connect(List.of(first))) {
      Gaps gaps = new Gaps(1, start);
      Writers writers = new Writers(List.of(driver), workload, gaps, ATTEMPT);
      try {
        Retry.await(TIMEOUT, first.name() + " accepts no writes", () -> gaps.fewest() > 0);
      } finally {
        writers.stop();
      }
      return gaps.firstNanos() - start;
    }
  }

  private static boolean listens(Servers servers, Member member) throws IOException {
    servers.requireRunning();
    SocketChannel.open(member.address()).close();
    return true;
  }

  /**
   * Runs a load from the moment at which all nodes of a new cluster are available.
   *
   * @param ends the ends of the reported intervals, in twelfths of the period
   */
  public void cold(int nodes, Load load, Duration period, List<Integer> ends)
      throws InterruptedException {
    try (Servers servers = clusters.apply(nodes);
        Target target = Target.atLeader(name, servers)) {
      servers.start();
      try (WorkloadRunner meter =
          WorkloadRunner.start(target, load, Workload.small(), new OutcomeCounts())) {
        double from = 0;
        for (int twelfths : ends) {
          double to = period.toMillis() * twelfths / 12e3;
          CancellableWaits.pause(Duration.ofMillis(Math.round(1e3 * (to - from))));
          Map<Figure, Double> figures = meter.take();
          figures.keySet().retainAll(Set.of(Figure.RATE, Figure.P50, Figure.P99, Figure.FAILED));
          DecimalFormat plain =
              new DecimalFormat("0.##", DecimalFormatSymbols.getInstance(Locale.ROOT));
          report.add(
              "%s%s, %s to %s s"
                  .formatted(
                      load.label(),
                      nodes == 1 ? " at 1 node" : "",
                      plain.format(from),
                      plain.format(to)),
              name,
              figures);
          from = to;
        }
        meter.finish();
      }
    }
  }
}
