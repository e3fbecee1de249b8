package synod.node;

import com.typesafe.config.Config;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.logging.Log;
import synod.node.config.Addresses;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.Exposure;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.node.health.NodeMonitor;
import synod.node.peer.NetworkFaults;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.DataDirectory;
import synod.storage.file.NetworkFileSystems;

/**
 * A replica of the store in this JVM, with its own actor system and its endpoints. Several replicas
 * may run in one JVM. Applications use it through the artifact {@code synod-embedded}.
 *
 * <p>Thread-safe.
 */
public final class Synod implements AutoCloseable {
  private static final Log LOG = Log.of(Synod.class);

  private final NodeConfig config;
  private final Config akka;
  private final Supplier<List<Endpoint>> endpoints;
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** The node that was started last. A repair replaces it. */
  private volatile Node node;

  private volatile boolean isStopRequested;
  private volatile @Nullable NetworkFaults faults;

  private Synod(NodeConfig config, Config akka, Supplier<List<Endpoint>> endpoints, Node first) {
    this.config = config;
    this.akka = akka;
    this.endpoints = endpoints;
    node = first;
  }

  /** Ends the replica when the node has ended, unless another node has taken its place. */
  private void follow(Node started) {
    started.whenDecommissioned().thenAccept(released::complete);
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Executor ownThread =
        task -> {
          Thread thread = new Thread(task, "synod-restart");
          thread.setContextClassLoader(loader);
          thread.start();
        };
    started
        .whenTerminated()
        .handleAsync((done, failure) -> restartIfDue(started, failure), ownThread)
        .whenComplete(
            (hasRestarted, failure) -> {
              try {
                if (failure != null) {
                  LOG.error(
                      "{} cannot start again for its repair: {}",
                      config.self().name(),
                      Causes.message(Causes.unwrap(failure)));
                }
              } finally {
                if (failure != null || !hasRestarted) {
                  ended.complete(null);
                  api().monitor().waiters().wake(); // A failed restart may have replaced the node.
                }
                started.api().monitor().waiters().wake();
              }
            });
  }

  /** Starts the node again if it has moved its data aside for a repair, and returns whether so. */
  private boolean restartIfDue(Node stopped, @Nullable Throwable failure) {
    if (failure != null) {
      LOG.error(
          "{} has not stopped cleanly: {}",
          config.self().name(),
          Causes.message(Causes.unwrap(failure)));
      return false;
    } else if (!stopped.wantsRestart() || stopped.whyFailed().isPresent() || isStopRequested) {
      return false;
    }
    List<Endpoint> served = endpoints.get();
    Addresses.awaitFree(config, !served.isEmpty());
    Node next;
    try {
      next =
          Rollback.guard(
              rollback -> {
                Node opened = open(config, akka, served, () -> isStopRequested, rollback);
                node = opened;
                Optional.ofNullable(faults).ifPresent(opened::injectFaults);
                follow(opened);
                return opened;
              });
    } catch (CancellationException stoppedOnFullDisk) {
      return false;
    }
    if (isStopRequested) {
      next.stop(); // The request has reached only the previous node.
    }
    return true;
  }

  /**
   * Starts a replica, which serves requests once its cluster has formed and a leader is known.
   * Blocks while the disk is read, while it is too full to open the data directory, and while the
   * address to listen on depends on a host name that does not resolve. A start that fails leaves no
   * lock, port or thread behind.
   *
   * @param name the node's name in {@code synod.cluster}
   * @param settings the configuration. Only settings under {@code synod} are used; missing settings
   *     take their defaults from Synod's own application.conf
   * @param endpoints creates the APIs to serve in addition to the API for Java clients. It is
   *     called again when the replica restarts for a repair
   * @throws ConfigurationException if the settings are invalid; the exception lists every problem
   * @throws StartException if an address cannot be bound, or an endpoint cannot be opened
   * @throws synod.storage.file.StorageRefusedException if the data directory cannot be used
   */
  public static Synod start(String name, Config settings, Supplier<List<Endpoint>> endpoints) {
    Config config = ConfigFiles.embedded(settings);
    NodeConfig node = ConfigReader.read(config, name, warning -> LOG.warn("{}", warning.message()));
    return start(node, ConfigReader.akkaConfig(config, node), endpoints);
  }

