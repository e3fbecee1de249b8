package synod.bench.scenario;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import synod.bench.load.ClosedLoop;
import synod.bench.load.Driver;
import synod.bench.load.Generator;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.OpenLoop;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Timers;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.report.Measurement;
import synod.bench.target.Processes;
import synod.bench.target.Servers;
import synod.bench.target.Target;

/** Runs one load on one target for a while, and measures it. Not thread-safe. */
final class Meter implements AutoCloseable {
  /** Time limit for a stopped load to finish. */
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(15);

  /** The ramp-up before each window takes a quarter of the window, up to the maximum below. */
  private static final int SETTLING = 4;

  private static final Duration SETTLING_MAX = Duration.ofSeconds(1);
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final int FILLERS = 128;

  /**
   * Limit on value bytes in flight while the store is filled: with more, writes on a slow disk
   * would time out.
   */
  private static final int FILL_BYTES = 4 << 20;

  private static final double THOUSAND_PER_MILLION = 1e-3;

  private final Workload workload;
  private final List<Long> client = List.of(ProcessHandle.current().pid());
  private final ScheduledExecutorService timer = Timers.create("bench-retries");

  /** Counter readings at one moment. */
  record Reading(long nanos, OptionalLong serverCpu, OptionalLong clientCpu) {}

  Meter(Workload workload) {
    this.workload = workload;
  }

  /**
   * Writes every key once.
   *
   * @param meanwhile called periodically
   */
  void fill(Target target, Runnable meanwhile) throws LostException, InterruptedException {
    OutcomeCounts outcomes = new OutcomeCounts();
    Workload.Source all = workload.fill();
    int fillers = Math.max(1, Math.min(FILLERS, FILL_BYTES / Math.max(1, workload.valueBytes())));
    List<Driver> clients = clients(target, 1, fillers);
    ClosedLoop loop = new ClosedLoop(clients, sources(fillers, all), outcomes, timer);
    loop.start();
    long before = -1;
    long changedAt = System.nanoTime();
    while (!loop.awaitIdle(LOOK)) {
      long done = outcomes.successes();
      meanwhile.run();
      if (done != before) {
        before = done;
        changedAt = System.nanoTime();
      } else if (System.nanoTime() - changedAt > DRAIN_TIMEOUT.toNanos()) {
        throw lost(target, outcomes, "accepts no writes");
      }
    }
  }

  /** The target's first clients, prepared for their shares of the operations in flight. */
  private static List<Driver> clients(Target target, int count, int outstanding) {
    List<Driver> clients = target.clients(count);
    clients.forEach(client -> client.prepare((outstanding + count - 1) / count));
    return clients;
  }

  private static Workload.Source[] sources(int count, Workload.Source shared) {
    return IntStream.range(0, count).mapToObj(i -> shared).toArray(Workload.Source[]::new);
  }

  /**
   * Runs a load for its ramp-up and the measured window, then stops it and waits for it to drain.
   *
   * @param meanwhile called periodically
   * @throws LostException if the target becomes unavailable
   */
  Measurement measure(Target target, Load load, int round, Duration window, Runnable meanwhile)
      throws LostException, InterruptedException {
    OutcomeCounts outcomes = new OutcomeCounts();
    Generator generator = generator(target, load, outcomes);
    Servers.Counters countersBefore = target.servers().counters();
    generator.start();
    Duration settling = window.dividedBy(SETTLING);
    sleep(settling.compareTo(SETTLING_MAX) < 0 ? settling : SETTLING_MAX, meanwhile);
    outcomes.take();
    long failedBefore = outcomes.failures();
    Reading before = read(target);
    sleep(window, meanwhile);
    Reading after = read(target);
    Histogram times = outcomes.take();
    long done = times.getTotalCount();
    generator.addOverdue(times, after.nanos());
    long failed = outcomes.failures() - failedBefore;
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    addMemory(figures, target.servers().pids());
    generator.stop();
    boolean idle = generator.awaitIdle(DRAIN_TIMEOUT);
    if (done == 0) {
      throw lost(target, outcomes, "did nothing for " + window.toMillis() + " ms");
    }
    if (!idle) {
      throw lost(target, outcomes, "left operations without an answer");
    }
    if (target.servers().problem().isPresent()) {
      throw lost(target, outcomes, "is not healthy any more");
    }
    addTimes(figures, times, done / ((after.nanos() - before.nanos()) / 1e9));
    addCpu(figures, before, after, done);
    figures.put(Figure.FAILED, (double) failed);
    addCounters(figures, countersBefore, target.servers().counters(), outcomes.successes());
    return new Measurement(target.name(), load, round, figures);
  }

