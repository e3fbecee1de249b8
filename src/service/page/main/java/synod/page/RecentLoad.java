package synod.page;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Per-second counts of requests and chosen slots for the last two minutes. Counting continues while
 * nobody views the live page, so that a new viewer's charts start with this history. Seconds are
 * aligned to the wall clock, so that the counts of several nodes can be summed. Thread-safe.
 */
final class RecentLoad {
  static final int SECONDS = 120;

  /** Latency bucket i counts the durations below 2^((i+1)/4) microseconds. */
  private static final int PER_DOUBLING = 4;

  private static final int BUCKETS = 30 * PER_DOUBLING;

  /**
   * Maximum total size of the events that one call returns, which keeps a report below
   * LiveView.MAX_BYTES.
   */
  private static final int MAX_BYTES = 48 << 10;

  private static final class Counts {
    private final int[] requests = new int[BUCKETS];
    private long second;
    private int chosen;
  }

  /** A ring buffer indexed by second, with an extra element for the current second. */
  private final Counts[] ring = new Counts[SECONDS + 1];

  private final LongSupplier clockMillis;
  private final long firstSecond;

  /** The first second that {@link #news} has not returned. */
  private long unreported;

  /**
   * @param clockMillis returns the time in milliseconds since the Unix epoch
   */
  RecentLoad(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    Arrays.setAll(ring, i -> new Counts());
    firstSecond = second();
  }

  /** Records a number of completed operations that each had the given latency. */
  synchronized void answered(long nanos, int operations) {
    double doublings = Math.log(Math.max(1, nanos / 1000.0)) / Math.log(2);
    counts(second()).requests[Math.min(BUCKETS - 1, (int) (doublings * PER_DOUBLING))] +=
        operations;
  }

  synchronized void slotChosen() {
    counts(second()).chosen++;
  }

  /** Returns an event for each complete second, oldest first. */
  synchronized List<StreamEvent> history(String node) {
    return events(node, firstSecond, second());
  }

  /** Returns an event for each second that has ended since the last call, but at most three. */
  synchronized List<StreamEvent> news(String node) {
    long now = second();
    long from = Math.max(unreported, now - 3);
    unreported = now;
    return events(node, from, now);
  }

  private List<StreamEvent> events(String node, long from, long now) {
    Deque<StreamEvent> events = new ArrayDeque<>();
    long oldest = Math.max(Math.max(from, firstSecond), now - SECONDS);
    int bytes = 0;
    for (long second = now - 1; second >= oldest && bytes < MAX_BYTES; second--) {
      Counts counts = counts(second);
      ObjectNode json = EventJson.head("load", node).put("second", second);
      json.put("chosen", counts.chosen).put("requests", Arrays.stream(counts.requests).sum());
      ObjectNode buckets = json.putObject("requestMicros");
      for (int i = 0; i < BUCKETS; i++) {
        if (counts.requests[i] > 0) {
          buckets.put(Integer.toString(i), counts.requests[i]);
        }
      }
      events.addFirst(StreamEvent.of(json));
      bytes += events.getFirst().json().length;
    }
    return List.copyOf(events);
  }

  private Counts counts(long second) {
    Counts counts = ring[Math.floorMod(second, ring.length)];
    if (counts.second != second) {
      counts.second = second;
      counts.chosen = 0;
      Arrays.fill(counts.requests, 0);
    }
    return counts;
  }

  private long second() {
    return clockMillis.getAsLong() / 1000;
  }
}
