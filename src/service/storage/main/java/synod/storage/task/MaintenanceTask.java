package synod.storage.task;

import java.util.Locale;

/**
 * A background task whose failures do not stop the node. To add one, add a constant, report each
 * attempt to {@link TaskFailures}, and describe the task in {@code docs/operate/alerts.md}. A
 * failed task must be retried even in an idle store, because only a success clears its failures.
 *
 * <p>A snapshot is retried after five election timeouts, a compaction after about a second, a scrub
 * when the learner has restarted, and the other tasks within about 10 s.
 */
public enum MaintenanceTask {
  SNAPSHOT(
      "take a snapshot",
      "Check its disk, its limit on open files, and checkpoints/ in its data directory."),
  SNAPSHOT_CLEANUP(
      "delete old snapshots",
      "Check its disk, and the permissions of checkpoints/ in its data directory."),
  TRIM("trim its log", "Check its disk, and the permissions of acceptor/ in its data directory."),
  MERGE(
      "merge its tables",
      "Check its disk, its limit on open files, and state/LOG in its data directory."),
  COMPACTION(
      "compact the history",
      "Check that the cluster accepts writes, and that this member is not overloaded."),
  SCRUB("verify its stored records", "Check its disk and its limit on open files."),
  CREDENTIALS(
      "reload its credentials",
      "Correct the file. Its previous contents stay in use, so nothing in it has been revoked.");

  private final String work;
  private final String remedy;

  MaintenanceTask(String work, String remedy) {
    this.work = work;
    this.remedy = remedy;
  }

  /** The name in metrics. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The words that complete "The node fails to". */
  public String work() {
    return work;
  }

  /** A sentence that says what an operator should do. */
  public String remedy() {
    return remedy;
  }
}
