package synod.node.message;

/** The protocol of the acceptor actor. Paxos messages arrive as a {@link RoleMessage}. */
public sealed interface AcceptorMessage extends RoleProtocol
    permits RoleMessage, AcceptorMessage.SpaceChanged {
  /** Reports that the disk has become nearly full or has free space again. */
  record SpaceChanged(boolean low) implements AcceptorMessage {}
}
