package synod.cli.node;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.stream.Stream;
import org.jline.utils.Signals;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Waiting;
import synod.endpoint.ClientEndpoint;
import synod.log.Log;
import synod.log.LogQueue;
import synod.node.Synod;
import synod.node.config.NodeConfig;
import synod.node.service.Endpoint;

/**
 * Runs a node as this process's only task, until Ctrl-C or SIGTERM. Like etcd, a node with etcd's
 * flags also stops after it has been removed from its cluster.
 */
final class NodeProcess {
  /**
   * Shutdown timeout, counted from the end of the delay that lets clients move to other nodes. It
   * exceeds the sum of all shutdown phase timeouts in actor-system.conf.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(18);

  private final Synod node;
  private final Duration timeout;
  private volatile boolean stopRequested;

  private NodeProcess(Synod node, Duration timeout) {
    this.node = node;
    this.timeout = timeout;
  }

  /**
   * Runs the node until it is stopped.
   *
   * @param akka the complete configuration of the node's actor system
   * @param whenReady called once the node is ready
   * @param others further endpoints of the node
   * @throws CommandFailedException if the node stops unexpectedly
   */
  static void run(
      NodeConfig config,
      Config akka,
      ClientEndpoint endpoint,
      Runnable whenReady,
      Endpoint... others) {
    String name = config.self().name();
    // The log pattern uses this property to include the node name in each line.
    System.setProperty("synod.node", name);
    Endpoint[] endpoints =
        Stream.concat(Stream.of(endpoint), Stream.of(others)).toArray(Endpoint[]::new);
    NodeProcess process =
        new NodeProcess(
            Synod.start(config, akka, endpoints), STOP_TIMEOUT.plus(config.timing().drainTime()));
    Signals.register("TERM", process::stop);
    Signals.register("INT", process::stop);
    if (config.usesEtcdFlags()) {
      process.node.services().status().whenReleased().thenRun(process::stopAfterRemoval);
    }
    if (process.node.awaitReady()) {
      whenReady.run();
      Systemd.notifyReady(config.libraryDirectory().orElse(config.dataDirectory()));
    }
    process.node.awaitEnd();
    LogQueue.SHARED.flush();
    if (!process.stopRequested) {
      throw new CommandFailedException(name + " stopped unexpectedly; its log says why");
    }
  }

  private void stopAfterRemoval() {
    Log.of(NodeProcess.class)
        .warn(
            "This member has been removed from the cluster, and stops. To add it again, run"
                + " \"etcdctl member add\", and start it with a new --data-dir.");
    stop();
  }

  private void stop() {
    stopRequested = true;
    node.stop();
    Thread last = new Thread(this::haltAfterTimeout, "stop-deadline");
    last.setDaemon(true);
    last.start();
  }

  /**
   * Halts the JVM if shutdown hangs. Halting is as safe as a crash, because acknowledged writes are
   * already durable.
   */
  private void haltAfterTimeout() {
    Waiting.pause(timeout);
    // The node may hang because nobody reads its output, so this thread must not write to it.
    Log.of(NodeProcess.class).error("the node did not stop within {} s", timeout.toSeconds());
    LogQueue.SHARED.flush();
    Runtime.getRuntime().halt(1);
  }
}
