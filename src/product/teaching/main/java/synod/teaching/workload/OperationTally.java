package synod.teaching.workload;

import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Counts the operations of all clients, and measures their latency. Thread-safe. */
public final class OperationTally {
  /** Kinds of operations. */
  public enum Kind {
    PUT,
    GET,
    DELETE,
    TRANSACTION
  }

  /**
   * The totals for one kind of operation.
   *
   * @param p50Micros median latency of successful operations; 0 if there are none
   */
  public record Line(
      Kind kind, long count, long succeeded, long failed, long p50Micros, long p99Micros) {}

  private static final class Counts {
    private long failed;

    /** The latency of each successful operation. */
    private final Histogram micros = new Histogram(3);
  }

  private final Map<Kind, Counts> counts = new EnumMap<>(Kind.class);

  private Counts of(Kind kind) {
    return counts.computeIfAbsent(kind, first -> new Counts());
  }

  /** Counts a successful operation, with times from {@link System#nanoTime()}. */
  public synchronized void succeeded(Kind kind, long startNanos, long endNanos) {
    of(kind).micros.recordValue(Math.max(1, (endNanos - startNanos) / 1_000));
  }

  public synchronized long succeeded() {
    return counts.values().stream().mapToLong(of -> of.micros.getTotalCount()).sum();
  }

  public synchronized void failed(Kind kind) {
    of(kind).failed++;
  }

  public synchronized long total() {
    return succeeded() + counts.values().stream().mapToLong(of -> of.failed).sum();
  }

  synchronized Line line(Kind kind) {
    Counts of = of(kind);
    long succeeded = of.micros.getTotalCount();
    return new Line(
        kind,
        succeeded + of.failed,
        succeeded,
        of.failed,
        of.micros.getValueAtPercentile(50),
        of.micros.getValueAtPercentile(99));
  }
}
