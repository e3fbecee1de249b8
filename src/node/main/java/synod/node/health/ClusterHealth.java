package synod.node.health;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.node.config.NodeConfig;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.node.message.NodeCondition;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * The health of the whole cluster, as a pure function of one poll of its members. The command line,
 * the live page and the metrics all show this verdict. It describes the moment of the poll, from
 * the polling node's side of any network partition, and is never used to count a quorum.
 *
 * @param summary the verdict and its reason in one line
 * @param leader null if no member that answered is the leader
 * @param voting the number of acceptors that can vote now
 * @param quorum the number of acceptors that elections and writes need
 * @param failuresTolerated how many more acceptors may fail without an outage
 * @param findings the problems; empty exactly if the cluster is healthy
 */
public record ClusterHealth(
    Verdict verdict,
    String summary,
    @Nullable String leader,
    int acceptors,
    int voting,
    int quorum,
    int failuresTolerated,
    List<Member> members,
    List<Finding> findings) {

  /** The overall result. */
  public enum Verdict {
    HEALTHY,
    /** The cluster has a leader with a quorum, but something needs attention. */
    DEGRADED,
    /** The cluster has no leader with a quorum. */
    UNAVAILABLE;

    /** The name in JSON and in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The health of one member.
   *
   * @param state a {@link MemberStates.State#label}
   * @param votes whether the member's acceptor can vote now
   * @param slotsBehind the lag behind the most advanced replica; null if the member did not answer
   *     or has no replica
   * @param backupAgeSeconds the age of the member's last scheduled backup; null if there is none
   * @param cannotStop why stopping the member now would risk an outage; null if it would not
   */
  public record Member(
      String name,
      String state,
      boolean votes,
      @Nullable Long slotsBehind,
      @Nullable Long backupAgeSeconds,
      @Nullable String cannotStop) {}

  /**
   * A problem and its remedy.
   *
   * @param check a stable name for the kind of problem
   * @param member null if the problem concerns the whole cluster
   * @param problem a sentence that names the member
   * @param action what the operator should do
   */
  public record Finding(String check, @Nullable String member, String problem, String action) {}

  /** A member and its answer to the poll. */
  record Polled(
      NodeConfig.Node node, MemberStates.State state, @Nullable Report report, long highestSlot) {
    /** The lag that counts as a problem. A busy replica is always a few slots behind. */
    private static final long LAG_SLOTS = 1000;

    String name() {
      return node.name();
    }

    Optional<NodeCondition> condition() {
      return Optional.ofNullable(report).map(Report::condition);
    }

    Optional<NodeCondition.Service> service() {
      return condition().map(NodeCondition::service);
    }

    boolean votes() {
      return state == MemberStates.State.VOTING
          && service().filter(NodeCondition.Service::accepts).isPresent();
    }

    /** A node that has not found its cluster yet has no vote either, but has lost nothing. */
    boolean hasLostDisk() {
      return state == MemberStates.State.WITHOUT_DISK
          && service().filter(NodeCondition.Service::formed).isPresent();
    }

    Optional<Long> slotsBehind() {
      return Optional.ofNullable(report)
          .filter(answer -> node.roles().contains(Role.LEARNER))
          .map(answer -> highestSlot - answer.applied());
    }

    boolean lags() {
      return slotsBehind().orElse(0L) > LAG_SLOTS;
    }

    /** Whether the cluster can rely on this member while another member is stopped. */
    boolean isReliable() {
      return !lags() && service().filter(service -> service.trouble().isEmpty()).isPresent();
    }
  }

  /** Computes the verdict. */
  public static ClusterHealth of(Seen seen) {
    List<Polled> all = polled(seen);
    Quorums quorums = seen.members().quorums();
    int quorum = Math.max(quorums.phase1(), quorums.phase2());
    int voting = (int) all.stream().filter(Polled::votes).count();
    String leader =
        all.stream()
            .filter(member -> member.service().filter(NodeCondition.Service::leads).isPresent())
            .map(Polled::name)
            .findFirst()
            .orElse(null);
    // An established leader needs only a phase-2 quorum.
    boolean isAvailable = leader != null && voting >= quorums.phase2();
    List<Finding> findings = new ArrayList<>();
    if (!isAvailable) {
      findings.add(HealthChecks.outage(all, quorums.size(), voting, quorum));
    }
    findings.addAll(HealthChecks.of(all, isAvailable));
    Verdict verdict =
        !isAvailable
            ? Verdict.UNAVAILABLE
            : findings.isEmpty() ? Verdict.HEALTHY : Verdict.DEGRADED;
    int tolerated = isAvailable ? Math.max(0, voting - quorum) : 0;
    String votes = voting + " of " + quorums.size() + " acceptors vote";
    return new ClusterHealth(
        verdict,
        "The cluster is "
            + verdict.label()
            + ": "
            + votes
            + (isAvailable ? ", and " + leader + " leads. " + tolerance(tolerated) : "."),
        leader,
        quorums.size(),
        voting,
        quorum,
        tolerated,
        all.stream().map(member -> member(member, all, quorum, isAvailable)).toList(),
        List.copyOf(findings));
  }

  private static List<Polled> polled(Seen seen) {
    long highest = seen.reports().values().stream().mapToLong(Report::applied).max().orElse(0);
    List<Polled> all = new ArrayList<>();
    for (NodeConfig.Node node : seen.members().nodes()) {
      Report report = seen.reports().get(node.name());
      all.add(
          new Polled(node, MemberStates.State.of(node, seen.members(), report), report, highest));
    }
    return all;
  }

  private static String tolerance(int failures) {
    return failures == 0
        ? "The next failure can cause an outage."
        : "It can tolerate " + failures + (failures == 1 ? " more failure." : " more failures.");
  }

  private static Member member(Polled member, List<Polled> all, int quorum, boolean isAvailable) {
    return new Member(
        member.name(),
        member.state().label(),
        member.votes(),
        member.slotsBehind().orElse(null),
        member
            .condition()
            .map(NodeCondition::backup)
            .map(NodeCondition.Backup::ageSeconds)
            .orElse(null),
        isAvailable ? cannotStop(member, all, quorum) : "the cluster is unavailable");
  }

  private static @Nullable String cannotStop(Polled member, List<Polled> all, int quorum) {
    if (!member.votes() && member.service().filter(NodeCondition.Service::leads).isEmpty()) {
      return null; // The cluster is available without this member's vote and leadership.
    }
    List<Polled> others =
        all.stream().filter(other -> !other.equals(member) && other.isReliable()).toList();
    long voters = others.stream().filter(Polled::votes).count();
    if (voters < quorum) {
      return "a quorum needs " + quorum + " ready acceptors, and " + voters + " would remain";
    }
    return others.stream().anyMatch(other -> other.node().roles().contains(Role.PROPOSER))
        ? null
        : "no other member could become the leader";
  }
}
