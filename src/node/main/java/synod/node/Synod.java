package synod.node;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import synod.client.SynodClient;
import synod.node.config.Addresses;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.node.runtime.NetworkFaults;
import synod.node.service.Endpoint;
import synod.node.service.LocalWorker;
import synod.node.service.NodeServices;
import synod.node.status.NodeStatus;
import synod.paxos.Role;
import synod.storage.DataDirectory;

/**
 * A replica of the store in this JVM, alone or inside an application. It has an actor system of its
 * own, independent of the application's configuration. Several may run in one JVM.
 *
 * <pre>{@code
 * try (Synod replica = Synod.start("n1", ConfigFactory.load())) {
 *   replica.awaitReady();
 *   ...
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class Synod implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);

  private final Node node;

  private Synod(Node node) {
    this.node = node;
  }

  /**
   * Starts a replica; it serves when its cluster has formed and a leader is known. Blocks while the
   * disk is read.
   *
   * @param name the node's name in {@code synod.cluster}
   * @param settings the settings below {@code synod} are used, the rest is ignored; missing ones
   *     have the defaults of Synod's own application.conf
   * @param endpoints the replica's interfaces in addition to the one for Java clients; may be none
   * @throws ConfigurationException if the settings are invalid; it lists every problem
   * @throws StartException if an address can't be listened on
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
    Addresses.check(config.listening(), endpoints.length > 0);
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
      node.stop().toCompletableFuture().join();
      throw new StartException(e.getCause().getMessage(), e);
    }
    return new Synod(node);
  }

  public NodeServices services() {
    return node.services();
  }

  /**
   * Returns a client that calls this replica's gateway directly, without a network. It is closed by
   * its {@code close} method or together with the replica.
   */
  public SynodClient client() {
    return new SynodClient(new LocalWorker(services()));
  }

  /**
   * Waits until the replica is ready; a replica without a gateway is ready immediately.
   *
   * @return false if the replica ended first or the thread was interrupted
   */
  public boolean awaitReady() {
    boolean servesClients = services().config().has(Role.GATEWAY);
    while (!hasEnded() && !Thread.currentThread().isInterrupted()) {
      NodeStatus status = services().status();
      if (!servesClients || (status.view().ready() && status.knowsAccess())) {
        return true;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return false;
  }

  /**
   * For application tests: drops or delays the messages that this replica's roles send to other
   * replicas. To affect incoming messages, call this method on their sender.
   */
  public void disturb(NetworkFaults faults) {
    node.disturb(faults);
  }

  /** Waits until the replica has ended and its data directory is closed. */
  public void awaitEnd() {
    node.whenTerminated().toCompletableFuture().join();
  }

  /**
   * Begins a clean shutdown: the replica hands leadership over, finishes its requests and ends.
   * Doesn't wait.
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

  private boolean hasEnded() {
    return node.whenTerminated().toCompletableFuture().isDone();
  }
}
