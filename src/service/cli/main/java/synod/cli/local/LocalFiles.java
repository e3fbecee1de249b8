package synod.cli.local;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import synod.node.config.ConfigFiles;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;

/**
 * Layout of a local cluster's directory.
 *
 * <pre>
 * cluster.conf       the nodes and their ports
 * application.conf   settings that differ from the defaults
 * data/NODE/         the node's durable state
 * logs/NODE.log      the node's output
 * run/NODE.pid       the node's process id
 * run/NODE.pid.stop  asks the node to stop, on a system without signals
 * run/NODE.host      the machine on which that process id is valid, since others may see the directory
 * run/tokens         the token that commands use for health checks if no tokens are configured
 * run/FLAG           exists if the cluster was started with that {@link NodeFlag}, such as run/verbose
 * run/lock           held by a command that starts or stops nodes
 * </pre>
 */
public record LocalFiles(Path directory) {
  public LocalFiles {
    directory = directory.toAbsolutePath().normalize();
  }

  public Path cluster() {
    return directory.resolve("cluster.conf");
  }

  public Path settings() {
    return directory.resolve("application.conf");
  }

  public Path data() {
    return directory.resolve("data");
  }

  /** Loads the configuration with which the nodes run. */
  public Config load() {
    Map<String, String> overrides = Map.of("synod.data-directory", data().toString());
    return new ConfigFiles(settings(), cluster(), overrides).load();
  }

  Path log(String node) {
    return directory.resolve("logs").resolve(node + ".log");
  }

  Path run() {
    return directory.resolve("run");
  }

  Path pid(String node) {
    return run().resolve(node + ".pid");
  }

  Path host(String node) {
    return run().resolve(node + ".host");
  }

  /** Whether the node's recorded process exists on this machine. */
  boolean isRunning(String node) throws IOException {
    return StartedProcess.read(pid(node)).filter(StartedProcess::isAlive).isPresent();
  }

  /** The ID of the cluster that a node's data belongs to; empty if there is no such data. */
  Optional<String> clusterId(String node) {
    try {
      return Identity.read(data().resolve(node)).clusterId();
    } catch (StorageRefusedException missingOrDamaged) {
      return Optional.empty();
    }
  }

  Path tokens() {
    return run().resolve("tokens");
  }

  /**
   * Creates the {@link #tokens} file if it does not exist. Only the current user can read the file.
   */
  Path createTokens() throws IOException {
    if (!Files.exists(tokens())) {
      Path temporary = Files.createTempFile(Files.createDirectories(run()), "tokens", null);
      Files.writeString(temporary, "write " + UUID.randomUUID() + "\n");
      DurableFiles.commit(temporary, tokens());
    }
    return tokens();
  }

  Path flag(NodeFlag flag) {
    return run().resolve(flag.label());
  }

  Path lock() {
    return run().resolve("lock");
  }

  /** Returns the command-line arguments that follow {@code synod node NAME}. */
  List<String> nodeArguments() {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--cluster",
                cluster().toString(),
                "--config",
                settings().toString(),
                "--data",
                data().toString()));
    for (NodeFlag flag : NodeFlag.values()) {
      if (Files.exists(flag(flag))) {
        arguments.add("--" + flag.label());
      }
    }
    return arguments;
  }
}
