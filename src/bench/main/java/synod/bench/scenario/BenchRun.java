package synod.bench.scenario;

import static synod.bench.report.Figure.MEBIBYTE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Workload;
import synod.bench.report.BenchReport;
import synod.bench.report.Figure;
import synod.bench.target.Processes;
import synod.bench.target.Servers;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.Waiting;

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

  public BenchRun {
    targets = new ArrayList<>(targets);
  }

  /** Runs all rounds, closes the clients, and leaves the servers running. */
  public void play(Rounds rounds) throws InterruptedException {
    try {
      fill();
      for (int round = rounds.first(); round <= rounds.count(); round++) {
        Duration window = round == 0 ? rounds.warmUp().dividedBy(loads.size()) : rounds.window();
        pass(round, rounds.name(round), window);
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
          Meter.fill(target, workload);
        } catch (LostException e) {
          remove(target, "while it was filled: " + e.getMessage());
        }
      }
    }
  }

  /** Runs every workload once on every target. Results of the warm-up round are not recorded. */
  private void pass(int round, String name, Duration window) throws InterruptedException {
    progress.accept(name);
    for (Load load : loads) {
      for (Target target : List.copyOf(targets)) {
        // etcd has no JIT compiler, and its memory grows with every write.
        boolean brief = round == 0 && target.name().equals(TargetName.ETCD);
        try {
          Map<Figure, Double> figures = measure(target, load, brief ? window.dividedBy(4) : window);
          if (round > 0) {
            report.add(load, target.name(), figures);
          }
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
    try (Meter meter = Meter.start(target, load, workload, outcomes)) {
      Waiting.pause(rampUp(window));
      meter.take();
      Waiting.pause(window);
      Map<Figure, Double> figures = meter.take();
      figures.put(Figure.RESIDENT, Processes.residentBytes(servers.pids()) / MEBIBYTE);
      figures.put(Figure.PEAK_RESIDENT, Processes.peakResidentBytes(servers.pids()) / MEBIBYTE);
      meter.finish();
      target.endLoad();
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

  /**
   * Returns the bytes written to disk, after waiting for background writes such as storage file
   * compactions to finish.
   */
  private double writtenWhenQuiet(Servers servers) {
    double written = Processes.writtenBytes(servers.pids());
    for (int i = 0; i < QUIET_POLLS_MAX; i++) {
      double before = written;
      Waiting.pause(QUIET_TIME);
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
  private static Duration rampUp(Duration window) {
    return Collections.min(List.of(window.dividedBy(4), RAMP_UP_MAX));
  }

  private void remove(Target target, String why) {
    targets.remove(target);
    report.markIncomplete(why + "; " + target.name() + " was skipped from then on");
    progress.accept(why);
    target.close();
  }
}
