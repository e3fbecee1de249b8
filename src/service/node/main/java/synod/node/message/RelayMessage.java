package synod.node.message;

import java.util.concurrent.CompletableFuture;
import synod.node.admin.LiveView;

/** A message to the relay, from its own node's HTTP interface or from the relays of other nodes. */
public sealed interface RelayMessage {
  /** Reports that the live view, which produces this node's reports, is ready. */
  record Open(LiveView view) implements RelayMessage {}

  /** Whether any client is watching the cluster through this node. */
  record LocalWatchers(boolean watching) implements RelayMessage {}

  /**
   * Sends a request to another node.
   *
   * @param answer completed on the relay's thread; never completed if the other node doesn't answer
   */
  record Ask(String to, byte[] request, CompletableFuture<byte[]> answer) implements RelayMessage {}

  /** Timer message that triggers the next report. */
  record Tick() implements RelayMessage {}

  /** This node has executed another node's request. */
  record Answered(FromNode request, byte[] answer) implements RelayMessage {}

  /** The kind of a message between relays. The peer channel sends the ordinal, so only append. */
  enum Kind {
    /**
     * Subscribes to the receiver's reports for a limited time, and requests the receiver's
     * progress.
     */
    WATCH,
    REPORT,
    REQUEST,
    ANSWER
  }

  /**
   * @param from the name of the sending node
   * @param id identifies a request and its answer; for {@link Kind#WATCH}, the moment passed to
   *     {@link LiveView#askedForProgress}; 0 otherwise
   */
  record FromNode(String from, Kind kind, long id, byte[] bytes)
      implements RelayMessage, ActorMessage {
    @Override
    public boolean yieldsToPaxos() {
      return kind == Kind.REPORT;
    }
  }
}
