package synod.node.membership;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.config.NodeConfig;
import synod.node.state.AuthState;
import synod.node.state.NodeHealth;
import synod.node.state.PeerAuthState;
import synod.node.state.Publisher;
import synod.paxos.Role;

/**
 * Compares this node's users with the users that other members report. A node answers clients even
 * while its replica is stopped, damaged or behind, so the reports are its only way to find out that
 * it authorizes them by an outdated copy. A report stays in force after its sender has fallen
 * silent, but without a quorum's reports the users are not trusted at all. Used only by the {@link
 * MembershipActor}.
 */
final class ReportedUsers {
  private static final Log LOG = Log.of(ReportedUsers.class);

  /** A change of the users, and the time in nanoseconds by which the replica must have it. */
  private record Change(NodeHealth.Users users, long dueAt) {}

  private final Publisher<PeerAuthState> published;
  private final AuthState access;
  private final boolean hasGateway;
  private final QuorumContact quorum;

  /** The changes that are not due yet, oldest first. */
  private final Deque<Change> pending = new ArrayDeque<>();

  private long highestRevision;
  private boolean hadMissedChange;
  private boolean hasWarnedOfQuorum;

  /** The time of the first view, in nanoseconds; null before it. */
  private @Nullable Long startedAt;

  ReportedUsers(Publisher<PeerAuthState> published, AuthState access, NodeConfig config) {
    this.published = published;
    this.access = access;
    hasGateway = config.has(Role.GATEWAY);
    quorum = new QuorumContact(config.self().name(), config.timing().electionTimeoutMax());
  }

  /** Notes a report that equals its sender's last one, and so has caused no new view. */
  void repeated(PeerReport report, long now) {
    quorum.repeated(report, now);
  }

  /** Reads the reports of a view. Call it at least once in each report interval. */
  void apply(MembershipView view, long now) {
    Members members = view.members();
    if (members == null) {
      return;
    }
    // An isolated node verifies no peer, but must know who may save its writes with a backup.
    List<PeerReport> reports =
        view.state().kind().isIsolated()
            ? view.reports().values().stream().filter(one -> one.isOf(members.cluster())).toList()
            : view.verifiedReports();
    boolean canRead =
        hasGateway
            && view.state().kind() != MemberState.Kind.REMOVED
            && view.state().kind() != MemberState.Kind.DIVERGED;
    apply(
        reports.stream()
            .filter(report -> !report.name().equals(view.name()))
            .map(report -> NodeHealth.of(report).users())
            .filter(Objects::nonNull)
            .toList(),
        canRead,
        quorum.hears(members, reports, now),
        now);
  }

  /**
   * @param canRead whether this node can confirm its replica with a linearizable read. Any other
   *     node relies on the reports to know that users are disabled
   */
  void apply(List<NodeHealth.Users> reported, boolean canRead, boolean hearsQuorum, long now) {
    NodeHealth.Users required = published.get().required();
    boolean areDisabled = published.get().areDisabled();
    int withdrawals = published.get().withdrawals();
    for (NodeHealth.Users users : reported) {
      if (users.revision() > highestRevision) {
        highestRevision = users.revision();
        pending.add(new Change(users, now + AuthState.USERS_LAG_MAX.toNanos()));
      }
      if (!canRead && users.revision() == highestRevision) {
        areDisabled = !users.areEnabled();
        if (users.areEnabled() && access.hasBeenCurrent()) {
          withdrawals++;
        }
      }
    }
    // The allowed lag is for a replica that follows the log, and not for one that was cut off.
    boolean wasCutOff = access.lacksQuorum();
    while (!pending.isEmpty() && (wasCutOff || now - pending.element().dueAt() >= 0)) {
      required = pending.remove().users();
    }
    published.publishIfChanged(new PeerAuthState(required, areDisabled, withdrawals, hearsQuorum));
    if (hasGateway) {
      logMissedChange();
      logQuorum(now);
    }
  }

  private void logQuorum(long now) {
    if (startedAt == null) {
      startedAt = now;
    }
    // Every start begins without a quorum.
    boolean warns = access.lacksQuorum() && now - startedAt >= QuorumContact.MIN_VALIDITY.toNanos();
    if (warns && !hasWarnedOfQuorum) {
      LOG.warn(
          "this node hears from no quorum, so its users may be outdated. Until it does, it accepts only health checks and tokens from its tokens file");
    } else if (!warns && hasWarnedOfQuorum) {
      LOG.info("this node hears from a quorum again, which confirms or corrects its users");
    }
    hasWarnedOfQuorum = warns;
  }

  private void logMissedChange() {
    if (access.hasMissedChange() == hadMissedChange) {
      return;
    }
    hadMissedChange = !hadMissedChange;
    if (hadMissedChange) {
      LOG.warn(
          "this node's auth revision ({}) is behind the cluster's ({}). Until it catches up, it accepts only health checks and tokens from its tokens file",
          access.control().revision(),
          highestRevision);
    } else {
      LOG.info(
          "this node's auth revision has caught up, so it accepts the requests of users again");
    }
  }
}
