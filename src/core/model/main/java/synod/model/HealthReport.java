package synod.model;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The health of the whole cluster, as {@code synod health} reports it. It describes one poll of the
 * members, from the polling node's side of any network partition.
 */
public final class HealthReport {

  private final Verdict verdict;
  private final String summary;
  private final Optional<String> leader;
  private final int failuresTolerated;
  private final List<Finding> findings;

  /** Creates a report, for example for a mock of the client. */
  public HealthReport(
      Verdict verdict,
      String summary,
      Optional<String> leader,
      int failuresTolerated,
      List<Finding> findings) {
    this.verdict = verdict;
    this.summary = summary;
    this.leader = leader;
    this.failuresTolerated = failuresTolerated;
    this.findings = List.copyOf(findings);
  }

  /** Returns the overall result. */
  public Verdict verdict() {
    return verdict;
  }

  /** Returns the verdict and its reason in one line. */
  public String summary() {
    return summary;
  }

  /** Returns the leader's name; empty if no member that answered is the leader. */
  public Optional<String> leader() {
    return leader;
  }

  /** Returns how many more members may fail, whichever they are, without an outage. */
  public int failuresTolerated() {
    return failuresTolerated;
  }

  /** Returns the problems; empty exactly if the cluster is healthy. */
  public List<Finding> findings() {
    return findings;
  }

  /** The overall result. */
  public enum Verdict {
    HEALTHY,
    /** The cluster has a leader with a quorum, but something needs attention. */
    DEGRADED,
    /** The cluster has no leader with a quorum. */
    UNAVAILABLE
  }

  /** A problem and its remedy. */
  public static final class Finding {
    private final String check;
    private final Optional<String> member;
    private final String problem;
    private final String action;

    /** Creates a finding, for example for a mock of the client. */
    public Finding(String check, Optional<String> member, String problem, String action) {
      this.check = check;
      this.member = member;
      this.problem = problem;
      this.action = action;
    }

    /** Returns a stable name for the kind of problem. */
    public String check() {
      return check;
    }

    /** Returns the member's name; empty if the problem concerns the whole cluster. */
    public Optional<String> member() {
      return member;
    }

    /** Returns a sentence that describes the problem. */
    public String problem() {
      return problem;
    }

    /** Returns what the operator should do. */
    public String action() {
      return action;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Finding that
          && check.equals(that.check)
          && member.equals(that.member)
          && problem.equals(that.problem)
          && action.equals(that.action);
    }

    @Override
    public int hashCode() {
      return Objects.hash(check, member, problem, action);
    }

    @Override
    public String toString() {
      return "Finding[check="
          + check
          + ", member="
          + member
          + ", problem="
          + problem
          + ", action="
          + action
          + "]";
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof HealthReport that
        && verdict == that.verdict
        && summary.equals(that.summary)
        && leader.equals(that.leader)
        && failuresTolerated == that.failuresTolerated
        && findings.equals(that.findings);
  }

  @Override
  public int hashCode() {
    return Objects.hash(verdict, summary, leader, failuresTolerated, findings);
  }

  @Override
  public String toString() {
    return "HealthReport[verdict="
        + verdict
        + ", summary="
        + summary
        + ", leader="
        + leader
        + ", failuresTolerated="
        + failuresTolerated
        + ", findings="
        + findings
        + "]";
  }
}
