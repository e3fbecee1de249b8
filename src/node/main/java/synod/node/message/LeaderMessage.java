package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import synod.paxos.Ballot;

/** A message to the actor that transfers leadership to a chosen node. */
public sealed interface LeaderMessage {
  /**
   * Transfer leadership to a node, which must run a proposer.
   *
   * @param to the node's name, which may be this one's
   * @param timeout how long to wait for the transfer
   */
  record Move(String to, Duration timeout, ActorRef<Moved> replyTo) implements LeaderMessage {}

  /** Time to check whether the transfers are complete. */
  enum Timer implements LeaderMessage {
    LOOK
  }

  /** The result of a transfer. */
  enum Result {
    MOVED,
    LED_ALREADY,
    /** This node hears no leader with a quorum, so there is no leadership to transfer. */
    NO_LEADER,
    /** The node didn't take over in time. It still may, if the last request reaches it. */
    NOT_IN_TIME
  }

  /**
   * @param leader the highest ballot of a leader that this node has heard of
   */
  record Moved(Result result, Ballot leader) {}
}
