package synod.node.message;

import java.time.Duration;

/**
 * A message that all four role actors accept, and that is therefore part of each role's protocol.
 */
public sealed interface RoleMessage
    extends ProposerMessage, AcceptorMessage, LearnerMessage, GatewayMessage
    permits RoleMessage.Stop,
        RoleMessage.DowntimeOver,
        RoleMessage.StorageLost,
        RoleMessage.MembershipChanged {
  /** Makes the role fail now and stay down for the given time. Sent by the chaos scheduler. */
  record Stop(Duration downtime) implements RoleMessage {}

  /** Makes a stopped role recover now. A role that is not stopped ignores this message. */
  record DowntimeOver() implements RoleMessage {}

  /** Stable storage has failed, so pending writes will never complete. */
  record StorageLost(RuntimeException cause) implements RoleMessage {}

  /** The cluster's members, or this node's membership status, became known or changed. */
  record MembershipChanged() implements RoleMessage {}
}
