package synod.bench.scenario;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import synod.bench.load.ClosedLoop;
import synod.bench.load.Driver;
import synod.bench.load.Generator;
import synod.bench.load.KeyAccess;
import synod.bench.load.Mix;
import synod.bench.load.OpenLoop;
import synod.bench.load.OperationKind;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Timers;
import synod.bench.load.Workload;

/**
 * A continuous load of small puts that runs during another measurement. Measures their rate, the
 * slowest put and the longest pause. Not thread-safe.
 */
final class RecoveryLoad implements AutoCloseable {
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(15);

  private final ScheduledExecutorService timer = Timers.create("bench-retries");
  private final OutcomeCounts outcomes = new OutcomeCounts();
  private final Gaps gaps = new Gaps(1, System.nanoTime());
  private final Driver driver;
  private final Generator generator;
  private long since = System.nanoTime();
  private long failedBefore;

  /**
   * Results of one interval of the load.
   *
   * @param slowestMillis the slowest put, counted from when it was due; includes those overdue at
   *     the end
   * @param pauseMillis the longest time without a success
   */
  record Stretch(double perSecond, double slowestMillis, double pauseMillis, long failures) {}

  private RecoveryLoad(Driver plain, Workload workload, int outstanding, int rate) {
    driver = plain;
    List<Driver> watched = List.of(new Watched());
    Mix puts = Mix.of(OperationKind.PUT);
    if (rate > 0) {
      generator = new OpenLoop(watched, workload.draw(puts), outcomes, outstanding, rate);
    } else {
      Workload.Source[] sources =
          IntStream.range(0, outstanding)
              .mapToObj(i -> workload.draw(puts))
              .toArray(Workload.Source[]::new);
      generator = new ClosedLoop(watched, sources, outcomes, timer);
    }
    generator.start();
  }

  /**
   * An open loop at this rate, which exposes stalls of the store.
   *
   * @param driver closed when the load is closed
   */
  static RecoveryLoad atRate(Driver driver, Workload workload, int outstandingMax, int rate) {
    return new RecoveryLoad(driver, workload, outstandingMax, rate);
  }

  /**
   * A closed loop with this many puts in flight, for full throughput.
   *
   * @param driver closed when the load is closed
   */
  static RecoveryLoad full(Driver driver, Workload workload, int outstanding) {
    return new RecoveryLoad(driver, workload, outstanding, 0);
  }

  /** The results since the last call; starts the next interval. */
  Stretch take() {
    long now = System.nanoTime();
    Histogram times = outcomes.take();
    double perSecond = times.getTotalCount() / ((now - since) / 1e9);
    generator.addOverdue(times, now);
    long pause = gaps.takeLongestNanos(now);
    long failed = outcomes.failures() - failedBefore;
    failedBefore += failed;
    since = now;
    return new Stretch(perSecond, times.getMaxValue() / 1e6, pause / 1e6, failed);
  }

  /** The latest failure; empty if there was none. */
  String lastFailure() {
    return outcomes.lastFailure();
  }

  /** Stops the load and closes the driver. */
  @Override
  public void close() {
    generator.stop();
    try {
      generator.awaitIdle(DRAIN_TIMEOUT);
    } catch (InterruptedException e) {
      // Stop without waiting any longer.
      Thread.currentThread().interrupt();
    } finally {
      timer.shutdownNow();
      driver.close();
    }
  }

  private final class Watched implements Driver {
    @Override
    public void send(KeyAccess operation, Reply reply) {
      driver.send(
          operation,
          new Reply() {
            @Override
            public void succeeded() {
              gaps.succeeded(0, System.nanoTime());
              reply.succeeded();
            }

            @Override
            public void failed(String why) {
              reply.failed(why);
            }
          });
    }

    @Override
    public void close() {
      driver.close();
    }
  }
}
