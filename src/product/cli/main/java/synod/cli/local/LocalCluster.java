package synod.cli.local;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.admin.status.StatusJson;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Text;
import synod.membership.Member;
import synod.node.config.Addresses;
import synod.node.config.ClusterFile;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.Ports;
import synod.node.security.LocalAccess;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;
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

  private static final Duration POLL = Duration.ofMillis(100);
  private static final int TAIL_LINES = 20;
  static final String LOOPBACK = "127.0.0.1";

  /**
   * Settings that enable the chaos API over HTTP, since local clusters are intended for
   * demonstrations and tests.
   */
  private static final String CHAOS =
      """
      # Allows controlling chaos over HTTP, which is off by default.
      synod.chaos.http = on
      """;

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
      return write(directory, members.get(), settings, launcher);
    }
    List<Ports> ports = options.choosePorts(warn);
    String conf = clusterConf(Collections.nCopies(ports.size(), LOOPBACK), ports);
    return write(directory, conf, settings, launcher);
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
    return write(directory, clusterConf(hosts, ports), settings, launcher);
  }

  private static LocalCluster write(
      Path directory, String clusterConf, String settings, NodeLauncher launcher) {
    LocalFiles files = new LocalFiles(directory);
    if (exists(directory)) {
      throw new CommandFailedException("there is already a cluster in " + files.directory());
    }
    try {
      DurableFiles.createDirectories(files.data());
      DurableFiles.createDirectories(files.run());
      // Settings that the user has put into the directory come last, so that they take precedence.
      String own = Files.exists(files.settings()) ? "\n" + Files.readString(files.settings()) : "";
      DurableFiles.replace(files.settings(), CHAOS + settings + own);
      DurableFiles.replace(files.cluster(), clusterConf);
    } catch (IOException e) {
      throw new CommandFailedException(
          "cannot create a cluster in " + files.directory() + ": " + Causes.message(e), e);
    }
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
    await(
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
    await(awaited, timeout, progress, LocalNode::whyNotServing);
  }

  /**
   * Like {@link #awaitServing}, but also waits until all roles of each node have recovered, so that
   * the cluster can tolerate the loss of another node.
   *
   * @throws CommandFailedException as for {@link #awaitServing}
   */
  public void awaitHealthy(List<LocalNode> awaited, Duration timeout, Consumer<String> progress) {
    await(awaited, timeout, progress, node -> node.whyNotServing().or(node::whyRecovering));
  }

  /** Waits until a node can be stopped without an outage. */
  void awaitStoppable(LocalNode node, Duration timeout, Consumer<String> progress) {
    await(List.of(node), timeout, progress, LocalNode::whyNotStoppable);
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

  static void await(
      List<LocalNode> awaited,
      Duration timeout,
      Consumer<String> progress,
      Function<LocalNode, Optional<String>> whyNot) {
    List<LocalNode> pending = new ArrayList<>(awaited);
    AtomicReference<String> said = new AtomicReference<>("");
    Poll.Attempt<Optional<String>, RuntimeException> ask =
        () -> {
          Optional<String> reason = askPending(awaited, pending, whyNot);
          // The rest of a reason is advice, which does not apply while the nodes are starting.
          reason
              .map(why -> waitingFor(pending.get(0), why.split("[.;] ", 2)[0]))
              .filter(brief -> !brief.equals(said.getAndSet(brief)))
              .ifPresent(progress);
          return reason;
        };
    Optional<String> reason = CancellableWaits.repeat(timeout, POLL, ask, Optional::isEmpty);
    if (reason.isPresent()) {
      throw new CommandFailedException(
          "gave up after "
              + timeout.toSeconds()
              + " s "
              + waitingFor(pending.get(0), reason.get())
              + CancellableWaits.overloadRemark()
              + logTail(pending.get(0)));
    }
  }

  private static String waitingFor(LocalNode node, String reason) {
    return "waiting for " + node.name() + " (" + reason + ")";
  }

  /**
   * Removes the nodes that have succeeded from {@code pending}, and returns the reason of the first
   * remaining node; empty if none remains.
   */
  private static Optional<String> askPending(
      List<LocalNode> awaited,
      List<LocalNode> pending,
      Function<LocalNode, Optional<String>> whyNot) {
    while (!pending.isEmpty()) {
      awaited.forEach(LocalCluster::requireAlive);
      // Requests slow down nodes that are still starting, so the others are asked only after the
      // first has succeeded. They are asked together, because a node's first answers take long.
      LocalNode node = pending.get(0);
      List<LocalNode> asked =
          pending.size() == awaited.size() ? List.of(node) : List.copyOf(pending);
      List<Optional<String>> reasons = askTogether(asked, whyNot);
      pending.removeAll(
          IntStream.range(0, asked.size())
              .filter(i -> reasons.get(i).isEmpty())
              .mapToObj(asked::get)
              .toList());
      if (reasons.get(0).isPresent()) {
        return reasons.get(0);
      }
    }
    return Optional.empty();
  }

  private static <T> List<T> askTogether(List<LocalNode> asked, Function<LocalNode, T> question) {
    ExecutorService threads = Executors.newFixedThreadPool(asked.size());
    try {
      List<CompletableFuture<T>> answers =
          asked.stream()
              .map(node -> CompletableFuture.supplyAsync(() -> question.apply(node), threads))
              .toList();
      return answers.stream().map(CancellableWaits::result).toList();
    } finally {
      threads.shutdownNow();
    }
  }

  private static void requireAlive(LocalNode node) {
    if (!node.isAlive()) {
      throw new NodeExitedException(node, node.name() + " exited unexpectedly" + logTail(node));
    }
  }

  private static String logTail(LocalNode node) {
    return "; the last lines of "
        + node.log()
        + ":"
        + node.logTailSinceStart(TAIL_LINES).stream()
            .map(line -> System.lineSeparator() + "  " + line)
            .collect(Collectors.joining());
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

  /**
   * Runs the work while holding the directory's lock, which excludes other commands that start or
   * stop nodes.
   *
   * @throws CommandFailedException if another command holds the lock, or if the nodes belong to
   *     another machine
   */
  public void exclusively(Runnable work) {
    try {
      DurableFiles.createDirectories(files.run());
      try (FileChannel channel =
          FileChannel.open(files.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
        if (tryLock(channel) == null) {
          throw new CommandFailedException(
              "another command is starting or stopping nodes in " + directory());
        }
        Optional<String> elsewhere = whyElsewhere();
        if (elsewhere.isPresent()) {
          throw new CommandFailedException(elsewhere.get());
        }
        // Closing the channel releases the lock.
        work.run();
      }
    } catch (IOException e) {
      throw new CommandFailedException(directory() + " cannot be locked: " + Causes.message(e), e);
    }
  }

  /** Says what to do if another machine that shares the directory may be running the nodes. */
  public Optional<String> whyElsewhere() {
    return nodes.stream()
        .flatMap(node -> node.otherMachine().stream())
        .findFirst()
        .map(
            machine ->
                ("the cluster in %s was started on the machine %s. Stop it there: \"synod cluster stop --dir %s\"."
                        + " If it no longer runs there: rm %s/*.host")
                    .formatted(
                        directory(),
                        machine,
                        Text.shellWord(directory()),
                        Text.shellWord(files.run())));
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }

  public static String names(List<LocalNode> nodes) {
    return nodes.stream().map(LocalNode::name).collect(Collectors.joining(", "));
  }

  private static String clusterConf(List<String> hosts, List<Ports> ports) {
    List<Member> nodes = new ArrayList<>();
    for (int i = 0; i < ports.size(); i++) {
      Ports own = ports.get(i);
      nodes.add(
          new Member("n" + (i + 1), hosts.get(i), own.peer(), own.client(), Set.of(Role.values())));
    }
    return "# A cluster on this machine, made by \"synod cluster start\". Synod's own cluster.conf explains the settings.\n"
        + ClusterFile.text(nodes);
  }
}