  /**
   * Starts a replica with a configuration that has already been read.
   *
   * @param akka the actor system's complete configuration, from {@link ConfigReader}
   */
  public static Synod start(NodeConfig config, Config akka, Supplier<List<Endpoint>> endpoints) {
    List<Endpoint> served = endpoints.get();
    NodeConfig chosen =
        Addresses.choose(served.isEmpty() ? config.withoutClientPort() : config, !served.isEmpty());
    return Rollback.guard(
        rollback -> {
          Node first = open(chosen, akka, served, () -> false, rollback);
          NetworkFileSystems.warning(chosen.dataDirectory())
              .ifPresent(text -> LOG.warn("{}", text));
          warnIfOpen(chosen);
          Synod replica = new Synod(chosen, akka, endpoints, first);
          replica.follow(first);
          return replica;
        });
  }

  /** The users are not known yet, so the warning names what holds without them. */
  private static void warnIfOpen(NodeConfig config) {
    String remedy = Exposure.remedy(config.usesEtcdFlags());
    config
        .security()
        .exposure()
        .describe(false)
        .ifPresent(open -> LOG.warn("{} {}. {}", config.self().name(), open, remedy));
  }

  private static Node open(
      NodeConfig config,
      Config akka,
      List<Endpoint> endpoints,
      BooleanSupplier isCanceled,
      Rollback rollback) {
    DataDirectory.makeParent(config.dataDirectory());
    Node node =
        Node.start(
            config,
            akka,
            event -> {
              for (Endpoint endpoint : endpoints) {
                endpoint.on(event);
              }
            },
            isCanceled);
    rollback.add(() -> node.stop().toCompletableFuture().join());
    try {
      for (Endpoint endpoint : endpoints) {
        endpoint.open(node.api()).toCompletableFuture().join();
      }
    } catch (RuntimeException e) {
      throw new StartException(Causes.message(Causes.unwrap(e)), e);
    }
    return node;
  }

  /** The API of the node that was started last. It ends when the replica restarts for a repair. */
  public NodeApi api() {
    return node.api();
  }

  /**
   * Waits until the replica is ready.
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
    long start = System.nanoTime();
    Node awaited;
    boolean hasChanged;
    do {
      Node current = node;
      awaited = current;
      hasChanged =
          current
              .api()
              .monitor()
              .waiters()
              .await(
                  () -> hasEnded() || node != current || isReady(),
                  timeout.minusNanos(System.nanoTime() - start));
    } while (hasChanged && node != awaited);
    return hasChanged && !hasEnded();
  }

  /** Returns whether the replica has its vote, if it should have one, and serves requests. */
  public boolean isReady() {
    NodeMonitor monitor = api().monitor();
    return !hasEnded()
        && monitor.summary().ready()
        && (!config.has(Role.GATEWAY) || monitor.access().isKnown());
  }

  /** Completes when the replica has been removed from its cluster, and is no longer needed. */
  public CompletionStage<Void> whenDecommissioned() {
    return released;
  }

  /** Completes when the replica has stopped and its data directory is closed. */
  public CompletionStage<Void> whenEnded() {
    return ended;
  }

  /**
   * Drops or delays the messages that this replica's roles send to other replicas, for use in
   * application tests. To affect incoming messages, call this method on the sending replica.
   */
  public void injectFaults(NetworkFaults faults) {
    this.faults = faults;
    node.injectFaults(faults);
  }

  /** Waits until the replica has stopped and its data directory is closed. */
  public void awaitEnd() {
    ended.join();
  }

  /**
   * Starts a graceful shutdown and returns immediately. The replica transfers leadership, finishes
   * the requests in flight and stops.
   */
  public void stop() {
    isStopRequested = true;
    node.stop();
  }

  /** Stops the replica and waits until its data directory is closed. */
  @Override
  public void close() {
    stop();
    awaitEnd();
  }

  /** Returns the bug, such as a violated invariant, for which the replica stops or has stopped. */
  public Optional<String> whyFailed() {
    return node.whyFailed();
  }

  /** Returns whether the replica has stopped. */
  public boolean hasEnded() {
    return ended.isDone();
  }
}
