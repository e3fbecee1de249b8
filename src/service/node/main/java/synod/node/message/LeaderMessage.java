package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import synod.paxos.Ballot;

/** A message to the actor that transfers leadership to a chosen node. */
public sealed interface LeaderMessage {
  /**
   * Transfers leadership to a node, which must run a proposer.
   *
   * @param to the name of the target node, which may be the local node
   * @param timeout how long to wait for the transfer
   */
  record Move(String to, Duration timeout, ActorRef<Moved> replyTo) implements LeaderMessage {}

  /** The target leads, or a request or a deadline is due. */
  enum Timer implements LeaderMessage {
    LOOK
  }

  /** The result of a transfer. */
  enum Result {
    MOVED,
    LED_ALREADY,
    /** This node knows of no active leader with a quorum, so there is nothing to transfer. */
    NO_LEADER,
    /**
     * The target did not take over in time. It may still take over if it receives the last request.
     */
    NOT_IN_TIME
  }

  /**
   * @param leader the highest leader ballot known to this node
   */
  record Moved(Result result, Ballot leader) {}
}
