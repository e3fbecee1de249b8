package synod.node.message;

import java.util.List;
import synod.paxos.Message;
import synod.paxos.Role;

/**
 * The Paxos messages that one pass of a node's loop has for a peer, in order. It is the only
 * message that Synod sends through Akka. Nothing in it has been checked. A part reaches its role as
 * a {@link PaxosEnvelope} if the ticket identifies the sender and the message is one of that
 * role's, and is dropped otherwise.
 *
 * @param ticket the ticket that the receiver has issued to the sender
 * @param sentAt a positive reading of the sender's clock
 * @param echo the {@code sentAt} of the last bundle from the receiver; 0 if there was none
 * @param asks whether the receiver must send a bundle back at once, even one without parts
 */
public record Bundle(long ticket, long sentAt, long echo, boolean asks, List<Part> parts) {
  /** A message, and the role to which it is addressed. */
  public record Part(Role role, Message message) {}
}
