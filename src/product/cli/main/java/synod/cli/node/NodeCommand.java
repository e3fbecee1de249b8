package synod.cli.node;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.Config;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.logging.Log;
import synod.logging.StoryEvent;
import synod.node.Endpoint;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.platform.concurrent.Causes;
import synod.server.ClientEndpoint;

/**
 * {@code synod node}: runs a node in this process until the node is stopped. Apart from log
 * messages, the command prints only one line, when the node is ready.
 */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Run one node until Ctrl-C or SIGTERM.",
      "The scripts also take --local, for nodes that share a machine: they start sooner, but serve fewer requests per second."
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:stopped by Ctrl-C or SIGTERM",
      "1:couldn't start, or failed while running",
      "2:wrong command line or configuration"
    })
public final class NodeCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Mixin private NodeOptions options;

  @Option(
      names = "--verbose",
      description = "Log each request with its key, and each step of Paxos.")
  private boolean verbose;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description = "Also append the log to this file, and rotate it at 16 MiB.")
  private @Nullable Path logFile;

  private final Consumer<Path> logTo;
  private final Endpoint[] observers;

  /**
   * @param logTo adds a file to the targets of the log
   * @param observers the endpoints that the node opens in addition to its server
   */
  public NodeCommand(Consumer<Path> logTo, Endpoint... observers) {
    this.logTo = logTo;
    this.observers = observers.clone();
  }

  @Override
  public void run() {
    String name = options.name();
    Config config = options.load();

    System.setProperty("synod.node", name);
    if (logFile != null) {
      requireWritable(logFile);
      logTo.accept(logFile);
    }
    Log log = Log.of(NodeCommand.class);
    NodeConfig node = ConfigReader.read(config, name, warning -> log.warn("{}", warning.message()));
    options.files().sources().forEach(source -> log.info("{} has read {}", name, source));
    if (verbose) {
      ((Logger) LoggerFactory.getLogger(Log.VERBOSE)).setLevel(Level.DEBUG);
    }
    NodeProcess.run(
        node,
        ConfigReader.akkaConfig(config, node),
        ClientEndpoint::new,
        () -> {
          PrintWriter out = spec.commandLine().getOut();
          out.println(
              StoryEvent.SERVES.message(
                  name, node.self().url(node.security().clientTls().isPresent())));
          out.flush();
        },
        observers);
  }

  /** Logback would silently drop the lines for a file that it cannot open. */
  private void requireWritable(Path file) {
    try {
      Files.write(file, new byte[0], CREATE, APPEND);
    } catch (IOException e) {
      throw new ParameterException(spec.commandLine(), "--log-file: " + Causes.message(e), e);
    }
  }
}
