package synod.node.message;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import synod.paxos.Message;

/** The protocol of the proposer actor. */
public sealed interface ProposerMessage extends RoleProtocol
    permits RoleMessage,
        ProposerMessage.Paxos,
        ProposerMessage.TransferLeadership,
        ProposerMessage.LearnerRolledBack,
        ProposerMessage.StopAfterProposing {
  /**
   * An acceptor's {@link Message.Promise} (phase 1b), {@link Message.Accepted} (phase 2b) or {@link
   * Message.Rejected}, or another message for a proposer, such as a gateway's {@link
   * Message.Submit}.
   */
  record Paxos(String from, Message.ForProposer message)
      implements ProposerMessage, PaxosEnvelope {}

  /**
   * Asks the proposer to transfer leadership, if it is the leader, because the node is stopping.
   * The proposer replies when another proposer has taken over or the transfer has failed.
   */
  record TransferLeadership(ActorRef<Done> replyTo) implements ProposerMessage {}

  /**
   * Reports that the learner has restarted and lost its latest commits. The proposer would
   * otherwise assume that this node still knows the lost slots. This node may be the only one that
   * can still establish that those slots are chosen.
   */
  record LearnerRolledBack() implements ProposerMessage {}

  /**
   * Makes the leader fail as soon as it has a slot in flight, so that the acceptors accept a value
   * whose votes nobody counts. The order lapses if the proposer is not, or no longer, the leader.
   * Sent by the chaos scheduler.
   */
  record StopAfterProposing(Duration downtime) implements ProposerMessage {}
}
