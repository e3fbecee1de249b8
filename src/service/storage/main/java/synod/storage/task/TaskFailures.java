package synod.storage.task;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.log.Log;

/**
 * Counts the consecutive failures of each {@link MaintenanceTask} of one node. This is the one
 * source of the health finding and the metric about them. It outlives the restarts of roles, which
 * such a failure may cause. Thread-safe.
 */
public final class TaskFailures {
  /** The number of consecutive failures at which a node is no longer healthy. */
  public static final int REPEATED = 3;

  private static final Log LOG = Log.of(TaskFailures.class);

  private record Streak(long failures, String reason) {}

  private final Map<MaintenanceTask, Streak> streaks = new ConcurrentHashMap<>();

  /** Records a failed attempt. Only the first few consecutive failures are logged. */
  public void failed(MaintenanceTask task, String reason) {
    long failures =
        streaks
            .merge(
                task,
                new Streak(1, reason),
                (before, one) -> new Streak(before.failures() + 1, reason))
            .failures();
    if (failures < REPEATED) {
      LOG.warn("this node has failed to {}, and will try again: {}", task.work(), reason);
    } else if (failures == REPEATED) {
      LOG.warn("this node keeps failing to {}: {}. {}", task.work(), reason, task.remedy());
    }
  }

  /** Records that the task has succeeded, or that it has nothing left to do. */
  public void succeeded(MaintenanceTask task) {
    if (streaks.remove(task) != null) {
      LOG.info("this node no longer fails to {}", task.work());
    }
  }

  /** Whether the latest attempt has failed, so that the task must be retried. */
  public boolean hasFailed(MaintenanceTask task) {
    return streaks.containsKey(task);
  }

  public boolean hasAnyFailed() {
    return !streaks.isEmpty();
  }

  /** Returns the tasks with at least {@link #REPEATED} failures, each with its latest reason. */
  public Map<MaintenanceTask, String> repeated() {
    Map<MaintenanceTask, String> reasons = new EnumMap<>(MaintenanceTask.class);
    streaks.forEach(
        (task, streak) -> {
          if (streak.failures() >= REPEATED) {
            reasons.put(task, streak.reason());
          }
        });
    return reasons;
  }
}
