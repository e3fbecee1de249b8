package synod.cli.local;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import synod.admin.status.StatusJson;
import synod.cli.io.CommandFailedException;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.Ports;
import synod.node.security.LocalAccess;
import synod.platform.concurrent.Causes;
import synod.storage.Restore;
import synod.storage.backup.BackupFile;
import synod.storage.file.DurableFiles;
import synod.store.Renumbering.Revisions;

/**
 * A cluster of real processes on this machine, with all its files in one directory ({@link
 * LocalFiles}). The processes outlive the program that started them, and later runs find them
 * through the directory. This class never sends signals to any other process.
 */
public final class LocalCluster {
  /** The default cluster directory. */
  public static final String DIRECTORY = ".synod-cluster";

  /** How long a node may take to start if it has a core to itself. */
  public static final Duration START_TIMEOUT = Duration.ofSeconds(60);

  static final String LOOPBACK = "127.0.0.1";

  private final LocalFiles files;
  private final List<LocalNode> nodes;

  private LocalCluster(LocalFiles files, List<LocalNode> nodes) {
    this.files = files;
    this.nodes = List.copyOf(nodes);
  }

  /** Whether this directory holds a cluster, running or not. */
  public static boolean exists(Path directory) {
    return Files.exists(new LocalFiles(directory).cluster());
  }

  /**
   * Writes the configuration of a cluster in which every node has every role; starts nothing.
   *
   * @param ports the ports of each node; the nodes are named n1, n2 and so on
   * @param settings overrides of the defaults, in the format of {@code application.conf}
   * @throws CommandFailedException if the directory holds a cluster already or cannot be written
   */
  public static LocalCluster create(
      Path directory, List<Ports> ports, String settings, NodeLauncher launcher) {
    return create(
        directory, Collections.nCopies(ports.size(), LOOPBACK), ports, settings, launcher);
  }

  /**
   * Creates the cluster that a command line describes.
   *
   * @param warn receives a message if the usual ports are taken, or if an edited file is used
   */
  public static LocalCluster create(
      Path directory,
      NewClusterOptions options,
      EditedFiles edited,
      NodeLauncher launcher,
      Consumer<String> warn) {
    String settings = edited.settings(warn);
    Optional<String> members = edited.members(options.describesNodes(), warn);
    if (members.isPresent()) {
      NewCluster.write(directory, members.get(), settings);
      return open(directory, launcher);
    }
    List<Ports> ports = options.choosePorts(warn);
    String conf = NewCluster.clusterConf(Collections.nCopies(ports.size(), LOOPBACK), ports);
    NewCluster.write(directory, conf, settings);
    return open(directory, launcher);
  }

  /**
   * Creates a cluster with a separate address for each node. All addresses must be reachable from
   * this machine.
   *
   * @param hosts one host per node
   */
  public static LocalCluster create(
      Path directory,
      List<String> hosts,
      List<Ports> ports,
      String settings,
      NodeLauncher launcher) {
    NewCluster.write(directory, NewCluster.clusterConf(hosts, ports), settings);
    return open(directory, launcher);
  }

  /**
   * Opens the cluster in a directory.
   *
   * @throws CommandFailedException if the directory holds no cluster
   * @throws ConfigurationException if the cluster's configuration is invalid
   */
  public static LocalCluster open(Path directory, NodeLauncher launcher) {
    LocalFiles files = new LocalFiles(directory);
    if (!exists(directory)) {
      throw new CommandFailedException("there is no cluster in " + files.directory());
    }
    Config config = files.load();
    LocalAccess configured = files.access(config);
    LocalAccess access;
    try {
      access =
          new LocalAccess(
              configured.ca(),
              configured.identity(),
              Optional.of(configured.tokensFile().orElse(files.createTokens())));
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot write " + files.tokens() + ": " + Causes.message(e), e);
    }

    return new LocalCluster(
        files,
        ConfigReader.nodes(config).stream()
            .map(node -> new LocalNode(node, access, files, launcher))
            .toList());
  }

  /**
   * Restores a backup on every node. No node may have data or be running.
   *
   * @throws synod.storage.snapshot.SnapshotException if the backup cannot be used
   * @throws synod.storage.file.StorageRefusedException if a node has data
   */
  public void restore(BackupFile backup, Revisions revisions, Consumer<String> say) {
    Config config = files.load();
    try {
      // A recovery moves the whole directory aside.
      DurableFiles.createDirectories(files.data());
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create " + files.data() + ": " + Causes.message(e), e);
    }
    for (LocalNode node : nodes) {
      Restore.into(ConfigReader.read(config, node.name()).storage(), backup, revisions);
      say.accept("restored " + node.name());
    }
  }

  public Path directory() {
    return files.directory();
  }

  /** All nodes, in the order of the configuration. */
  public List<LocalNode> nodes() {
    return nodes;
  }

