package synod.bench.scenario;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.report.SoakReport;
import synod.bench.report.SoakSample;
import synod.bench.target.Target;

/**
 * Runs a workload against a store for a long time, and samples the store's resource usage.
 *
 * @param gauges supplies each node's metrics, by node name
 */
public record Soak(
    Target target,
    Supplier<Map<String, Map<Figure, Double>>> gauges,
    SoakReport report,
    Consumer<String> progress) {
  /**
   * Writes every key once, and then runs the workload.
   *
   * @param every the sampling interval
   * @throws LostException if the store becomes unavailable or unhealthy
   */
  public void run(Load load, Workload workload, Duration duration, Duration every)
      throws InterruptedException {
    progress.accept("putting the keys");
    Meter.fill(target, workload);
    double elections = target.servers().counters().elections();
    progress.accept(load.label());

    try (Meter meter = Meter.start(target, load, workload, new OutcomeCounts())) {
      sample(meter, duration, every);
      meter.finish();
    } finally {
      report.elections(target.servers().counters().elections() - elections);
    }
  }

  private void sample(Meter meter, Duration duration, Duration every) throws InterruptedException {
    long start = System.nanoTime();
    long sampled = start;
    long succeeded = start;
    while (start + duration.toNanos() - sampled >= every.toNanos() / 2) {
      // Measure the interval from the previous sample, so that a late sample doesn't shorten the
      // next interval.
      TimeUnit.NANOSECONDS.sleep(sampled + every.toNanos() - System.nanoTime());
      sampled = System.nanoTime();
      double seconds = (sampled - start) / 1e9;
      Map<Figure, Double> store = meter.take();
      report.add(new SoakSample(seconds, store, gauges.get()));
      if (store.get(Figure.RATE) > 0) {
        succeeded = sampled;
      }
      try {
        meter.require(
            sampled - succeeded <= Meter.TIMEOUT.toNanos(),
            "completed no operation for " + Meter.TIMEOUT.toSeconds() + " s");
      } catch (LostException e) {
        throw new LostException("after %.0f s: %s".formatted(seconds, e.getMessage()));
      }
    }
  }
}
