package synod.http.live;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of durations. Bucket i counts the durations below 2^((i+1)/4) microseconds, so each
 * bucket is about 20% wider than the previous one. Unlike percentiles, histograms from several
 * nodes can be summed. Thread-safe.
 */
final class LatencyCounts {
  private static final int PER_DOUBLING = 4;
  private static final int BUCKETS = 30 * PER_DOUBLING;

  private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

  void add(long micros, int times) {
    double doublings = Math.log(Math.max(1, micros)) / Math.log(2);
    counts.addAndGet(Math.min(BUCKETS - 1, (int) (doublings * PER_DOUBLING)), times);
  }

  /** Writes the non-empty buckets to the JSON object, and resets their counts. */
  long drainTo(ObjectNode json) {
    long total = 0;
    for (int i = 0; i < BUCKETS; i++) {
      long count = counts.getAndSet(i, 0);
      if (count > 0) {
        json.put(Integer.toString(i), count);
        total += count;
      }
    }
    return total;
  }
}
