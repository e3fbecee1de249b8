package synod.node.message;

import java.util.List;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * The Paxos messages that one pass of a node's loop has for a peer, in order, as Akka carries them.
 * Nothing in it has been checked. A part reaches its role as a {@link PaxosEnvelope} if the ticket
 * identifies the sender and the message is one of that role's, and is dropped otherwise.
 */
public record Bundle(long ticket, List<Part> parts) {
  /** A message, and the role to which it is addressed. */
  public record Part(Role role, Message message) {}
}
