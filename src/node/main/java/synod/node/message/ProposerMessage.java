package synod.node.message;

import akka.Done;
import akka.actor.typed.ActorRef;

/** The protocol of the proposer actor. Paxos messages arrive as a {@link RoleMessage}. */
public sealed interface ProposerMessage
    permits RoleMessage, ProposerMessage.HandOver, ProposerMessage.LearnerWentBack {
  /**
   * Asks the proposer to transfer its leadership, if it leads, because the node is stopping. It
   * replies when another proposer has taken over or the transfer has failed.
   */
  record HandOver(ActorRef<Done> replyTo) implements ProposerMessage {}

  /**
   * The learner has restarted without its latest commits. The proposer assumes that this node knows
   * those slots, and it may be the only node that can still establish that they are chosen.
   */
  record LearnerWentBack() implements ProposerMessage {}
}
