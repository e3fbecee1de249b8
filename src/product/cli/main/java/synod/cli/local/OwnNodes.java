package synod.cli.local;

import static java.util.Objects.requireNonNullElse;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.admin.status.StatusJson;
import synod.cli.http.HttpAnswer;
import synod.cli.io.Installation;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.storage.file.DirectoryLock;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;

/**
 * The nodes that keep their data in one directory of this user. Commands use this class to
 * distinguish these nodes from other programs at their ports, such as the nodes of another user, or
 * of the folder from which this one was copied.
 */
public final class OwnNodes {
  private final Path data;
  private final Predicate<String> hasRecordedProcess;

  /** The configuration of nodes that were started by hand; empty for a local cluster. */
  private final List<Member> listed;

  private OwnNodes(Path data, List<Member> listed, Predicate<String> hasRecordedProcess) {
    this.data = data;
    this.listed = listed;
    this.hasRecordedProcess = hasRecordedProcess;
  }

  /** Returns the nodes of the local cluster with this cluster file; empty for any other file. */
  public static Optional<OwnNodes> ofLocalCluster(Path clusterFile) {
    LocalFiles files = new LocalFiles(clusterFile.resolveSibling(""));
    boolean isLocal =
        files.cluster().equals(clusterFile.toAbsolutePath().normalize())
            && Files.isDirectory(files.run())
            && Files.isDirectory(files.data());
    return isLocal
        ? Optional.of(new OwnNodes(files.data(), List.of(), files::isRunning))
        : Optional.empty();
  }

  /**
   * Returns the nodes that {@code synod node} runs in the working directory with the default files;
   * empty unless these files describe a cluster on loopback addresses, and one of its nodes has
   * data there.
   */
  public static Optional<OwnNodes> startedByHand() {
    return startedByHand(new ConfigFiles(null, null, Map.of(), Installation.home()));
  }

  /** Like {@link #startedByHand()}, but for nodes that run with the given files. */
  public static Optional<OwnNodes> startedByHand(ConfigFiles files) {
    try {
      Config config = files.load();
      Path data = Path.of(config.getString("synod.data-directory")).toAbsolutePath();
      List<Member> nodes = ConfigReader.nodes(config);
      boolean isHere =
          nodes.stream().allMatch(OwnNodes::isOnLoopback)
              && nodes.stream().anyMatch(node -> Files.isDirectory(data.resolve(node.name())));
      return isHere ? Optional.of(new OwnNodes(data, nodes, node -> false)) : Optional.empty();
    } catch (ConfigurationException | ConfigException noNodeCanStartWithTheseFiles) {
      return Optional.empty();
    }
  }

  static boolean isOnLoopback(Member node) {
    return node.host().matches("localhost|127\\.[0-9.]+|::1");
  }

  /** The directory that contains a data directory for each node. */
  public Path data() {
    return data;
  }

  /** Names the command that starts these nodes, as the beginning of a sentence. */
  public String howToStart() {
    return listed.isEmpty()
        ? "Start your cluster with " + ClusterSearch.command("start", data.resolveSibling(""))
        : "Start each of your nodes, as with \"synod node %s\"".formatted(listed.getFirst().name());
  }

  /**
   * Whether the node's process runs on this machine. Its port then needs no check, because a node
   * exits if it cannot listen there.
   */
  public boolean isRunning(String node) {
    return hasRecordedProcess.test(node) || DirectoryLock.holder(data.resolve(node)).isPresent();
  }

  public boolean isAnyRunning() {
    return names().anyMatch(this::isRunning);
  }

  /** Returns the names of the running nodes. */
  public List<String> running() {
    return names().filter(this::isRunning).toList();
  }

  /** Whether a running node has the client port of a stopped node of a local cluster. */
  public boolean blocks(LocalCluster cluster) {
    List<Integer> ports =
        listed.stream()
            .filter(node -> isRunning(node.name()))
            .map(Member::clientPort)
            // The node may have been started with another cluster file.
            .filter(port -> Addresses.whyTaken(LocalCluster.LOOPBACK, port).isPresent())
            .toList();
    return cluster.nodes().stream()
        .anyMatch(node -> !node.isAlive() && ports.contains(node.config().clientPort()));
  }

  /** Returns the IDs of the processes that have the data open. */
  public List<Long> pids() {
    return names().flatMap(node -> DirectoryLock.holder(data.resolve(node)).stream()).toList();
  }

  /**
   * Whether an answer to {@code /v1/status} comes from the cluster of a running node. The cluster
   * ID of a stopped node proves nothing, because its data may be a copy.
   */
  public boolean isOfSameCluster(HttpAnswer status) {
    try {
      String id = status.read(StatusJson.class).cluster().id();
      return names()
          .filter(this::isRunning)
          .flatMap(node -> clusterId(data.resolve(node)).stream())
          .anyMatch(own -> own.equals(id));
    } catch (IOException e) {
      // The listener is another program, or a node that refuses to report its status.
      return false;
    }
  }

  private Stream<String> names() {
    return Stream.of(requireNonNullElse(data.toFile().list(), new String[0])).sorted();
  }

  /** The ID of the cluster that a node's data belongs to; empty if there is no such data. */
  static Optional<String> clusterId(Path dataDirectory) {
    try {
      return Identity.read(dataDirectory).clusterId();
    } catch (StorageRefusedException missingOrDamaged) {
      return Optional.empty();
    }
  }
}
