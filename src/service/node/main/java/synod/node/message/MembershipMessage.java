package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import synod.membership.Address;
import synod.membership.BootstrapResult;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.MembershipSettings;
import synod.membership.PeerReport;
import synod.membership.PollResult;

/** The protocol of the membership actor. */
public sealed interface MembershipMessage {
  /** Asks all members for a new report. Answered within about a second. */
  record Poll(ActorRef<PollResult> replyTo) implements MembershipMessage {}

  /** Changes the members. Answered by the request's timeout. */
  record Change(ChangeRequest request, ActorRef<ChangeResult> replyTo)
      implements MembershipMessage {}

  /** States that the cluster has never run. Answered by the timeout. */
  record Bootstrap(Duration timeout, ActorRef<BootstrapResult> replyTo)
      implements MembershipMessage {}

  /** A report has arrived on this node's connection to an address. */
  record Reported(Address from, PeerReport report) implements MembershipMessage {}

  /** This node's connection to an address has ended, or could not be opened. */
  record Disconnected(Address from) implements MembershipMessage {}

  /** A node that names this address has connected, because it needs this node's reports. */
  record Called(Address from) implements MembershipMessage {}

  /** The list of nodes in the configuration has been read again. */
  record Reconfigured(MembershipSettings settings) implements MembershipMessage {}

  /** A message that the actor sends to itself. */
  non-sealed interface Internal extends MembershipMessage {}
}
