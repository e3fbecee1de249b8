package synod.junit;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.etcd.EtcdServer;
import synod.http.HttpEndpoint;
import synod.node.Synod;
import synod.node.status.NodeStatus;

/**
 * A node in the cluster of a {@link SynodExtension}, with fault injection for its peer connections.
 * Clients can still reach a node that is partitioned from its peers. Thread-safe.
 */
public final class SynodNode {
  private final String name;
  private final URI endpoint;
  private final Config config;
  private final Map<String, SynodNode> all;
  private volatile boolean isCutOff;
  private volatile Duration delay = Duration.ZERO;

  /** The running node; null while the node is stopped. */
  private volatile @Nullable Synod replica;

  /**
   * @param all all nodes of the cluster, by name
   */
  SynodNode(String name, int port, Config config, Map<String, SynodNode> all) {
    this.name = name;
    this.endpoint = URI.create("http://127.0.0.1:" + port);
    this.config = config;
    this.all = all;
  }

  public String name() {
    return name;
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
      replica = Synod.start(name, config, new HttpEndpoint(EtcdServer::start));
      // A test may have added members that are not in this map.
      replica.disturb((to, transmission) -> carry(all.getOrDefault(to, this), transmission));
    }
  }

  /** Stops the node and waits for it to terminate; does nothing if it is already stopped. */
  public synchronized void stop() {
    if (replica != null) {
      replica.close();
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
   * @param each the delay per message. If a leader is delayed by about 100 ms or more, its peers
   *     consider it dead
   */
  public void slowDown(Duration each) {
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
    TestCluster.await(
        () ->
            Optional.ofNullable(replica)
                .map(running -> running.services().status())
                .filter(status -> status.view().ready() && status.knowsAccess()),
        name + " is not ready: it and a majority of the nodes must be running and connected");
  }

  /** Returns the node's status; empty while the node is stopped. */
  Optional<NodeStatus.View> view() {
    return Optional.ofNullable(replica).map(running -> running.services().status().view());
  }

  /** Returns the running node; null while the node is stopped. */
  Synod replica() {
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
      CompletableFuture.delayedExecutor(both.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(transmission);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
