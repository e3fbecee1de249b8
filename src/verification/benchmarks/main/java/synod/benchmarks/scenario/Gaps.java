package synod.benchmarks.scenario;

import java.util.Arrays;

/**
 * Measures the longest time without a successful write, overall and per client. Successes may be
 * reported in any order, by any thread; times are those of {@link System#nanoTime}.
 */
final class Gaps {
  private final long[] lastOfClient;
  private final long[] counts;
  private long first;
  private long last;
  private long longest;
  private long longestOfClient;

  /**
   * @param start the time from which the first gaps are measured
   */
  Gaps(int clients, long start) {
    this.lastOfClient = new long[clients];
    this.counts = new long[clients];
    Arrays.fill(lastOfClient, start);
    this.last = start;
  }

  /** Records a successful write of a client. */
  synchronized void succeeded(int client, long nanos) {
    if (counts[client]++ == 0 && client == 0) {
      first = nanos;
    }
    longest = Math.max(longest, nanos - last);
    last = Math.max(last, nanos);
    longestOfClient = Math.max(longestOfClient, nanos - lastOfClient[client]);
    lastOfClient[client] = Math.max(lastOfClient[client], nanos);
  }

  /**
   * Resets the longest recorded gaps between successful writes, and the success counts. A gap in
   * progress keeps its start time.
   */
  synchronized void restart() {
    Arrays.fill(counts, 0);
    longest = 0;
    longestOfClient = 0;
  }

  /** Returns the lowest number of successful writes among all clients. */
  synchronized long fewest() {
    return Arrays.stream(counts).min().orElse(0);
  }

  /** The time of the first client's first success, once there has been one. */
  synchronized long firstNanos() {
    return first;
  }

  /** The longest time between two consecutive successes, across all clients. */
  synchronized long longestNanos() {
    return longest;
  }

  /** The longest time between two consecutive successes of the same client. */
  synchronized long longestOfClientNanos() {
    return longestOfClient;
  }
}
