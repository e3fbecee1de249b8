package synod.node.message;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.util.List;
import synod.model.internal.Query;
import synod.paxos.Message;
import synod.store.gateway.Gateway;
import synod.store.log.AppliedCommand;

/** The protocol of the gateway actor. */
public sealed interface GatewayMessage extends RoleProtocol
    permits RoleMessage,
        GatewayMessage.Paxos,
        GatewayMessage.RequestsQueued,
        GatewayMessage.Drain,
        GatewayMessage.ReadDone,
        GatewayMessage.ReadFailed,
        GatewayMessage.ViewPublished,
        GatewayMessage.LocalResults,
        GatewayMessage.LearnerResumed,
        GatewayMessage.ResultsLost {
  /**
   * An acceptor's {@link Message.LastVote}, or another message for a gateway, such as the learner's
   * {@link Message.LeaderKnown}.
   */
  record Paxos(String from, Message.ForGateway message) implements GatewayMessage, PaxosEnvelope {}

  /** Requests are waiting in the node's request queue. */
  record RequestsQueued() implements GatewayMessage {}

  /**
   * Announces that the node is stopping. The gateway refuses new requests and replies once no
   * request is in flight.
   */
  record Drain(ActorRef<Done> replyTo) implements GatewayMessage {}

  /** The end of a read of the replica. */
  sealed interface ReadDone extends GatewayMessage {}

  /** The answers to a {@link Gateway.LocalRead}, all from one view. */
  record ReadAnswers(long incarnation, long id, List<Query.Answer> answers, long appliedSlot)
      implements ReadDone {}

  /** Reports that no view will ever be able to answer a {@link Gateway.LocalRead}. */
  record ReadRefused(long incarnation, long id, String reason) implements ReadDone {}

  /** Reports that a read failed on the view at {@code appliedSlot}. */
  record ReadFailed(Gateway.LocalRead read) implements GatewayMessage {}

  /** The learner has published a view while reads were waiting for one. */
  record ViewPublished() implements GatewayMessage {}

  /** The results of commands that came from this gateway, in log order. */
  record LocalResults(List<AppliedCommand> results) implements GatewayMessage {}

  /** The learner has restarted. Its unsent results are lost. */
  record LearnerResumed() implements GatewayMessage {}

  /**
   * The learner installed a snapshot and will not send results for the commands in that snapshot.
   */
  record ResultsLost() implements GatewayMessage {}
}
