package synod.torture.etcd;

import io.etcd.jetcd.api.CompactionRequest;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Tracks when clients first learned of each revision and compaction. Times are in nanoseconds. */
final class KnownRevisions {
  /** A high-water mark that records the time of each increase. */
  static final class HighWater {
    private final NavigableMap<Long, Long> times = new TreeMap<>();

    void raise(long value, long time) {
      if (time < reached(value)) {
        times.put(value, time);
        // Observations may arrive slightly out of order. Remove the entries that have a smaller
        // value than the new entry but not an earlier time.
        while (times.lowerKey(value) != null && times.lowerEntry(value).getValue() >= time) {
          times.remove(times.lowerKey(value));
        }
      }
    }

    /**
     * Returns the first time at which the high-water mark reached the given value, or
     * Long.MAX_VALUE if it never did.
     */
    long reached(long value) {
      Map.Entry<Long, Long> first = times.ceilingEntry(value);
      return first == null ? Long.MAX_VALUE : first.getValue();
    }
  }

  private final HighWater seen = new HighWater();
  private final HighWater compactionsSent = new HighWater();
  private final HighWater compactionsDone = new HighWater();

  void learn(Observation call) {
    seen.raise(call.revision(), call.end());
    if (call.request() instanceof CompactionRequest compaction) {
      // While puts are refused, compacting the current revision discards that revision too. A
      // client cannot see whether they are refused at that moment. See docs/reference/etcd.md.
      boolean mayBeCurrent =
          call.hasUnknownOutcome() || call.revision() == compaction.getRevision();
      compactionsSent.raise(compaction.getRevision() + (mayBeCurrent ? 1 : 0), call.start());
      if (!call.failed()) {
        compactionsDone.raise(compaction.getRevision(), call.end());
      }
    }
  }

  /** Returns the earliest time at which a response showed that the given revision exists. */
  long firstSeen(long revision) {
    return seen.reached(revision);
  }

  /**
   * Returns whether a compaction that discards the given revision was requested before the given
   * time.
   */
  boolean mayBeCompacted(long revision, long time) {
    return compactionsSent.reached(revision + 1) < time;
  }

  /**
   * Returns whether a compaction that discards the given revision was acknowledged before the given
   * time.
   */
  boolean isCompacted(long revision, long time) {
    return compactionsDone.reached(revision + 1) < time;
  }
}
