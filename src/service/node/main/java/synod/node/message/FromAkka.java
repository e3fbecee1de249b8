package synod.node.message;

import synod.paxos.Message;

/**
 * A single Paxos message that Akka carries straight to a role's actor. It takes the place of a
 * {@link Bundle} if one of the two nodes speaks only version 11 of the peer protocol, and is
 * checked in the same way.
 */
public record FromAkka(long ticket, Message message) {}
