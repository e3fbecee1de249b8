package synod.lab.workload;

import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** Counts the operations of all clients, and measures their latency. Thread-safe. */
public final class Tally {
  /** Kinds of operations. */
  public enum Kind {
    PUT,
    GET,
    DELETE,
    TRANSACTION
  }

  /**
   * @param p50Micros median latency of successful operations; 0 if there are none
   */
  public record Line(
      Kind kind, long count, long succeeded, long failed, long p50Micros, long p99Micros) {}

  private static final class Counts {
    private long succeeded;
    private long failed;
    private final Histogram micros = new Histogram(3);
  }

  private final Map<Kind, Counts> counts = new EnumMap<>(Kind.class);
  private long lastSuccessAt;
  private long longestGapNanos;

  /** The time spent without a quorum since the last successful operation. */
  private long withoutQuorumNanos;

  private long longestGapWithQuorumNanos;

  public Tally() {
    for (Kind kind : Kind.values()) {
      counts.put(kind, new Counts());
    }
  }

  public synchronized void start(long nanos) {

    lastSuccessAt = nanos;
  }

  /** Counts a successful operation, with times from {@link System#nanoTime()}. */
  public synchronized void succeeded(Kind kind, long startNanos, long endNanos) {
    Counts of = counts.get(kind);
    of.succeeded++;
    of.micros.recordValue(Math.max(1, (endNanos - startNanos) / 1_000));
    endGap(endNanos);
    lastSuccessAt = endNanos;
    withoutQuorumNanos = 0;
  }

  private void endGap(long nanos) {
    long gap = nanos - lastSuccessAt;
    longestGapNanos = Math.max(longestGapNanos, gap);
    longestGapWithQuorumNanos = Math.max(longestGapWithQuorumNanos, gap - withoutQuorumNanos);
  }

  /**
   * Records that there was no quorum of acceptors between the given times. Time before the last
   * successful operation is ignored.
   */
  public synchronized void withoutQuorum(long fromNanos, long toNanos) {
    withoutQuorumNanos += Math.max(0, toNanos - Math.max(fromNanos, lastSuccessAt));
  }

  public synchronized void failed(Kind kind) {
    counts.get(kind).failed++;
  }

  /**
   * Ends the measurement. The time since the last successful operation counts as a final gap when
   * the longest gap is computed.
   */
  public synchronized void stop(long nanos) {
    endGap(nanos);
  }

  public synchronized long total() {
    return counts.values().stream().mapToLong(of -> of.succeeded + of.failed).sum();
  }

  public synchronized long succeeded() {
    return counts.values().stream().mapToLong(of -> of.succeeded).sum();
  }

  public synchronized long longestGapMillis() {
    return longestGapNanos / 1_000_000;
  }

  /** Returns the longest gap between successful operations, excluding time without a quorum. */
  public synchronized long longestGapWithQuorumMillis() {
    return longestGapWithQuorumNanos / 1_000_000;
  }

  public synchronized Line line(Kind kind) {
    Counts of = counts.get(kind);
    return new Line(
        kind,
        of.succeeded + of.failed,
        of.succeeded,
        of.failed,
        of.micros.getValueAtPercentile(50),
        of.micros.getValueAtPercentile(99));
  }
}
