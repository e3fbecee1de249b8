package synod.node.admin;

import java.util.concurrent.CompletionStage;

/**
 * The live view of the cluster. It produces this node's reports for watchers and consumes the
 * reports of other nodes. Only the server module knows the format of the bytes. Only the {@link
 * synod.node.peer.RelayActor} calls these methods, one call at a time, and no method blocks.
 */
public interface LiveView {
  /**
   * Maximum size in bytes of a report, request or answer, chosen so that these messages never have
   * to be split.
   */
  int MAX_BYTES = 96 << 10;

  /**
   * Notifies the view whether any client is watching this node.
   *
   * @param here whether a client is watching the cluster through this node
   */
  void watched(boolean anywhere, boolean here);

  /**
   * Asks for this node's current progress, which the next report must contain. All nodes are asked
   * at the same time, so that their progress can be compared.
   *
   * @param moment identifies the sampling time; the same on all nodes
   */
  void askedForProgress(long moment);

  /**
   * Returns the updates since the last call.
   *
   * @return empty if there are none
   */
  byte[] report();

  /** Returns the information that a new watcher needs and that later reports do not contain. */
  byte[] past();

  /**
   * Handles a report or the {@link #past} of any node, including the local node. An empty report is
   * a keep-alive.
   */
  void received(String from, byte[] report);

  /** Called after every round of reports while a client is watching through this node. */
  void tick();

  /**
   * Executes another node's request.
   *
   * @return the answer; if the stage completes exceptionally, the other node gets no answer
   */
  CompletionStage<byte[]> answer(byte[] request);
}
