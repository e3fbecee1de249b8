package synod.node.message;

import java.util.concurrent.CompletionStage;

/**
 * The live view of the cluster: a node's reports to its watchers, and the reports that it receives
 * from other nodes. Only the server module knows the format of the bytes. Called by the {@link
 * synod.node.cluster.RelayActor} alone, one call at a time; every method returns at once.
 */
public interface LiveView {
  /** Limit on the size of a report, a request or an answer, so that none has to be split. */
  int MAX_BYTES = 96 << 10;

  /**
   * Reports whether anybody watches this node.
   *
   * @param here whether somebody watches the cluster at this node
   */
  void watched(boolean anywhere, boolean here);

  /**
   * Asks for this node's current progress, which the next report must contain. All nodes are asked
   * at the same time, so that their progress can be compared.
   *
   * @param moment identifies this moment, the same for all nodes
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
   * Handles a report or {@link #past} of a node, which may be this one; an empty report is a
   * keep-alive.
   */
  void received(String from, byte[] report);

  /** Called after every round of reports while somebody watches here. */
  void tick();

  /**
   * Carries out another node's request.
   *
   * @return the answer; if it fails, the other node gets no answer
   */
  CompletionStage<byte[]> answer(byte[] request);
}
