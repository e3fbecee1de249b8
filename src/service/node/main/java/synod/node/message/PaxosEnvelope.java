package synod.node.message;

import synod.paxos.Message;
import synod.paxos.Role;

/**
 * A Paxos message and its sender. Each role has its own envelope, which takes only that role's
 * messages. This interface is for the code that all roles share, and no role's address accepts it.
 */
public sealed interface PaxosEnvelope extends RoleProtocol
    permits AcceptorMessage.Paxos,
        ProposerMessage.Paxos,
        LearnerMessage.Paxos,
        GatewayMessage.Paxos {
  /** The name of the sending node: this node, or a peer whose identity has been checked. */
  String from();

  Message message();

  /**
   * Puts a message that a transport has carried into the envelope of its role.
   *
   * @throws ClassCastException unless the role {@linkplain Role#receives receives} the message
   */
  static PaxosEnvelope of(Role role, String from, Message message) {
    return switch (role) {
      case ACCEPTOR -> new AcceptorMessage.Paxos(from, (Message.ForAcceptor) message);
      case PROPOSER -> new ProposerMessage.Paxos(from, (Message.ForProposer) message);
      case LEARNER -> new LearnerMessage.Paxos(from, (Message.ForLearner) message);
      case GATEWAY -> new GatewayMessage.Paxos(from, (Message.ForGateway) message);
    };
  }
}
