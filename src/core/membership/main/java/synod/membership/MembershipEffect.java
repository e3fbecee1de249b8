package synod.membership;

import synod.paxos.Message;

/** An action that {@link Membership} asks its caller to carry out. */
public sealed interface MembershipEffect {
  /**
   * Replaces the node's record atomically, and calls {@link Membership#saved} once it is durable.
   * Only one save is in flight at a time.
   */
  record Save(NodeRecord nodeRecord) implements MembershipEffect {}

  /**
   * Sends a report to every node that is connected to this node, and to each node that connects
   * before the next report. Reports may be lost, but arrive in order.
   */
  record Publish(PeerReport report) implements MembershipEffect {}

  /** Sends a membership change to the proposer of the named node, which may be this node. */
  record Submit(String leader, Message.Submit message) implements MembershipEffect {}

  /**
   * Stops the node, moves its data aside without deleting it, and starts the node again with the
   * given record. The core has no further effects.
   */
  record Discard(NodeRecord next, String reason) implements MembershipEffect {}

  /** Answers {@link Membership#poll}. */
  record Polled(long request, PollResult result) implements MembershipEffect {}

  /** Answers {@link Membership#bootstrap}. */
  record Bootstrapped(long request, BootstrapResult result) implements MembershipEffect {}

  /** Answers {@link Membership#change}. */
  record Changed(long request, ChangeResult result) implements MembershipEffect {}
}
