package synod.storage.task;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.logging.Log;

/**
 * Counts the consecutive failures of each {@link MaintenanceTask} of one node. This is the one
 * source of the health finding and the metric about them. It outlives the restarts of roles, which
 * such a failure may cause. Thread-safe.
 */
public final class TaskFailures {
  /** The number of consecutive failures at which a node is no longer healthy. */
  public static final int REPEATED = 3;

  private static final Log LOG = Log.of(TaskFailures.class);

  private record Streak(long failures, String reason, boolean isLogged) {}

  private final Map<MaintenanceTask, Streak> streaks = new ConcurrentHashMap<>();

  /** Records a failed attempt. Only the first few consecutive failures are logged. */
  public void failed(MaintenanceTask task, String reason) {
    long failures = count(task, reason, true);
    if (failures < REPEATED) {
      LOG.warn("this node has failed to {}, and will try again: {}", task.work(), reason);
    } else if (failures == REPEATED) {
      LOG.warn("this node keeps failing to {}: {}. {}", task.work(), reason, task.remedy());
    }
  }

  /** Like {@link #failed}, for a task that logs its own failures and successes. */
  public void failedWithoutLogging(MaintenanceTask task, String reason) {
    count(task, reason, false);
  }

  private long count(MaintenanceTask task, String reason, boolean isLogged) {
    return streaks
        .merge(
            task,
            new Streak(1, reason, isLogged),
            (before, one) -> new Streak(before.failures() + 1, reason, isLogged))
        .failures();
  }

  /** Records that the task has succeeded, or that it has nothing left to do. */
  public void succeeded(MaintenanceTask task) {
    Streak ended = streaks.remove(task);
    if (ended != null && ended.isLogged()) {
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
