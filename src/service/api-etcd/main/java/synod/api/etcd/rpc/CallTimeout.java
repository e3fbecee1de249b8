package synod.api.etcd.rpc;

import java.time.Duration;
import synod.access.serving.SharedResources;

/**
 * Decides how long a call waits for the cluster. The client's deadline applies while this node can
 * reach a leader. Otherwise the node's own timeout applies if it is shorter, because a client tries
 * another member only after an error. Confined to the event loop.
 *
 * <p>A write keeps its deadline until the node has had its first leader. Clients do not repeat
 * writes, and etcd, which accepts no request before that time, also makes them wait for its start.
 */
final class CallTimeout {
  private final SharedResources resources;
  private final Duration wanted;
  private final Duration own;

  /** When the current request began, or when a leader was last found to be reachable. */
  private long since;

  private boolean isWrite;
  private boolean needsQuorum;

  /**
   * @param wanted the client's timeout
   */
  CallTimeout(SharedResources resources, Duration wanted) {
    this.resources = resources;
    this.wanted = wanted;
    own = resources.node().requestTimeout();
  }

  /** Starts the clock for a request. */
  void begin(boolean isWrite) {
    this.isWrite = isWrite;
    needsQuorum = true;
    since = System.nanoTime();
  }

  /** Exempts the rest of the request from {@link #isOverdue}. */
  void exempt() {
    needsQuorum = false;
  }

  /** The timeout for a wait that begins now. */
  Duration current() {
    return isShortened() ? own : wanted;
  }

  /** Detects a wait that began before the leader was lost. Must be called regularly. */
  boolean isOverdue() {
    long now = System.nanoTime();
    if (!needsQuorum || !isShortened()) {
      since = now;
    }
    return now - since > own.toNanos();
  }

  private boolean isShortened() {
    return wanted.compareTo(own) > 0
        && resources.readiness().whyNoLeader().isPresent()
        && !(isWrite && resources.node().leader().isEmpty());
  }
}
