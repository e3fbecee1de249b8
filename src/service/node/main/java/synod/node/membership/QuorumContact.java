package synod.node.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipSettings;
import synod.membership.PeerReport;

/**
 * Decides whether a quorum has reported recently. Every write needs the vote of a member of each
 * phase-1 quorum. A leader speaks for a quorum, because it steps down without one. Used only by the
 * {@link MembershipActor}.
 */
final class QuorumContact {
  /** How long a report counts, unless the election timeout makes reports rarer than that. */
  static final Duration MIN_VALIDITY = Duration.ofSeconds(10);

  /** A member's latest report, and the time in nanoseconds at which it was last sent. */
  private record Heard(PeerReport report, long at) {}

  private final String self;
  private final long validity;
  private final Map<String, Heard> latest = new HashMap<>();

  /** The reports of the latest view. */
  private List<PeerReport> current = List.of();

  QuorumContact(String self, Duration electionTimeoutMax) {
    this.self = self;
    validity =
        Math.max(
            MIN_VALIDITY.toNanos(),
            MembershipSettings.TIMEOUTS_PER_SILENCE * electionTimeoutMax.toNanos());
  }

  /**
   * Records the reports of a view, and returns whether a quorum has reported recently.
   *
   * @param reports the reports of the cluster's members, including this node
   */
  @SuppressWarnings("ReferenceEquality") // A view repeats a report until the next one arrives.
  boolean hears(Members members, List<PeerReport> reports, long now) {
    current = reports;
    for (PeerReport report : reports) {
      Heard last = latest.get(report.name());
      if (last == null || last.report() != report || report.name().equals(self)) {
        latest.put(report.name(), new Heard(report, now));
      }
    }
    latest.values().removeIf(heard -> !isValid(heard, now) && !reports.contains(heard.report()));
    List<PeerReport> valid =
        latest.values().stream()
            .filter(heard -> isValid(heard, now))
            .map(Heard::report)
            .filter(report -> report.isOf(members.cluster()) && !report.state().isIsolated())
            .toList();
    return valid.stream().anyMatch(report -> report.progress().leads())
        || valid.stream().filter(report -> isVoter(members, report)).count()
            >= members.quorums().phase1();
  }

  /** Renews the report of the latest view that its sender has repeated, if there is one. */
  void repeated(PeerReport again, long now) {
    for (PeerReport report : current) {
      if (report.incarnation() == again.incarnation() && report.name().equals(again.name())) {
        latest.put(report.name(), new Heard(report, now));
      }
    }
  }

  private boolean isValid(Heard heard, long now) {
    return now - heard.at() < validity;
  }

  /** A disk that is still being checked may be an old copy, and its node reports no users. */
  private static boolean isVoter(Members members, PeerReport report) {
    return members.isVoterDisk(report.name(), report.disk())
        && report.state() != MemberState.Kind.CHECKING;
  }
}
