package synod.cli.node;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.local.ClusterSearch;
import synod.cli.local.PidFile;
import synod.logging.Log;
import synod.logging.LogQueue;
import synod.logging.StoryEvent;
import synod.node.Endpoint;
import synod.node.Synod;
import synod.node.config.NodeConfig;
import synod.node.config.StartException;
import synod.server.ClientEndpoint;

/**
 * Runs a node as this process's only task, until Ctrl-C or SIGTERM. Like etcd, a node also stops
 * after it has been removed from its cluster.
 */
final class NodeProcess {
  /**
   * Shutdown timeout, counted from the end of the delay that lets clients move to other nodes. It
   * exceeds the sum of all shutdown phase timeouts in actor-system.conf.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(18);

  /** The time after which the start is over. A node of a short test never gets this far. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final NodeConfig config;

  /** The node; null until it has started. */
  private volatile @Nullable Synod current;

  private volatile boolean stopRequested;

  NodeProcess(NodeConfig config) {
    this.config = config;
  }

  /**
   * Runs the node until it is stopped.
   *
   * @param akka the complete configuration of the node's actor system
   * @param whenReady called on a thread of its own once the node is ready
   * @param others further endpoints of the node
   * @throws CommandFailedException if the node stops unexpectedly
   */
  static void run(
      NodeConfig config,
      Config akka,
      Supplier<ClientEndpoint> endpoint,
      Runnable whenReady,
      Endpoint... others) {
    String name = config.self().name();
    // The log pattern uses this property to include the node name in each line.
    System.setProperty("synod.node", name);
    Log log = Log.of(NodeProcess.class);
    log.info(StoryEvent.STARTING.format(), name, config.dataDirectory());
    log.info(
        "{} serves once it has a quorum; a new cluster first waits for {}",
        name,
        String.join(", ", config.quorums().acceptors()));
    NodeProcess process = new NodeProcess(config);
    PidFile.awaitOwn()
        .ifPresent(file -> runAsDaemon("pid-file", () -> process.stopOnRequest(file)));
    process.serve(
        () -> {
          Synod node =
              start(
                  config,
                  akka,
                  () -> Stream.concat(Stream.of(endpoint.get()), Stream.of(others)).toList());
          StopSignals.handle(process::stop);
          return node;
        },
        whenReady);
    log.info(StoryEvent.STOPPED.format(), name);
    LogQueue.SHARED.flush();
    process.checkStopWasRequested();
  }

  private static Synod start(NodeConfig config, Config akka, Supplier<List<Endpoint>> endpoints) {
    try {
      return Synod.start(config, akka, endpoints);
    } catch (StartException e) {
      throw SecondStart.explain(
          e, config.self(), config.dataDirectory(), ClusterSearch.here().directory());
    }
  }

  /** Fails if the node has stopped by itself. The message becomes the last line of the process. */
  void checkStopWasRequested() {
    if (!stopRequested) {
      String name = config.self().name();
      throw new CommandFailedException(
          Optional.ofNullable(current)
              .flatMap(Synod::whyFailed)
              .map(reason -> name + " stopped, because " + reason)
              .orElse(name + " stopped unexpectedly; its log says why"));
    }
  }

  /** Starts the node, and returns when it has stopped. */
  void serve(Supplier<Synod> start, Runnable whenReady) {
    Synod node = start.get();
    current = node;
    if (stopRequested) {
      node.close(); // The request arrived during the start.
      return;
    }
    node.whenDecommissioned().thenRun(this::stopAfterRemoval);
    if (node.awaitReady()) {
      // Printing blocks if the output hangs, and this thread must still notice the end of the node.
      runAsDaemon("when-ready", whenReady);
      Systemd.notifyReady();
      runAsDaemon("after-start", NodeProcess::afterStart);
    }
    node.awaitEnd();
  }

  private static void afterStart() {
    CancellableWaits.pause(SETTLING);
    CdsArchiver.runIfNeeded();
  }

  private void stopOnRequest(PidFile file) {
    String reason = file.awaitStop();
    Log.of(NodeProcess.class).info("{} stops, because {}", config.self().name(), reason);
    stop();
  }

  private void stopAfterRemoval() {
    Log.of(NodeProcess.class)
        .warn(
            "This member has been removed from the cluster, and stops. To add it again, run {}",
            config.usesEtcdFlags()
                ? "\"etcdctl member add\", and start it with a new --data-dir."
                : "\"synod member add\", and start it again.");
    stop();
  }

  private static void runAsDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Stops the node, even if it is still starting. */
  void requestStop() {
    stopRequested = true;
    Synod node = current;
    if (node != null) {
      node.stop();
    }
  }

  private void stop() {
    requestStop();
    runAsDaemon("stop-deadline", this::haltAfterTimeout);
  }

  /**
   * Halts the JVM if shutdown hangs. Halting is as safe as a crash, because acknowledged writes are
   * already durable.
   */
  private void haltAfterTimeout() {
    Duration timeout = STOP_TIMEOUT.plus(config.timing().drainTime());
    CancellableWaits.pause(timeout);
    // The node may hang because nobody reads its output, so this thread must not write to it.
    Log.of(NodeProcess.class).error("the node did not stop within {} s", timeout.toSeconds());
    LogQueue.SHARED.flush();
    Runtime.getRuntime().halt(1);
  }
}
