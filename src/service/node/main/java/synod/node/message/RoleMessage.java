package synod.node.message;

import java.time.Duration;
import synod.paxos.Message;

/**
 * A message that all four role actors accept, and that is therefore part of each role's protocol.
 *
 * <p>Only the transports put a Paxos message into an envelope. Senders use a {@link
 * synod.paxos.Effect.Send}, whose type admits only the receiver's protocol.
 */
public sealed interface RoleMessage
    extends ProposerMessage, AcceptorMessage, LearnerMessage, GatewayMessage
    permits RoleMessage.FromLocalRole,
        RoleMessage.FromPeer,
        RoleMessage.FromAkka,
        RoleMessage.Stop,
        RoleMessage.DowntimeOver,
        RoleMessage.StorageLost,
        RoleMessage.MembershipChanged {
  /** A Paxos message from another role of this node. */
  record FromLocalRole(Message message) implements RoleMessage {}

  /** A Paxos message from the named node, whose identity has been checked. */
  record FromPeer(String peer, Message message) implements RoleMessage {}

  /**
   * A Paxos message that another node sends through Akka. It reaches the role as a {@link FromPeer}
   * if the ticket identifies the sender, and is dropped otherwise.
   */
  record FromAkka(long ticket, Message message) implements RoleMessage {}

  /** Makes the role fail now and stay down for the given time. Sent by the chaos scheduler. */
  record Stop(Duration downtime) implements RoleMessage {}

  /** Makes a stopped role recover now. A role that is not stopped ignores this message. */
  record DowntimeOver() implements RoleMessage {}

  /** Stable storage has failed, so pending writes will never complete. */
  record StorageLost(RuntimeException cause) implements RoleMessage {}

  /** The cluster's members, or this node's membership status, became known or changed. */
  record MembershipChanged() implements RoleMessage {}
}
