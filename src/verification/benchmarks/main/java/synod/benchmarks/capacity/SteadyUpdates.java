package synod.benchmarks.capacity;

import java.time.Duration;
import java.util.Locale;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.Driver;
import synod.benchmarks.load.KeyAccess;
import synod.benchmarks.load.OpenLoop;
import synod.benchmarks.load.OperationKind;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;

/**
 * Overwrites random keys at a fixed rate through one member, from its creation until it is closed.
 * Latencies are measured from the time at which an update was due.
 */
final class SteadyUpdates implements AutoCloseable {
  private static final int MAX_IN_FLIGHT = 256;
  private static final Duration DRAIN_TIME = Duration.ofSeconds(10);

  private final OutcomeCounts outcomes = new OutcomeCounts();
  private final Driver driver;
  private final OpenLoop loop;
  private long failuresBefore;

  /** The updates of a period. Latencies include the updates that were unfinished at its end. */
  record Latencies(Histogram nanos, long failures, String lastFailure) {
    long p99Nanos() {
      return nanos.getValueAtPercentile(99);
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d updates with p50 %.1f ms, p99 %.1f ms, max %.1f ms, %d failed%s",
          nanos.getTotalCount(),
          nanos.getValueAtPercentile(50) / 1e6,
          p99Nanos() / 1e6,
          nanos.getMaxValue() / 1e6,
          failures,
          failures == 0 ? "" : " (" + lastFailure + ")");
    }
  }

  SteadyUpdates(CapacityPlan plan, Member member, long seed) {
    DataSet data = plan.data();
    SplittableRandom random = new SplittableRandom(seed);
    Workload.Source updates =
        () -> {
          byte[] key = DataSet.key(random.nextLong(data.keys()));
          return new KeyAccess(OperationKind.PUT, key, data.value(key, random));
        };
    driver = new EtcdDriver(member);
    loop = new OpenLoop(driver, updates, outcomes, MAX_IN_FLIGHT, plan.rate());
    loop.start();
  }

  long successes() {
    return outcomes.successes();
  }

  /** Returns the updates since the previous call. */
  Latencies take() {
    Histogram nanos = outcomes.take();
    loop.addOverdue(nanos, System.nanoTime());
    long failures = outcomes.failures() - failuresBefore;
    failuresBefore += failures;
    return new Latencies(nanos, failures, outcomes.lastFailure().orElse(""));
  }

  @Override
  public void close() {
    loop.stop();
    try {
      loop.awaitIdle(DRAIN_TIME);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      driver.close();
    }
  }
}
