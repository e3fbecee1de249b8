package synod.node;

import com.typesafe.config.Config;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import synod.concurrent.Causes;
import synod.node.config.Addresses;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.node.peer.NetworkFaults;
import synod.node.state.FactWaiters;
import synod.node.state.NodeState;
import synod.paxos.Role;
import synod.storage.DataDirectory;
import synod.storage.file.FailedStart;

/**
 * A replica of the store in this JVM, with its own actor system and its endpoints. Several replicas
 * may run in one JVM. Applications use it through the artifact {@code synod-embedded}.
 *
 * <p>Thread-safe.
 */
public final class Synod implements AutoCloseable {
  private final Node node;

  private Synod(Node node) {
    this.node = node;
    node.whenTerminated()
        .whenComplete((done, error) -> node.services().state().facts().waiters().wake());
  }

  /**
   * Starts a replica, which serves requests once its cluster has formed and a leader is known.
   * Blocks while the disk is read, and while it is too full to open the data directory.
   *
   * @param name the node's name in {@code synod.cluster}
   * @param settings the configuration. Only settings under {@code synod} are used; missing settings
   *     take their defaults from Synod's own application.conf
   * @param endpoints the APIs to serve in addition to the API for Java clients; may be empty
   * @throws ConfigurationException if the settings are invalid; the exception lists every problem
   * @throws StartException if an address can't be bound
   * @throws synod.storage.file.StorageRefusedException if the data directory can't be used
   */
  public static Synod start(String name, Config settings, Endpoint... endpoints) {
    Config config = ConfigFiles.embedded(settings);
    NodeConfig node = ConfigReader.read(config, name);
    return start(node, ConfigReader.akkaConfig(config, node), endpoints);
  }

  /**
   * Starts a replica with a configuration that has already been read.
   *
   * @param akka the actor system's complete configuration, from {@link ConfigReader}
   */
  public static Synod start(NodeConfig config, Config akka, Endpoint... endpoints) {
    Addresses.check(config, endpoints.length > 0);
    DataDirectory.makeParent(config.dataDirectory());
    Node node =
        Node.start(
            config,
            akka,
            event -> {
              for (Endpoint endpoint : endpoints) {
                endpoint.on(event);
              }
            });
    try {
      for (Endpoint endpoint : endpoints) {
        endpoint.open(node.services()).toCompletableFuture().join();
      }
    } catch (CompletionException e) {
      StartException failure = new StartException(Causes.message(Causes.unwrap(e)), e);
      FailedStart.close(failure, () -> node.stop().toCompletableFuture().join());
      throw failure;
    }
    return new Synod(node);
  }

  public NodeServices services() {
    return node.services();
  }

  /**
   * Waits until the replica is ready; a replica without a gateway is ready immediately.
   *
   * @return false if the replica stopped first or the thread was interrupted
   */
  public boolean awaitReady() {
    try {
      return awaitReady(ChronoUnit.FOREVER.getDuration());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits until the replica is ready. Returns false if it stops or the timeout elapses first. */
  public boolean awaitReady(Duration timeout) throws InterruptedException {
    FactWaiters waiters = services().state().facts().waiters();
    return waiters.await(() -> hasEnded() || isReady(), timeout) && !hasEnded();
  }

  /** Returns whether the replica serves requests; a replica without a gateway only has to run. */
  public boolean isReady() {
    NodeState state = services().state();
    return !hasEnded()
        && (!services().config().has(Role.GATEWAY)
            || (state.facts().view().ready() && state.access().isKnown()));
  }

  /** Completes when the replica has stopped and its data directory is closed. */
  public CompletionStage<Void> whenEnded() {
    return node.whenTerminated().thenAccept(done -> {});
  }

  /**
   * Drops or delays the messages that this replica's roles send to other replicas, for use in
   * application tests. To affect incoming messages, call this method on the sending replica.
   */
  public void disturb(NetworkFaults faults) {
    node.disturb(faults);
  }

  /** Waits until the replica has stopped and its data directory is closed. */
  public void awaitEnd() {
    node.whenTerminated().toCompletableFuture().join();
  }

  /**
   * Starts a graceful shutdown and returns immediately. The replica transfers leadership, finishes
   * the requests in flight and stops.
   */
  public void stop() {
    node.stop();
  }

  /** Stops the replica and waits until its data directory is closed. */
  @Override
  public void close() {
    stop();
    awaitEnd();
  }

  /** Returns whether the replica has stopped. */
  public boolean hasEnded() {
    return node.whenTerminated().toCompletableFuture().isDone();
  }
}
