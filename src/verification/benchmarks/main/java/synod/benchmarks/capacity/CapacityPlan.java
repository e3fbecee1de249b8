package synod.benchmarks.capacity;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a capacity run.
 *
 * @param etcd the etcd program to measure; null to measure Synod
 * @param scripts the directory of Synod's scripts
 * @param heapBytes the maximum heap of each of Synod's members
 * @param rate the steady updates per second
 * @param window the duration of the warm-up, and of the measurement of undisturbed updates
 */
public record CapacityPlan(
    Path directory,
    Path etcd,
    Path scripts,
    int members,
    long heapBytes,
    DataSet data,
    int rate,
    Duration window) {
  /** The disk space that a run always leaves free. */
  static final long RESERVE_BYTES = 1L << 30;

  boolean isEtcd() {
    return etcd != null;
  }

  /** Describes what must not change when a run is resumed. */
  String identity() {
    return (isEtcd() ? "etcd" : "Synod")
        + " with --members "
        + members
        + " --keys "
        + data.keys()
        + " --value-bytes "
        + data.valueBytes();
  }

  /** Estimates the size of a backup, which is not compressed and has partly empty pages. */
  long backupBytes() {
    return data.bytes() + data.bytes() / 10 + 64 * data.keys();
  }

  /** Estimates the size of a member's data directory, including its log. */
  long memberBytes() {
    long log = Math.min(2 * data.bytes(), 512L << 20);
    return log + (isEtcd() ? 3 * backupBytes() / 2 : data.bytes() * 45 / 100 + 100 * data.keys());
  }

  /** Estimates the disk space that the run needs. A follower can make room for the backup. */
  long neededBytes() {
    return RESERVE_BYTES
        + Math.max(
            members * memberBytes(), Math.max(1, members - 1) * memberBytes() + backupBytes());
  }
}
