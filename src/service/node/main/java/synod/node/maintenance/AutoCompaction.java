package synod.node.maintenance;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import synod.node.config.NodeConfig.Retention;

/**
 * Decides when to compact the history, either to enforce the retention setting (on etcd's schedule)
 * or to free space in a full key index. Every node tracks the schedule, so that a new leader can
 * continue it. After a restart, a node keeps the history for a whole retention period. Not
 * thread-safe.
 */
final class AutoCompaction {
  private static final long REVISION_INTERVAL = Duration.ofMinutes(5).toNanos();
  private static final long MAX_PERIODIC_INTERVAL = Duration.ofHours(1).toNanos();

  private record Sample(long time, long revision) {}

  private final Retention retention;

  /**
   * Revision samples, oldest first, taken ten times per interval. At most one sample is older than
   * the retention period.
   */
  private final Deque<Sample> samples = new ArrayDeque<>();

  private long dueAt;
  private long target;
  private long previousRevision;

  AutoCompaction(Retention retention, long now) {
    this.retention = retention;
    dueAt = now + (isPeriodic() ? retention.time().toNanos() : REVISION_INTERVAL);
  }

  /**
   * Returns the revision up to which the history should be compacted. The history may already be
   * compacted that far. Must be called about once a second.
   */
  long target(long revision, long compacted, boolean isIndexFull, long now) {
    if (isPeriodic()) {
      followPeriodic(revision, now);
    } else if (retention.revisions() > 0 && now - dueAt >= 0) {
      dueAt = now + REVISION_INTERVAL;
      target = revision - retention.revisions() - 1;
    }
    // A compaction through etcd's API keeps the changes of the latest revision. If the latest
    // revision deleted all keys, those changes could fill the index and block all further writes.
    boolean frees = isIndexFull && (retention.yieldsWhenFull() || compacted >= revision - 1);
    long result = frees ? Math.max(target, previousRevision) : target;
    previousRevision = revision;
    return result;
  }

  private boolean isPeriodic() {
    return !retention.time().isZero();
  }

  private void followPeriodic(long revision, long now) {
    long kept = retention.time().toNanos();
    long interval = Math.min(kept, MAX_PERIODIC_INTERVAL);
    if (samples.isEmpty() || now - samples.getLast().time() >= interval / 10) {
      samples.add(new Sample(now, revision));
    }
    Sample expired = null;
    while (!samples.isEmpty() && now - samples.getFirst().time() >= kept) {
      expired = samples.remove();
    }
    if (expired != null) {
      samples.addFirst(expired);
      if (now - dueAt >= 0) {
        dueAt = now + interval;
        target = expired.revision() - 1;
      }
    }
  }
}
