package synod.cli.local;

import static java.util.Objects.requireNonNullElse;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.security.LocalAccess;
import synod.node.security.TlsSettings;
import synod.platform.concurrent.Causes;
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
 * logs/NODE.log      the node's output; older output is in logs/NODE.log.part-N
 * run/NODE.pid       the node's process id
 * run/NODE.pid.stop  asks the node to stop, on a system without signals
 * run/NODE.host      the machine on which that process id is valid, since others may see the directory
 * run/NODE.origin    the directory in which that process was started, since this may be a copy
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

  /**
   * Returns the directory in which the nodes run, and in which the settings' relative paths begin.
   * For a cluster that a command {@linkplain ClusterSearch finds above it}, that is the folder in
   * which the cluster was created.
   *
   * @param current the command's working directory
   */
  Path workingDirectory(Path current) {
    Path folder = directory.resolveSibling("");
    return directory.endsWith(LocalCluster.DIRECTORY) && current.startsWith(folder)
        ? folder
        : current;
  }

  Path workingDirectory() {
    return workingDirectory(Path.of("").toAbsolutePath());
  }

  /** Returns the files with which commands reach the nodes, given the result of {@link #load}. */
  public LocalAccess access(Config config) {
    LocalAccess access = ConfigReader.localAccess(config);
    Path base = workingDirectory();
    return new LocalAccess(
        access.ca().map(base::resolve),
        access
            .identity()
            .map(
                own ->
                    new TlsSettings.Identity(
                        base.resolve(own.certificate()), base.resolve(own.key()))),
        access.tokensFile().map(base::resolve));
  }

  /**
   * Refuses a cluster whose data another version has written. Call this before {@link #load},
   * because that version's configuration may be invalid too.
   *
   * @throws CommandFailedException with advice on how to begin again
   */
  public void requireSupportedFormat() {
    try {
      Stream.of(requireNonNullElse(data().toFile().list(), new String[0]))
          .sorted()
          .map(data()::resolve)
          .forEach(Identity::requireSupportedFormat);
    } catch (StorageRefusedException e) {
      String stop = "run \"synod cluster stop --dir " + Text.shellWord(directory) + "\", and then ";
      throw new CommandFailedException(
          "%s. To begin again with an empty cluster, %srename or delete %s"
              .formatted(e.getMessage(), runningNodes().isEmpty() ? "" : stop, directory),
          e);
    }
  }

  Path log(String node) {
    return directory.resolve("logs").resolve(node + ".log");
  }

  /** Returns the logs of all nodes that have ever run in this directory. */
  public List<Path> logs() {
    Path logs = directory.resolve("logs");
    return Stream.of(requireNonNullElse(logs.toFile().list(), new String[0]))
        .filter(file -> file.endsWith(".log"))
        .sorted()
        .map(logs::resolve)
        .toList();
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

  Path origin(String node) {
    return run().resolve(node + ".origin");
  }

  /** Records that the node's next process belongs to this machine and this directory. */
  void claim(String node) throws IOException {
    DurableFiles.replace(host(node), StartedProcess.machine() + "\n");
    DurableFiles.replace(origin(node), String.join("\n", directoryIds()) + "\n");
  }

  /**
   * Returns the path and the inode. A copy has neither of them, and a renamed directory keeps the
   * inode.
   */
  private List<String> directoryIds() throws IOException {
    Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    return Stream.concat(Stream.of(directory.toRealPath()), Stream.ofNullable(inode))
        .map(Object::toString)
        .toList();
  }

  /** Returns the process that was started for a node in this directory. It may have ended. */
  Optional<StartedProcess> process(String node) throws IOException {
    return isCopied(node) ? Optional.empty() : StartedProcess.read(pid(node));
  }

  private boolean isCopied(String node) throws IOException {
    try {
      return Collections.disjoint(Files.readAllLines(origin(node)), directoryIds());
    } catch (NoSuchFileException stopped) {
      return false;
    }
  }

  /** Whether the node's recorded process exists on this machine. */
  boolean isRunning(String node) {
    try {
      return process(node).filter(StartedProcess::isAlive).isPresent();
    } catch (IOException e) {
      throw new CommandFailedException(node + ": " + Causes.message(e), e);
    }
  }

  /**
   * Returns the nodes whose recorded processes exist, even if the cluster file no longer lists
   * them.
   */
  public List<String> runningNodes() {
    return recordedNodes().stream().filter(this::isRunning).toList();
  }

  /** Returns the nodes that have a pid file. */
  public List<String> recordedNodes() {
    return Stream.of(requireNonNullElse(run().toFile().list(), new String[0]))
        .filter(file -> file.endsWith(".pid"))
        .map(file -> file.substring(0, file.lastIndexOf('.')))
        .sorted()
        .toList();
  }

  /** Says how to stop the nodes if the command cannot. It relies on {@link PidFile}. */
  public String howToStop() {
    return "A node stops by itself when its pid file is gone: rm "
        + Text.shellWord(run())
        + "/*.pid";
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
