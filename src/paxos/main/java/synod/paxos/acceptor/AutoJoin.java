package synod.paxos.acceptor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.paxos.Configuration;

/**
 * Decides which membership change gives a vote to a node that asks for one: a member that has lost
 * its disk, or a new node. One node decides for the cluster, from the reports that the nodes send
 * to it. Each decision is an ordinary membership change, which a quorum of the current epoch must
 * choose without the applicant's vote.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No decision removes a member, or changes a node other than the applicant.
 *   <li>A node that was removed is never added again.
 *   <li>A disk is never replaced while it votes. Only one process answers under a name, and the
 *       decision depends on that process's report, not on the request.
 *   <li>A disk gets a vote only after its node has caught up, and only while the other acceptors
 *       form a quorum without it.
 * </ul>
 *
 * <p>Not thread-safe.
 */
public final class AutoJoin {
  /**
   * How long a new member must keep up before it is promoted. A promotion can raise the quorum. A
   * replaced disk cannot, so a replacement does not wait.
   */
  public static final Duration PROBATION = Duration.ofSeconds(1);

  /**
   * A node's answer to a poll.
   *
   * @param disk the ID of the disk of the process that answered
   * @param applied the last slot that the node has applied
   * @param isSound whether none of the node's roles has failed
   * @param hasVote whether the disk votes in the latest epoch that the node has reached
   */
  public record Report(String disk, long applied, boolean isSound, boolean hasVote) {}

  /**
   * A node's request for a vote.
   *
   * @param disk the ID of the disk of the process that asks
   * @param acceptors the acceptors in that node's configuration
   */
  public record Application(String node, String disk, Set<String> acceptors) {}

  /** The outcome of an {@link Application}. */
  public enum Decision {
    /** Nothing changes now: the applicant is catching up, or has its vote already. */
    WAIT,
    /** Add the applicant as a member that learns and may lead, but does not vote. */
    ADD,
    /** Make the applicant an acceptor. */
    PROMOTE,
    /** Give the vote of the applicant's former disk to its current disk. */
    REPLACE_DISK,
    /** Refused, because an operator has removed the applicant. */
    REMOVED,
    /** Refused, because the cluster allows no automatic changes. */
    NOT_ALLOWED,
    /** Refused, because the applicant's configuration omits an acceptor of this cluster. */
    OTHER_MEMBERS,
    /** Refused, because another process answers under the applicant's name. */
    OTHER_PROCESS,
    /** Refused, because too few acceptors have their disks and answer. */
    NO_QUORUM
  }

  /**
   * An applicant's progress.
   *
   * @param chosen the highest chosen slot at its previous application
   * @param keepsUpSince the time since which it has always applied that slot in time; null if it
   *     lags
   */
  private record Progress(String disk, long chosen, @Nullable Long keepsUpSince) {}

  private final boolean isAllowed;
  private final Map<String, Progress> progress = new HashMap<>();

  /**
   * @param isAllowed whether nodes may be added and disks replaced. A member that an operator has
   *     added as a future acceptor is promoted in any case
   */
  public AutoJoin(boolean isAllowed) {
    this.isAllowed = isAllowed;
  }

  /**
   * Decides on an application.
   *
   * @param removed the names of all former members
   * @param reports the answers to a poll that began after the application arrived, by node name
   * @param chosen the highest slot that was known to be chosen when the poll began
   * @param now nanoseconds of a monotonic clock
   */
  public Decision decide(
      Application application,
      Configuration members,
      Set<String> removed,
      Map<String, Report> reports,
      long chosen,
      long now) {
    String node = application.node();
    Report report = reports.get(node);
    boolean isAcceptor = members.quorums().acceptors().contains(node);
    boolean isMember = isAcceptor || members.learners().contains(node);
    if (!isMember && removed.contains(node)) {
      return Decision.REMOVED;
    } else if (!isAllowed && (isAcceptor || !isMember)) {
      return Decision.NOT_ALLOWED;
    } else if (report == null || !report.isSound()) {
      progress.remove(node);
      return Decision.WAIT;
    } else if (!report.disk().equals(application.disk())) {
      return Decision.OTHER_PROCESS;
    } else if (report.hasVote() || report.disk().equals(members.disks().get(node))) {
      return Decision.WAIT;
    } else if (!hasQuorum(members, reports)) {
      return Decision.NO_QUORUM;
    } else if (!isMember) {
      return application.acceptors().containsAll(members.quorums().acceptors())
          ? Decision.ADD
          : Decision.OTHER_MEMBERS;
    }
    Long since = keepsUpSince(node, report, chosen, now);
    if (since == null) {
      return Decision.WAIT;
    } else if (isAcceptor) {
      return Decision.REPLACE_DISK;
    }
    // An operator who adds a member without the right to lead wants it to remain a learner.
    return members.proposers().contains(node) && now - since >= PROBATION.toNanos()
        ? Decision.PROMOTE
        : Decision.WAIT;
  }

  /**
   * A node keeps up if it has applied every slot that was chosen at its previous application. This
   * works at any write rate, and for entries of any size.
   */
  private @Nullable Long keepsUpSince(String node, Report report, long chosen, long now) {
    Progress before = progress.get(node);
    Long since = null;
    if (before != null && before.disk.equals(report.disk()) && report.applied() >= before.chosen) {
      since = before.keepsUpSince == null ? Long.valueOf(now) : before.keepsUpSince;
    }
    progress.put(node, new Progress(report.disk(), chosen, since));
    return since;
  }

  private static boolean hasQuorum(Configuration members, Map<String, Report> reports) {
    Set<String> voters = new TreeSet<>();
    reports.forEach(
        (node, report) -> {
          if (report.hasVote() && members.admits(node, report.disk())) {
            voters.add(node);
          }
        });
    return members.quorums().isPhase1(voters) && members.quorums().isPhase2(voters);
  }
}
