package synod.cli.node;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jline.utils.Signals;
import org.slf4j.LoggerFactory;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Waiting;
import synod.etcd.messages.PutRequest;
import synod.http.HttpEndpoint;
import synod.http.admin.Metrics;
import synod.node.Synod;
import synod.node.config.NodeConfig;

/** Runs a node as this process's only task, until Ctrl-C or SIGTERM. */
final class NodeProcess {
  /**
   * Shutdown timeout, counted from the end of the delay that lets clients move to other nodes. It
   * exceeds the sum of all shutdown phase timeouts in application.conf.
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
   * Initializes libraries on a background thread while the caller reads the configuration. Only
   * libraries that don't depend on the configuration are initialized. The caller must wait for the
   * result before it starts the node, because two threads that initialize the same classes in
   * different orders can deadlock.
   */
  static CompletableFuture<Metrics> prepare() {
    // Initialize SLF4J first, because it returns placeholder loggers to other threads during its
    // initialization.
    LoggerFactory.getILoggerFactory();
    return CompletableFuture.supplyAsync(
        () -> {
          PutRequest.getDescriptor();
          new ObjectMapper().createObjectNode();
          return new Metrics();
        });
  }

  /**
   * Runs the node until it is stopped.
   *
   * @param akka the complete configuration of the node's actor system
   * @param whenReady called once the node is ready
   * @throws CommandFailedException if the node stops unexpectedly
   */
  static void run(NodeConfig config, Config akka, HttpEndpoint endpoint, Runnable whenReady) {
    String name = config.self().name();
    // The log pattern uses this property to include the node name in each line.
    System.setProperty("synod.node", name);
    NodeProcess process =
        new NodeProcess(
            Synod.start(config, akka, endpoint), STOP_TIMEOUT.plus(config.timing().drainTime()));
    Signals.register("TERM", process::stop);
    Signals.register("INT", process::stop);
    if (process.node.awaitReady()) {
      whenReady.run();
      Systemd.notifyReady();
    }
    process.node.awaitEnd();
    if (!process.stopRequested) {
      throw new CommandFailedException(name + " stopped unexpectedly; its log says why");
    }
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
    System.err.println("synod: the node did not stop within " + timeout.toSeconds() + " s");
    Runtime.getRuntime().halt(1);
  }
}
