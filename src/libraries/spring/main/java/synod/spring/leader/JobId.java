package synod.spring.leader;

import java.util.Set;

/**
 * Identifies a job across instances.
 *
 * @param name the name under which the job's progress is stored
 * @param method the name of the job's method, with which the names of all its jobs begin
 * @param declared the names for all schedules of the method, including disabled schedules
 */
record JobId(String name, String method, Set<String> declared) {
  /**
   * Returns whether a job of another instance does this job's work. A schedule of the same method
   * that this version does not declare has been edited, and may be this job under its other name.
   */
  boolean isCoveredBy(String other) {
    boolean isOfMethod = other.equals(method) || other.startsWith(method + ",");
    return other.equals(name) || (isOfMethod && !declared.contains(other));
  }
}
