package synod.junit;

import static java.util.Objects.requireNonNull;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.client.thread.Cleanup;
import synod.embedded.internal.Launchers;
import synod.embedded.internal.NodeHandle;
import synod.embedded.internal.NodeSpec;
import synod.platform.concurrent.Timers;

/**
 * A node in the cluster of a {@link SynodCluster}, with fault injection for its peer connections.
 * Clients can still reach a node that is partitioned from its peers. Thread-safe.
 */
public final class SynodNode {
  private final NodeSpec spec;
  private final URI endpoint;
  private final Map<String, SynodNode> all;
  private volatile boolean isCutOff;
  private volatile Duration delay = Duration.ZERO;

  /** The running node; null while the node is stopped. */
  private volatile @Nullable NodeHandle replica;

  /**
   * @param all all nodes of the cluster, by name
   */
  SynodNode(NodeSpec spec, int port, Map<String, SynodNode> all) {
    this.spec = spec;
    this.endpoint = URI.create("http://127.0.0.1:" + port);
    this.all = all;
  }

  /** Returns the member's name: {@code n1}, {@code n2} and so on. */
  public String name() {
    return spec.name();
  }

  /** Returns the node's address, which serves both etcd's API and Synod's HTTP API. */
  public URI endpoint() {
    return endpoint;
  }

  /**
   * Restarts the node with its previous data and address; does nothing if it is running. Does not
   * wait until the node is ready; see {@link #awaitReady}.
   */
  public synchronized void start() {
    if (replica == null) {
      replica = Launchers.get().start(spec);
      // A test may have added members that are not in this map.
      replica.injectFaults((to, transmission) -> carry(all.getOrDefault(to, this), transmission));
    }
  }

  /** Stops the node and waits for it to terminate; does nothing if it is already stopped. */
  public synchronized void stop() {
    if (replica != null) {
      replica.stop();
      Cleanup.await(replica.whenStopped());
      replica = null;
    }
  }

  synchronized void beginStop() {
    if (replica != null) {
      replica.stop();
    }
  }

  /** Drops all messages between this node and its peers until {@link #reconnect}. */
  public void cutOff() {
    isCutOff = true;
  }

  /**
   * Delays all messages between this node and its peers until {@link #reconnect}.
   *
   * @param each the delay per message. A delayed leader may stay the leader, because the election
   *     timeouts adapt to the round-trip time
   * @throws IllegalArgumentException if the delay is negative
   */
  public void slowDown(Duration each) {
    if (each.isNegative()) {
      throw new IllegalArgumentException("the delay must not be negative");
    }
    delay = each;
  }

  /** Undoes {@link #cutOff} and {@link #slowDown}. */
  public void reconnect() {
    isCutOff = false;
    delay = Duration.ZERO;
  }

  /**
   * Waits until the node is ready to serve clients, which requires a majority of the nodes to be
   * running and connected.
   *
   * @throws IllegalStateException if the node is not ready after a minute
   */
  public void awaitReady() {
    SynodCluster.await(
        () -> state().filter(NodeHandle.State::ready),
        name() + " is not ready: it and a majority of the nodes must be running and connected");
  }

  /** Returns the node's status; empty while the node is stopped. */
  Optional<NodeHandle.State> state() {
    return Optional.ofNullable(replica).map(NodeHandle::state);
  }

  /** Returns the node, which must be running. */
  NodeHandle replica() {
    return requireNonNull(replica, "the node is stopped");
  }

  private void carry(SynodNode to, Runnable transmission) {
    Duration both = delay.plus(to.delay);
    if (isCutOff || to.isCutOff) {
      return;
    }
    if (both.isZero()) {
      transmission.run();
    } else {
      Timers.delayed(both, Runnable::run).execute(transmission);
    }
  }

  @Override
  public String toString() {
    return spec.name();
  }
}
