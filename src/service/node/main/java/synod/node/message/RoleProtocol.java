package synod.node.message;

/**
 * Every message that a role's actor can receive. The code that all roles share is written for this
 * type. Each role's behavior is then narrowed to the role's own protocol, so that other actors
 * cannot send it internal messages or messages for another role.
 */
public sealed interface RoleProtocol
    permits ProposerMessage,
        AcceptorMessage,
        LearnerMessage,
        GatewayMessage,
        PaxosEnvelope,
        RoleProtocol.Internal {
  /** A message that an actor sends to itself. The implementations are private to the actor. */
  non-sealed interface Internal extends RoleProtocol {}
}
