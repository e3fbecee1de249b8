package synod.lab.etcd;

import io.etcd.jetcd.api.CompactionRequest;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What clients knew about revisions and compactions at each time. Times are in nanoseconds. */
final class Knowledge {
  /** A number that only grows, with the times at which it grew. */
  static final class HighWater {
    private final NavigableMap<Long, Long> times = new TreeMap<>();

    void raise(long value, long time) {
      if (time < reached(value)) {
        times.put(value, time);
        // Observations are recorded only roughly in the order of their times.
        while (times.lowerKey(value) != null && times.lowerEntry(value).getValue() >= time) {
          times.remove(times.lowerKey(value));
        }
      }
    }

    /**
     * The first time at which the number was at least this value; Long.MAX_VALUE if it never was.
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
      compactionsSent.raise(compaction.getRevision(), call.start());
      if (!call.failed()) {
        compactionsDone.raise(compaction.getRevision(), call.end());
      }
    }
  }

  /** The time at which any response first proved that this revision exists. */
  long firstSeen(long revision) {
    return seen.reached(revision);
  }

  /** Whether a compaction that discards this revision was requested before the time. */
  boolean mayBeCompacted(long revision, long time) {
    return compactionsSent.reached(revision + 1) < time;
  }

  /** Whether a compaction that discards this revision was acknowledged before the time. */
  boolean isCompacted(long revision, long time) {
    return compactionsDone.reached(revision + 1) < time;
  }
}
