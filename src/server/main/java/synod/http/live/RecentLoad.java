package synod.http.live;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The requests and chosen slots in each second of the last two minutes. They are counted even
 * without readers, so that a new reader's charts start with this history. Seconds follow the wall
 * clock, so that the counts of several nodes can be added. Thread-safe.
 */
final class RecentLoad {
  static final int SECONDS = 120;

  /** Latency bucket i counts the durations below 2^((i+1)/4) microseconds. */
  private static final int PER_DOUBLING = 4;

  private static final int BUCKETS = 30 * PER_DOUBLING;

  /** Maximum size of the events of one call, which keeps a report below LiveView.MAX_BYTES. */
  private static final int MAX_BYTES = 48 << 10;

  private static final class Counts {
    private final int[] requests = new int[BUCKETS];
    private long second;
    private int chosen;
  }

  /** A ring indexed by second, with one more element for the current second. */
  private final Counts[] ring = new Counts[SECONDS + 1];

  private final LongSupplier clockMillis;
  private final long firstSecond;

  /** The first second that {@link #news} has not returned. */
  private long unreported;

  /**
   * @param clockMillis the time since 1970
   */
  RecentLoad(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    Arrays.setAll(ring, i -> new Counts());
    firstSecond = second();
  }

  /** Counts operations that were answered after the given time. */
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
