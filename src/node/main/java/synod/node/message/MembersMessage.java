package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import synod.node.config.Members;
import synod.node.config.NodeConfig;

/** A message to the actor that changes the members of the cluster, or to that of another node. */
public sealed interface MembersMessage {
  /** Ask all nodes how far they are. Answered within a second. */
  record Look(ActorRef<Seen> replyTo) implements MembersMessage {}

  /**
   * @param members the present ones, as far as this node knows
   * @param reports by name, of the nodes that have answered
   */
  record Seen(Members members, SortedMap<String, Report> reports) {
    /**
     * Whether there are later members than these: another node has come to them, or the node that
     * has looked is still catching up with the epochs before it joined.
     */
    public boolean isOutdated(NodeConfig looker) {
      return reports.values().stream().anyMatch(report -> report.epoch() > members.epoch())
          || members.strangers().stream().anyMatch(node -> node.name().equals(looker.self().name()))
          || (members.epoch() == 0 && looker.joins().isPresent());
    }
  }

  /**
   * How far a node is.
   *
   * @param disk the id of its acceptor's disk
   * @param epoch that it has come to
   * @param applied the last slot that it has applied
   * @param isSound whether it runs an acceptor and a learner, and neither is out of order
   * @param hasVote whether its acceptor has a vote in the epoch that the node has come to
   * @param leaderEpoch of the latest leader that it has heard of
   */
  record Report(
      String disk, long epoch, long applied, boolean isSound, boolean hasVote, long leaderEpoch) {}

  /**
   * Replace all members.
   *
   * @param from the epoch whose members are to be replaced: in another one nothing is done
   * @param phase1 size of a phase-1 quorum; 0, like the next, for the present one if the number of
   *     acceptors stays the same, and otherwise for a majority
   * @param disks the acceptors' disks. Those that aren't named have a vote with the disk that they
   *     have now
   * @param patience how long to wait for the outcome
   */
  record Change(
      long from,
      List<NodeConfig.Node> nodes,
      int phase1,
      int phase2,
      Map<String, String> disks,
      Duration patience,
      ActorRef<Changed> replyTo)
      implements MembersMessage {}

  /** What became of a change. */
  enum Result {
    /**
     * A leader of the new epoch is heard: machines that are no longer named may be switched off.
     */
    DONE,
    /** These members can't be a cluster. */
    INVALID,
    /** The members were replaced by somebody else meanwhile. */
    OTHER_EPOCH,
    /** It would be unsafe or of no use now. Nothing has changed. */
    REFUSED,
    /** It may have been done, or may be yet. All machines must go on running. */
    UNKNOWN
  }

  /**
   * @param members the present ones, as far as this node knows
   * @param detail why it wasn't done; empty if it was
   */
  record Changed(Result result, Members members, String detail) {}

  /** From the actor to itself. */
  non-sealed interface Internal extends MembersMessage {}

  /** Another node asks how far this one is. */
  record Ask(String fingerprint, String from, long nonce)
      implements MembersMessage, CborSerializable {}

  /** Its answer. */
  record Answer(String fingerprint, String from, long nonce, Report report)
      implements MembersMessage, CborSerializable {}

  /**
   * A program that isn't a member yet asks who they are. Answered with a {@link
   * synod.node.cluster.RunningCluster}.
   *
   * @param replyTo an actor reference as text
   */
  record Introduce(String replyTo) implements MembersMessage, CborSerializable {}
}
