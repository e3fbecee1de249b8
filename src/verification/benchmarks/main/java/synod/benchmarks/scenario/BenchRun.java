package synod.benchmarks.scenario;

import static synod.benchmarks.report.Figure.MEBIBYTE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import synod.benchmarks.cluster.Processes;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.LostException;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.report.Figure;
import synod.cli.io.CancellableWaits;

/**
 * A benchmark run. Starts the servers, fills them with data and warms them up. Each round then runs
 * every workload on every target in turn, so that noise on the machine affects all targets. A
 * target that becomes unavailable is skipped from then on.
 *
 * @param targets the targets in the order in which they are measured; unavailable targets are
 *     removed
 */
public record BenchRun(
    List<Target> targets,
    List<Load> loads,
    Workload workload,
    BenchReport report,
    Consumer<String> progress) {

  private static final Duration RAMP_UP_MAX = Duration.ofSeconds(1);
  private static final Duration QUIET_TIME = Duration.ofMillis(200);
  private static final int QUIET_BYTES = 64 << 10;
  private static final int QUIET_POLLS_MAX = 50;

  /** A server is quiet if it uses at most this much CPU time within {@link #QUIET_TIME}. */
  private static final Duration QUIET_CPU = QUIET_TIME.dividedBy(10);

  /**
   * Servers are warm for a workload if their JIT compilers take at most this share of the CPU time.
   */
  private static final int WARM_COMPILER_PERCENT = 10;

  public BenchRun {
    targets = new ArrayList<>(targets);
  }

  /**
   * Runs all rounds, closes the clients, and leaves the servers running.
   *
   * @param warmUpPasses the maximum number of passes over all workloads before the first round
   */
  public void play(Rounds rounds, int warmUpPasses) throws InterruptedException {
    try {
      fill();
      if (!rounds.warmUp().isZero()) {
        for (Target target : List.copyOf(targets)) {
          warmUp(target, rounds, warmUpPasses);
        }
      }
      for (int round = 1; round <= rounds.count(); round++) {
        round(rounds.name(round), rounds.window());
      }
    } finally {
      targets.forEach(Target::close);
    }
  }

  /** Starts each cluster, and writes every key once. */
  private void fill() throws InterruptedException {
    Set<Servers> filled = new HashSet<>();
    for (Target target : List.copyOf(targets)) {
      if (filled.add(target.servers())) {
        target.servers().start();
        report.addVersion(target.servers().version());
        progress.accept("putting %,d keys through %s".formatted(workload.keys(), target.name()));
        try {
          WorkloadRunner.fill(target, workload);
        } catch (LostException e) {
          remove(target, "while it was filled: " + e.getMessage());
        }
      }
    }
  }

  /**
   * Repeats all workloads until the servers' compilers are quiet during each of them. A fixed time
   * is not enough: a JVM compiles a method after a number of calls, so slow workloads and slow
   * machines need longer, and each new workload invalidates code that was compiled for the others.
   */
  private void warmUp(Target target, Rounds rounds, int passes) throws InterruptedException {
    Duration full = rounds.warmUpOf(target.name()).dividedBy(loads.size());
    Duration check = Collections.min(List.of(full, rounds.window()));
    Set<Load> cold = new HashSet<>(loads);
    try {
      for (int pass = 1; pass <= passes && !cold.isEmpty(); pass++) {
        progress.accept("warm-up of " + target.name() + ", pass " + pass);
        for (Load load : loads) {
          Duration window = cold.remove(load) ? full : check;
          if (!isWarm(measure(target, load, window))) {
            cold.add(load);
          }
        }
      }
    } catch (LostException e) {
      remove(target, "in the warm-up: " + e.getMessage());
    }
  }

  /** Whether the compilers were quiet during a measurement, or their share is unknown. */
  static boolean isWarm(Map<Figure, Double> figures) {
    double percent = figures.get(Figure.JIT);
    return Double.isNaN(percent) || percent <= WARM_COMPILER_PERCENT;
  }

  /** Measures every workload once on every target. */
  private void round(String name, Duration window) throws InterruptedException {
    progress.accept(name);
    for (Load load : loads) {
      for (Target target : List.copyOf(targets)) {
        try {
          report.add(load, target.name(), measure(target, load, window));
        } catch (LostException e) {
          remove(target, "in " + name + " at " + load.label() + ": " + e.getMessage());
        }
      }
    }
  }

  /**
   * Runs a workload for the ramp-up time plus the measurement window, and then waits for the
   * in-flight operations to finish.
   */
  private Map<Figure, Double> measure(Target target, Load load, Duration window)
      throws InterruptedException {
    Servers servers = target.servers();
    // Read the counters while the servers are idle, so that the difference covers exactly this
    // workload.
    Servers.Counters before = servers.counters();
    double writtenBefore = Processes.writtenBytes(servers.pids());
    long putBefore = workload.bytesPut();
    OutcomeCounts outcomes = new OutcomeCounts();
    try (WorkloadRunner meter = WorkloadRunner.start(target, load, workload, outcomes)) {
      CancellableWaits.pause(rampUp(window));
      Servers.CpuTime cpu = servers.cpuTime();
      meter.take();
      CancellableWaits.pause(window);
      Map<Figure, Double> figures = meter.take();
      figures.put(Figure.JIT, servers.cpuTime().compilerPercentSince(cpu));
      figures.put(Figure.RESIDENT, Processes.residentBytes(servers.pids()) / MEBIBYTE);
      figures.put(Figure.PEAK_RESIDENT, Processes.peakResidentBytes(servers.pids()) / MEBIBYTE);
      meter.finish();
      target.endLoad();
      awaitQuietCpu(servers);
      long put = workload.bytesPut() - putBefore;
      if (put > 0 && !Double.isNaN(writtenBefore)) {
        figures.put(Figure.WRITTEN, (writtenWhenQuiet(servers) - writtenBefore) / put);
      }
      Servers.Counters after = servers.counters();
      figures.put(Figure.FLUSHES, (after.flushes() - before.flushes()) / outcomes.successes());
      figures.put(Figure.ELECTIONS, after.elections() - before.elections());
      return figures;
    }
  }

  /** Waits for the compilations and compactions that a workload left, which would slow the next. */
  private static void awaitQuietCpu(Servers servers) {
    List<Long> pids = servers.pids();
    double used = Processes.cpuNanos(pids);
    for (int i = 0; i < QUIET_POLLS_MAX && !Double.isNaN(used); i++) {
      double before = used;
      CancellableWaits.pause(QUIET_TIME);
      used = Processes.cpuNanos(pids);
      if (used - before <= QUIET_CPU.multipliedBy(pids.size()).toNanos()) {
        return;
      }
    }
  }

  /**
   * Returns the bytes written to disk, after waiting for background writes such as storage file
   * compactions to finish.
   */
  private double writtenWhenQuiet(Servers servers) {
    double written = Processes.writtenBytes(servers.pids());
    for (int i = 0; i < QUIET_POLLS_MAX; i++) {
      double before = written;
      CancellableWaits.pause(QUIET_TIME);
      written = Processes.writtenBytes(servers.pids());
      if (written - before < QUIET_BYTES) {
        break;
      }
    }
    return written;
  }

  /**
   * Returns the unmeasured ramp-up time before a measurement window: a quarter of the window, up to
   * a maximum.
   */
  static Duration rampUp(Duration window) {
    return Collections.min(List.of(window.dividedBy(4), RAMP_UP_MAX));
  }

  private void remove(Target target, String why) {
    targets.remove(target);
    report.markIncomplete(why + "; " + target.name() + " was skipped from then on");
    progress.accept(why);
    target.close();
  }
}
