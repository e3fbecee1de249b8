package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.paxos.acceptor.AutoJoin;

/** The protocol of the actors that change the cluster's members. */
public sealed interface MembersMessage {
  /** Asks all nodes for their progress. Answered within a second. */
  record Look(ActorRef<Seen> replyTo) implements MembersMessage {}

  /**
   * @param members the current members, as far as this node knows
   * @param reports the reports of the nodes that answered, by node name
   */
  record Seen(Members members, SortedMap<String, Report> reports) {
    /**
     * Whether these members have been superseded: either another node has reached a later epoch, or
     * the polling node is still replaying the epochs from before it joined.
     */
    public boolean isOutdated(NodeConfig looker) {
      return reports.values().stream().anyMatch(report -> report.epoch() > members.epoch())
          || members.strangers().stream()
              .anyMatch(node -> node.name().equals(looker.self().name()));
    }
  }

  /**
   * A node's progress and health.
   *
   * @param disk the id of the acceptor's disk
   * @param epoch the latest epoch that the node has reached
   * @param applied the last slot that the node has applied
   * @param isSound whether the node runs an acceptor and a learner, and neither has failed
   * @param hasVote whether the acceptor is a voter in that epoch
   * @param leaderEpoch the epoch of the latest leader that the node knows
   * @param condition the details that only the cluster's health needs
   */
  record Report(
      String disk,
      long epoch,
      long applied,
      boolean isSound,
      boolean hasVote,
      long leaderEpoch,
      NodeCondition condition) {}

  /**
   * Replaces the whole membership.
   *
   * @param from the epoch whose members are to be replaced; in any other epoch nothing changes
   * @param phase1 the size of a phase-1 quorum. For both phases, 0 keeps the current size if the
   *     number of acceptors stays the same, and means a majority otherwise
   * @param disks the acceptors' disks. Acceptors that are not listed vote with their current disk
   * @param timeout how long to wait for the outcome
   */
  record Change(
      long from,
      List<NodeConfig.Node> nodes,
      int phase1,
      int phase2,
      Map<String, String> disks,
      Duration timeout,
      ActorRef<Changed> replyTo)
      implements MembersMessage {}

  /** The outcome of a change. */
  enum Result {
    /** The new epoch has begun, and the removed machines can be shut down. */
    DONE,
    /** The proposed members cannot form a cluster. */
    INVALID,
    /** A concurrent change has replaced the members. */
    OTHER_EPOCH,
    /** The change would be unsafe or pointless now. Nothing has changed. */
    REFUSED,
    /** The change may have taken effect, or may do so later. All machines must keep running. */
    UNKNOWN
  }

  /**
   * @param members the current members, as far as this node knows
   * @param detail why the change was not made; empty on success
   */
  record Changed(Result result, Members members, String detail) {}

  /** A message that the actor sends to itself. */
  non-sealed interface Internal extends MembersMessage {}

  /** Another node asks for this node's progress. */
  record Ask(String fingerprint, String from, long nonce)
      implements MembersMessage, CborSerializable {}

  /**
   * The answer to an {@link Ask}.
   *
   * @param listsAsker whether the node that asked is a member in the epoch of the report
   */
  record Answer(String fingerprint, String from, long nonce, Report report, boolean listsAsker)
      implements MembersMessage, CborSerializable {}

  /**
   * A node's request for the vote that it lacks. It is repeated until the node has its vote.
   *
   * @param node the sender, as its own configuration describes it
   * @param acceptors the acceptors in the sender's configuration
   */
  record Apply(NodeConfig.Node node, String disk, Set<String> acceptors)
      implements MembersMessage, CborSerializable {}

  /**
   * The coordinator's answer to an {@link Apply}.
   *
   * @param acceptors the cluster's current acceptors
   */
  record Decided(String from, AutoJoin.Decision decision, List<String> acceptors)
      implements MembersMessage, CborSerializable {}
}
