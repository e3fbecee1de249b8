package synod.bench.scenario;

import java.util.Map;
import synod.bench.load.Load;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.target.Target;

/**
 * A continuous workload of small puts that runs in the background of another measurement. Measures
 * the put rate, the highest latency and the longest pause. Not thread-safe.
 */
final class RecoveryLoad implements AutoCloseable {
  private final Gaps gaps = new Gaps(1, System.nanoTime());
  private final OutcomeCounts outcomes =
      new OutcomeCounts(() -> gaps.succeeded(0, System.nanoTime()));
  private final Target target;
  private final Meter meter;

  /**
   * Results of one interval of the workload.
   *
   * @param slowestMillis the highest put latency, measured from when the put was due; includes puts
   *     that are overdue at the end of the interval
   * @param pauseMillis the longest time without a successful put
   */
  record Stretch(double perSecond, double slowestMillis, double pauseMillis, long failures) {}

  /** Starts the workload. Closing this object also closes the target's clients. */
  RecoveryLoad(Target target, Load load, Workload workload) {
    this.target = target;
    this.meter = Meter.start(target, load, workload, outcomes);
  }

  /** Returns the results since the previous call, and starts the next interval. */
  Stretch take() {
    Map<Figure, Double> figures = meter.take();
    return new Stretch(
        figures.get(Figure.RATE),
        figures.getOrDefault(Figure.MAX, 0.0) / 1e3,
        gaps.takeLongestNanos(System.nanoTime()) / 1e6,
        figures.get(Figure.FAILED).longValue());
  }

  /** Returns a description of the most recent failure, or an empty string if there was none. */
  String lastFailure() {
    return outcomes.lastFailure();
  }

  @Override
  public void close() {
    try {
      meter.drain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      target.close();
    }
  }
}
