package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import synod.node.admin.LeaderTransfer;

/** A message to the actor that transfers leadership to a chosen node. */
public sealed interface LeaderTransferMessage {
  /**
   * Transfers leadership to a node, which must run a proposer.
   *
   * @param to the name of the target node, which may be the local node
   * @param timeout how long to wait for the transfer
   */
  record Move(String to, Duration timeout, ActorRef<LeaderTransfer> replyTo)
      implements LeaderTransferMessage {}

  /** The target leads, or a request or a deadline is due. */
  enum Timer implements LeaderTransferMessage {
    CHECK
  }
}
