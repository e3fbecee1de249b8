package synod.lab.fault;

import java.util.HashMap;
import java.util.Map;
import synod.lab.workload.NodeStatuses;

/**
 * Sums up how often chaos stopped roles, across restarts of processes, which reset their counters.
 */
final class RoleStops {
  private final Map<String, Long> last = new HashMap<>();
  private long total;

  /**
   * Reads the current counters. Stops between the last reading and the end of a process are missed.
   */
  void look(NodeStatuses statuses) {
    statuses
        .stops()
        .forEach(
            (role, stops) -> {
              long before = last.getOrDefault(role, 0L);
              total += stops >= before ? stops - before : stops;
              last.put(role, stops);
            });
  }

  long total() {
    return total;
  }
}