  /**
   * @throws CommandFailedException if no node has this name; the message lists the names
   */
  public LocalNode node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailedException(
                    "no node is named " + name + ": the nodes are " + names(nodes)));
  }

  /** Whether the nodes that start from now on get an option. */
  public boolean has(NodeFlag flag) {
    return Files.exists(files.flag(flag));
  }

  /** Sets whether the nodes that start from now on get an option. */
  public void set(NodeFlag flag, boolean isOn) {
    try {
      if (isOn) {
        Files.writeString(files.flag(flag), "");
      } else {
        Files.deleteIfExists(files.flag(flag));
      }
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot write " + files.flag(flag) + ": " + Causes.message(e), e);
    }
  }

  /**
   * Returns how long all nodes may take to start at once. A start is limited by CPU time, so this
   * is {@link #START_TIMEOUT} for each node that shares a core.
   */
  public Duration startTimeout() {
    int cores = Runtime.getRuntime().availableProcessors();
    return START_TIMEOUT.multipliedBy(Math.max(cores, nodes.size())).dividedBy(cores);
  }

  /**
   * Starts all nodes that aren't running and waits until every gateway of the cluster serves
   * writes.
   *
   * @param progress receives progress messages, one line each
   * @throws CommandFailedException if the timeout elapses or a node cannot start; the other nodes
   *     keep running
   */
  public void start(Duration timeout, Consumer<String> progress) {
    new ClusterStart(this, progress).run(timeout);
  }

  /**
   * Starts one node unless it is running, and waits until it serves, or only {@linkplain
   * LocalNode#awaitsSpaceOfOthers awaits space} that the operator must make on other nodes.
   *
   * @throws CommandFailedException if a port is taken, and as for {@link #awaitServing}
   */
  public void start(LocalNode node, Duration timeout, Consumer<String> progress) {
    requireFreePorts(node);
    node.start();
    NodeWaits.await(
        List.of(node),
        timeout,
        progress,
        _ -> node.whyNotServingItself().filter(_ -> !node.awaitsSpaceOfOthers()));
  }

  private void requireFreePorts(LocalNode node) {
    Optional<String> why = whyBlocked(node);
    if (why.isPresent()) {
      throw new CommandFailedException(why.get());
    }
  }

  /** Says which port of a stopped node is taken; empty if none is. */
  Optional<String> whyBlocked(LocalNode node) {
    Member at = node.config();
    // Any other address may belong to a network namespace.
    if (node.isAlive() || !at.host().equals(LOOPBACK)) {
      return Optional.empty();
    }
    for (int port : List.of(at.clientPort(), at.peerPort())) {
      Optional<String> why = Addresses.whyTaken(LOOPBACK, port);
      if (why.isPresent()) {
        return Optional.of(
            ("%s cannot listen on %s:%d: %s. A cluster keeps its ports, so stop the program that has"
                    + " taken this one. For a new, empty cluster on free ports, move %s aside or"
                    + " use another --dir, and pass --free-ports")
                .formatted(node.name(), LOOPBACK, port, why.get(), directory()));
      }
    }
    return Optional.empty();
  }

  /**
   * Waits until each of the given nodes serves reads and writes. A node without a gateway only has
   * to be ready.
   *
   * @throws CommandFailedException if the timeout elapses or a process exits; the message includes
   *     the last lines of the node's log
   */
  public void awaitServing(List<LocalNode> awaited, Duration timeout, Consumer<String> progress) {
    NodeWaits.await(awaited, timeout, progress, LocalNode::whyNotServing);
  }

  /**
   * Like {@link #awaitServing}, but also waits until all roles of each node have recovered, so that
   * the cluster can tolerate the loss of another node.
   *
   * @throws CommandFailedException as for {@link #awaitServing}
   */
  public void awaitHealthy(List<LocalNode> awaited, Duration timeout, Consumer<String> progress) {
    NodeWaits.await(
        awaited, timeout, progress, node -> node.whyNotServing().or(node::whyRecovering));
  }

  /** Waits until a node can be stopped without an outage. */
  void awaitStoppable(LocalNode node, Duration timeout, Consumer<String> progress) {
    NodeWaits.await(List.of(node), timeout, progress, LocalNode::whyNotStoppable);
  }

  /**
   * Returns the node that reports itself as leader, or empty if there is none. If several nodes
   * claim leadership, returns the node with the highest ballot.
   */
  public Optional<LocalNode> leader() {
    Map<LocalNode, StatusJson> leading = new HashMap<>();
    for (LocalNode node : nodes) {
      node.status().filter(StatusJson::leading).ifPresent(status -> leading.put(node, status));
    }
    return leading.entrySet().stream()
        .max(Map.Entry.comparingByValue(LocalNode.BY_BALLOT))
        .map(Map.Entry::getKey);
  }

  /**
   * Stops all nodes concurrently, and kills the nodes that have not exited within the timeout.
   *
   * @return the names of the killed nodes
   */
  public List<String> stop(Duration timeout) {
    List<LocalNode> running = nodes.stream().filter(LocalNode::isAlive).toList();
    running.forEach(LocalNode::terminate);
    long deadline = System.nanoTime() + timeout.toNanos();
    List<String> killed = new ArrayList<>();
    for (LocalNode node : nodes) {
      boolean wasRunning = running.contains(node);
      boolean ended = node.stop(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
      if (wasRunning && !ended) {
        killed.add(node.name());
      }
    }
    return killed;
  }

  public ClusterLock lock() {
    return new ClusterLock(files, nodes);
  }

  public static String names(List<LocalNode> nodes) {
    return nodes.stream().map(LocalNode::name).collect(Collectors.joining(", "));
  }
}
