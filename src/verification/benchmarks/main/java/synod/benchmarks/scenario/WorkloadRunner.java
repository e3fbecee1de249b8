package synod.benchmarks.scenario;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import synod.benchmarks.cluster.Processes;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.load.ClosedLoop;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.Generator;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.LostException;
import synod.benchmarks.load.OpenLoop;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.Figure;
import synod.cli.io.CancellableWaits;

/**
 * Runs a workload against a target until this meter is closed, and reports metrics per interval.
 * Not thread-safe.
 */
final class WorkloadRunner implements AutoCloseable {
  /** Time limit for a stopped workload to finish, and for a running workload to make progress. */
  static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int FILLERS = 128;

  /**
   * Maximum total size of the values in flight while the store is being filled, in bytes. If more
   * data were in flight, writes would time out on a slow disk.
   */
  private static final int FILL_BYTES = 4 << 20;

  private final Target target;
  private final OutcomeCounts outcomes;
  private final Generator generator;
  private Reading last;

  /** Counter readings at one moment, with times in nanoseconds. */
  private record Reading(double serverCpu, double clientCpu, long failures, long nanos) {}

  private WorkloadRunner(Target target, OutcomeCounts outcomes, Generator generator) {
    this.target = target;
    this.outcomes = outcomes;
    this.generator = generator;
    last = read();
    generator.start();
  }

  /** Connects the client and starts the workload. */
  static WorkloadRunner start(Target target, Load load, Workload workload, OutcomeCounts outcomes) {
    Driver client = target.client();
    client.begin(load);
    if (load.isOpen()) {
      Workload.Source source = workload.draw(load.kind());
      return new WorkloadRunner(
          target,
          outcomes,
          new OpenLoop(client, source, outcomes, load.outstanding(), load.rate()));
    }
    List<Workload.Source> sources = workload.draw(load.kind(), load.outstanding());
    return new WorkloadRunner(target, outcomes, new ClosedLoop(List.of(client), sources, outcomes));
  }

  /** Runs puts without measuring them, so that the JVMs of the client and the servers compile. */
  static void warmUp(Target target, Duration time) throws InterruptedException {
    try (WorkloadRunner meter =
        start(target, Load.puts(64, 0), Workload.small(), new OutcomeCounts())) {
      CancellableWaits.pause(time);
      meter.finish();
    }
  }

  /** Writes every key once. */
  static void fill(Target target, Workload workload) throws InterruptedException {
    OutcomeCounts outcomes = new OutcomeCounts();
    int fillers = Math.max(1, Math.min(FILLERS, FILL_BYTES / Math.max(1, workload.valueBytes())));
    List<Workload.Source> sources = Collections.nCopies(fillers, workload.fill());
    ClosedLoop loop = new ClosedLoop(List.of(target.client()), sources, outcomes);
    try (WorkloadRunner meter = new WorkloadRunner(target, outcomes, loop)) {
      long before = -1;
      long changedAt = System.nanoTime();
      while (!loop.awaitIdle(POLL)) {
        long done = outcomes.successes();

        if (done != before) {
          before = done;
          changedAt = System.nanoTime();
        } else if (System.nanoTime() - changedAt > TIMEOUT.toNanos()) {
          throw meter.lost("accepts no writes");
        }
      }
    }
  }

  /**
   * Returns the metrics since the previous call (or since the start), and begins the next interval.
   * The latencies include overdue operations, and are omitted if there were no operations.
   */
  Map<Figure, Double> take() {
    Reading now = read();
    Histogram times = outcomes.take();
    long done = times.getTotalCount();
    generator.addOverdue(times, now.nanos());
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    figures.put(Figure.RATE, done / ((now.nanos() - last.nanos()) / 1e9));
    if (times.getTotalCount() > 0) {
      figures.put(Figure.P50, times.getValueAtPercentile(50) / 1e3);
      figures.put(Figure.P90, times.getValueAtPercentile(90) / 1e3);
      figures.put(Figure.P99, times.getValueAtPercentile(99) / 1e3);
      figures.put(Figure.P999, times.getValueAtPercentile(99.9) / 1e3);
      figures.put(Figure.MAX, times.getMaxValue() / 1e3);
    }
    // Milliseconds per 1,000 operations equal microseconds per operation.
    double server = done == 0 ? Double.NaN : (now.serverCpu() - last.serverCpu()) / 1e3 / done;
    double client = done == 0 ? Double.NaN : (now.clientCpu() - last.clientCpu()) / 1e3 / done;
    figures.put(Figure.SERVER_CPU, server);
    figures.put(Figure.CLIENT_CPU, client);
    figures.put(Figure.CPU, server + client);
    figures.put(Figure.FAILED, (double) (now.failures() - last.failures()));
    last = now;
    return figures;
  }

  private Reading read() {
    return new Reading(
        Processes.cpuNanos(target.servers().pids()),
        Processes.cpuNanos(List.of(ProcessHandle.current().pid())),
        outcomes.failures(),
        System.nanoTime());
  }

  /**
   * Stops the workload, and returns whether all in-flight operations finished within the timeout.
   */
  boolean drain() throws InterruptedException {
    generator.stop();
    return generator.awaitIdle(TIMEOUT);
  }

  /**
   * Stops the workload, and waits for the operations in flight.
   *
   * @throws LostException if no operation has succeeded, or an operation gets no answer
   */
  void finish() throws InterruptedException {
    require(drain(), "left operations without an answer");
    require(outcomes.successes() > 0, "did nothing");
  }

  /**
   * Checks that the target is still available.
   *
   * @param otherwise the symptom to report after the target's name
   * @throws LostException if the condition doesn't hold or a server has exited
   */
  void require(boolean holds, String otherwise) {
    if (!holds || target.servers().problem().isPresent()) {
      throw lost(holds ? "is no longer healthy" : otherwise);
    }
  }

  private LostException lost(String what) {
    StringBuilder message = new StringBuilder(target.name()).append(' ').append(what);
    target.servers().problem().ifPresent(problem -> message.append("; ").append(problem));
    outcomes.lastFailure().ifPresent(why -> message.append("; the last failure: ").append(why));
    return new LostException(message.toString());
  }

  /** Stops the workload without waiting for in-flight operations. */
  @Override
  public void close() {
    generator.stop();
  }
}
