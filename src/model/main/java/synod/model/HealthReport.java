package synod.model;

import java.util.List;
import java.util.Optional;

/**
 * The health of the whole cluster, as {@code synod health} reports it. It describes one poll of the
 * members, from the polling node's side of any network partition.
 *
 * @param summary the verdict and its reason in one line
 * @param leader the leader's name; empty if no member that answered is the leader
 * @param failuresTolerated how many more voters may fail without an outage
 * @param findings the problems; empty exactly if the cluster is healthy
 */
public record HealthReport(
    Verdict verdict,
    String summary,
    Optional<String> leader,
    int failuresTolerated,
    List<Finding> findings) {
  public HealthReport {
    findings = List.copyOf(findings);
  }

  /** The overall result. The ordinals are part of the binary format. */
  public enum Verdict {
    HEALTHY,
    /** The cluster has a leader with a quorum, but something needs attention. */
    DEGRADED,
    /** The cluster has no leader with a quorum. */
    UNAVAILABLE
  }

  /**
   * A problem and its remedy.
   *
   * @param check a stable name for the kind of problem
   * @param member the member's name; empty if the problem concerns the whole cluster
   * @param problem a sentence that describes the problem
   * @param action what the operator should do
   */
  public record Finding(String check, Optional<String> member, String problem, String action) {}
}
