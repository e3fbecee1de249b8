package synod.node.health;

import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.MembersMessage;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * The states of all members, as polled by one node. They are informational and never used to count
 * a quorum.
 *
 * @param byName the state of each member
 * @param quorums the quorums of the members' epoch
 */
public record MemberStates(SortedMap<String, State> byName, Quorums quorums) {
  /** The state of one member. */
  public enum State {
    VOTING(""),
    /** A responsive member that is not an acceptor. */
    LEARNING(""),
    SILENT("doesn't answer"),
    /** An acceptor whose node has not yet applied the membership change that made it a voter. */
    JOINING("hasn't learned of its vote yet"),
    /** An acceptor whose disk differs from the disk that is registered for it in the membership. */
    WITHOUT_DISK("lacks the disk that has its vote"),
    /** An acceptor on a node whose acceptor or learner has failed permanently. */
    FAILED("has a role that stopped permanently");

    private final String trouble;

    State(String trouble) {
      this.trouble = trouble;
    }

    /** The label of this state in metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Derives a member's state from its report.
     *
     * @param report null if the member didn't answer
     */
    public static State of(
        NodeConfig.Node member, Members members, MembersMessage.@Nullable Report report) {
      if (report == null) {
        return SILENT;
      } else if (!member.roles().contains(Role.ACCEPTOR)) {
        return LEARNING;
      } else if (!report.hasVote()) {
        return report.disk().equals(members.disks().get(member.name())) ? JOINING : WITHOUT_DISK;
      }
      // An acceptor without a learner never reports itself as healthy.
      return report.isSound() || !member.roles().contains(Role.LEARNER) ? VOTING : FAILED;
    }
  }

  public static MemberStates of(MembersMessage.Seen seen) {
    SortedMap<String, State> byName = new TreeMap<>();
    for (NodeConfig.Node member : seen.members().nodes()) {
      String name = member.name();
      byName.put(name, State.of(member, seen.members(), seen.reports().get(name)));
    }
    return new MemberStates(Collections.unmodifiableSortedMap(byName), seen.members().quorums());
  }

  /** The number of members in a state. */
  public int count(State state) {
    return Collections.frequency(byName.values(), state);
  }

  /** Whether so many acceptors have lost their disks that the rest can never form a quorum. */
  public boolean hasLostQuorum() {
    return quorums.size() - count(State.WITHOUT_DISK)
        < Math.max(quorums.phase1(), quorums.phase2());
  }

  public boolean lacksVotes() {
    return count(State.VOTING) < quorums.size();
  }

  /**
   * Returns a log line that lists the unhealthy members and says how many more failures the cluster
   * can tolerate.
   */
  public String summary() {
    return tolerance(
            count(State.VOTING), quorums.size(), Math.max(quorums.phase1(), quorums.phase2()))
        + byName.entrySet().stream()
            .filter(member -> !member.getValue().trouble.isEmpty())
            .map(member -> "; " + member.getKey() + " " + member.getValue().trouble)
            .collect(Collectors.joining())
        + (hasLostQuorum()
            ? ". Too many disks are lost for an automatic repair. Bring a disk back, or recover from"
                + " a surviving member with \"synod backup --stale\" and \"synod restore\", or with"
                + " --force-new-cluster: see \"Recover from the loss of a majority\" in docs/operations.md"
            : "");
  }

  /**
   * Describes how many more failures the cluster can tolerate.
   *
   * @param needed size of the larger quorum
   */
  public static String tolerance(long voting, long acceptors, long needed) {
    String votes = voting + " of " + acceptors + " acceptors vote; ";
    if (voting < needed) {
      return votes + needed + " are needed for writes to go on";
    }
    return votes
        + (voting == needed ? "one more failure stops writes" : voting - needed + " may fail");
  }
}