  /** Connects the load's clients, and creates its generator without starting it. */
  Generator generator(Target target, Load load, OutcomeCounts outcomes) {
    List<Driver> clients = clients(target, load.clients(), load.outstanding());
    if (load.isOpen()) {
      return new OpenLoop(
          clients, workload.draw(load.mix()), outcomes, load.outstanding(), load.rate());
    }
    Workload.Source[] sources =
        IntStream.range(0, load.outstanding())
            .mapToObj(i -> workload.draw(load.mix()))
            .toArray(Workload.Source[]::new);
    return new ClosedLoop(clients, sources, outcomes, timer);
  }

  /**
   * Creates the exception for a target that has become unavailable, with the last failure.
   *
   * @param what the evidence, following the target's name
   */
  static LostException lost(Target target, OutcomeCounts outcomes, String what) {
    StringBuilder message = new StringBuilder(target.name()).append(' ').append(what);
    target.servers().problem().ifPresent(problem -> message.append("; ").append(problem));
    if (!outcomes.lastFailure().isEmpty()) {
      message.append("; the last failure: ").append(outcomes.lastFailure());
    }
    return new LostException(message.toString());
  }

  static void sleep(Duration duration, Runnable meanwhile) throws InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
      meanwhile.run();
      TimeUnit.NANOSECONDS.sleep(Math.min(left, LOOK.toNanos()));
    }
  }

  Reading read(Target target) {
    return new Reading(
        System.nanoTime(), Processes.cpuNanos(target.servers().pids()), Processes.cpuNanos(client));
  }

  private static void addMemory(Map<Figure, Double> figures, List<Long> servers) {
    figures.put(Figure.RESIDENT, mebibytes(Processes.residentBytes(servers)));
    figures.put(Figure.PEAK_RESIDENT, mebibytes(Processes.peakResidentBytes(servers)));
  }

  private static double mebibytes(OptionalLong bytes) {
    return bytes.isPresent() ? bytes.getAsLong() / (double) (1 << 20) : Double.NaN;
  }

  static void addTimes(Map<Figure, Double> figures, Histogram times, double perSecond) {
    figures.put(Figure.RATE, perSecond);
    figures.put(Figure.P50, times.getValueAtPercentile(50) / 1e3);
    figures.put(Figure.P90, times.getValueAtPercentile(90) / 1e3);
    figures.put(Figure.P99, times.getValueAtPercentile(99) / 1e3);
    figures.put(Figure.P999, times.getValueAtPercentile(99.9) / 1e3);
    figures.put(Figure.MAX, times.getMaxValue() / 1e3);
  }

  /**
   * Adds processor time per 1,000 operations. Nanoseconds per operation equal milliseconds per
   * million.
   */
  static void addCpu(Map<Figure, Double> figures, Reading before, Reading after, long operations) {
    double server = perOperation(before.serverCpu(), after.serverCpu(), operations);
    double client = perOperation(before.clientCpu(), after.clientCpu(), operations);
    figures.put(Figure.SERVER_CPU, server * THOUSAND_PER_MILLION);
    figures.put(Figure.CLIENT_CPU, client * THOUSAND_PER_MILLION);
    figures.put(Figure.CPU, (server + client) * THOUSAND_PER_MILLION);
  }

  /**
   * Must be called while the servers are idle, so that the counters cover exactly the load's
   * operations.
   */
  private static void addCounters(
      Map<Figure, Double> figures,
      Servers.Counters before,
      Servers.Counters after,
      long operations) {
    figures.put(Figure.FLUSHES, perOperation(before.flushes(), after.flushes(), operations));
    figures.put(Figure.ELECTIONS, perOperation(before.elections(), after.elections(), 1));
  }

  private static double perOperation(OptionalLong before, OptionalLong after, long operations) {
    return before.isPresent() && after.isPresent() && operations > 0
        ? (after.getAsLong() - before.getAsLong()) / (double) operations
        : Double.NaN;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
