package synod.node.message;

import synod.paxos.Message;

/**
 * A Paxos message as Akka carries it between nodes. It belongs to no role's protocol, because
 * nothing in it has been checked. It reaches a role as a {@link PaxosEnvelope} if the ticket
 * identifies the sender and the message is one of that role's, and is dropped otherwise.
 */
public record FromAkka(long ticket, Message message) {}
