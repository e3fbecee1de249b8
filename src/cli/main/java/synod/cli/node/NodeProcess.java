package synod.cli.node;

import com.typesafe.config.Config;
import java.time.Duration;
import org.jline.utils.Signals;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Waiting;
import synod.http.HttpEndpoint;
import synod.node.Synod;
import synod.node.config.NodeConfig;

/** A node that has this process to itself, until Ctrl-C or SIGTERM. */
final class NodeProcess {
  /**
   * Time limit for a shutdown after the drain: longer than all phases in application.conf together.
   */
  private static final Duration STOP_PATIENCE = Duration.ofSeconds(18);

  private final Synod node;
  private final Duration patience;
  private volatile boolean told;

  private NodeProcess(Synod node, Duration patience) {
    this.node = node;
    this.patience = patience;
  }

  /**
   * Runs the node until it is stopped.
   *
   * @param akka its actor system's whole configuration
   * @param whenReady called once it serves
   * @throws CommandFailedException if it ends by itself
   */
  static void run(NodeConfig config, Config akka, HttpEndpoint face, Runnable whenReady) {
    String name = config.self().name();
    // The log names the node in each line.
    System.setProperty("synod.node", name);
    NodeProcess process =
        new NodeProcess(
            Synod.start(config, akka, face), STOP_PATIENCE.plus(config.timing().drainTime()));
    Signals.register("TERM", process::stop);
    Signals.register("INT", process::stop);
    if (process.node.awaitReady()) {
      whenReady.run();
    }
    process.node.awaitEnd();
    if (!process.told) {
      throw new CommandFailedException(name + " stopped unexpectedly; its log says why");
    }
  }

  private void stop() {
    told = true;
    node.stop();
    Thread last = new Thread(this::endAnyway, "stop-deadline");
    last.setDaemon(true);
    last.start();
  }

  /**
   * Ends the process if shutdown hangs. That is as safe as a crash: everything acknowledged is
   * durable.
   */
  private void endAnyway() {
    Waiting.pause(patience);
    System.err.println("synod: the node did not stop within " + patience.toSeconds() + " s");
    Runtime.getRuntime().halt(1);
  }
}
