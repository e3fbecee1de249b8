package synod.junit;

import com.typesafe.config.Config;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import synod.etcd.EtcdServer;
import synod.http.HttpEndpoint;
import synod.node.Synod;
import synod.node.status.NodeStatus;

/**
 * A node of the cluster of a {@link SynodExtension}, and its connections to the other nodes.
 * Clients reach a node that is cut off. May be used by any thread.
 */
public final class SynodNode {
  private final String name;
  private final URI endpoint;
  private final Config config;
  private final Map<String, SynodNode> all;
  private volatile boolean isCutOff;
  private volatile Duration delay = Duration.ZERO;

  /** Null while the node is stopped. */
  private volatile Synod replica;

  /**
   * @param all nodes of the cluster, by name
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

  /** The node's address for clients of etcd and of Synod's HTTP interface. */
  public URI endpoint() {
    return endpoint;
  }

  /**
   * Starts the node again, with the data and the address that it had; does nothing if it runs.
   * Doesn't wait until it serves: see {@link #awaitReady}.
   */
  public synchronized void start() {
    if (replica == null) {
      replica = Synod.start(name, config, new HttpEndpoint(EtcdServer::start));
      // A test may have added members of its own, which aren't among these.
      replica.disturb((to, transmission) -> carry(all.getOrDefault(to, this), transmission));
    }
  }

  /** Stops the node and waits until it has ended; does nothing if it is stopped. */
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

  /** Loses all messages between this node and the others, until {@link #reconnect}. */
  public void cutOff() {
    isCutOff = true;
  }

  /**
   * Delays all messages between this node and the others, until {@link #reconnect}.
   *
   * @param each delay of one message. From about 100 ms on, others take a leader for dead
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
   * Waits until the node serves clients, for which a majority of the nodes must run and be
   * connected.
   *
   * @throws IllegalStateException if it doesn't after a minute
   */
  public void awaitReady() {
    TestCluster.await(
        () -> view().filter(NodeStatus.View::ready),
        name + " doesn't serve: it and a majority of the nodes must run and be connected");
  }

  /** Empty while the node is stopped. */
  Optional<NodeStatus.View> view() {
    return Optional.ofNullable(replica).map(running -> running.services().status().view());
  }

  /** Null while the node is stopped. */
  Synod replica() {
    return replica;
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
