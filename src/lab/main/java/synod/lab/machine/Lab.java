package synod.lab.machine;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import synod.cli.LocalMembers;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.client.config.ClientSettings;
import synod.lab.workload.NodeHttp;
import synod.lab.workload.NodeStatuses;
import synod.node.config.Hosts;
import synod.node.config.Ports;

/**
 * A test cluster with the means to inject faults. It has three or five nodes, except during
 * membership changes. Each node is isolated as far as the user's permissions allow (network
 * namespace, disk, clock). Closing the lab stops all its processes and removes everything that it
 * created outside its directory. Any thread may close it at any time, after which it starts nothing
 * new.
 */
public final class Lab implements AutoCloseable {
  /** Time limit for nodes to recover by themselves. */
  public static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  /** Free disk space below which nodes refuse new values. */
  public static final long LOW_SPACE_BYTES = 48L << 20;

  /** Time limit for a node to stop. */
  public static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private static final long DISK_BYTES = 128L << 20;
  private static final long DISK_BYTES_PER_SECOND = 512 << 10;
  private static final Ports PORTS = new Ports(25_520, 8_080, 2_379);
  private static final Duration LOOK_MARGIN = Duration.ofSeconds(2);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** Flags for short-lived nodes, as in the demo. */
  private static final List<String> JVM_FLAGS = List.of("-XX:TieredStopAtLevel=1");

  private final Path directory;
  private final boolean tls;
  private final int size;
  private final long extraDiskBytes;
  private final Map<FaultKind, String> missing = new EnumMap<>(FaultKind.class);

  /** The command prefix of each node. */
  private final Map<String, List<String>> wrappers = new HashMap<>();

  /** All nodes that were ever started, including former members. */
  private final Set<LocalNode> started = new LinkedHashSet<>();

  private NodeHttp http;
  private Network network;
  private Disks disks;
  private Clocks clocks;
  private CertificateAuthority authority;
  private volatile LocalCluster cluster;
  private int machines;
  private boolean closed;

  /**
   * @param directory the directory of this run; must exist
   * @param tls whether all connections to nodes and between them are encrypted
   * @param size the number of nodes
   * @param extraDiskBytes space on each disk in addition to what small values need
   */
  public Lab(Path directory, boolean tls, int size, long extraDiskBytes) {
    this.size = size;
    this.machines = size;
    this.extraDiskBytes = extraDiskBytes;
    this.directory = directory;
    this.tls = tls;
  }

  /**
   * Prepares everything needed for these kinds of faults, as far as possible; starts nothing.
   *
   * @param duration how long clients will write
   */
  public synchronized void make(Set<FaultKind> wanted, Duration duration, long seed) {
    requireOpen();
    String name = "synod-" + ProcessHandle.current().pid();
    List<String> names = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    network =
        tryFor(
            "network namespaces",
            wanted,
            EnumSet.of(
                FaultKind.PARTITION,
                FaultKind.LATENCY,
                FaultKind.LOSS,
                FaultKind.BANDWIDTH,
                FaultKind.TURNOVER,
                FaultKind.TURNOVER_KILL),
            () -> Network.create(name, names));
    clocks =
        tryFor(
            "clocks that can be set",
            wanted,
            EnumSet.of(FaultKind.CLOCK),
            () -> Clocks.create(directory.resolve("clocks"), names));
    cluster = create(names, seed, wanted.contains(FaultKind.ROLES));
    http = http(LOOK_MARGIN);
    Map<String, Path> data =
        cluster.nodes().stream()
            .collect(Collectors.toMap(LocalNode::name, LocalNode::dataDirectory));
    long bytes = DISK_BYTES + extraDiskBytes + duration.toSeconds() * DISK_BYTES_PER_SECOND;
    disks =
        tryFor(
            "loop devices",
            wanted,
            EnumSet.of(FaultKind.POWER_LOSS),
            () -> Disks.mount(name, data, bytes, true));
    if (disks == null) {
      disks =
          tryFor(
              "disks of memory",
              wanted,
              EnumSet.of(FaultKind.DISK_FULL),
              () -> Disks.mount(name, data, bytes, false));
    }
  }

  private <T> T tryFor(
      String what, Set<FaultKind> wanted, Set<FaultKind> uses, Supplier<T> making) {
    Set<FaultKind> needed = EnumSet.copyOf(uses);
    needed.retainAll(wanted);
    if (needed.isEmpty()) {
      return null;
    }
    try {
      return making.get();
    } catch (CommandFailedException e) {
      needed.forEach(kind -> missing.put(kind, "no " + what + " here: " + e.getMessage()));
      return null;
    }
  }

  private LocalCluster create(List<String> names, long seed, boolean chaos) {
    names.forEach(this::wrap);
    if (tls) {
      authority =
          CertificateAuthority.create(
              directory.resolve("certs"),
              names.stream().map(node -> node + "=" + host(node)).toList(),
              clocks());
    }
    List<Ports> ports =
        network == null ? Ports.free(size) : names.stream().map(node -> PORTS).toList();
    return LocalCluster.create(
        directory.resolve("cluster"),
        names.stream().map(this::host).toList(),
        ports,
        settings(seed, chaos) + (tls ? authority.settings() : ""),
        launcher());
  }

  private void wrap(String node) {
    List<String> words = new ArrayList<>();
    if (network != null) {
      words.addAll(network.enter(node));
    }
    if (clocks != null) {
      words.addAll(clocks.commandPrefix(node));
    }
    wrappers.put(node, words);
  }

  private String host(String node) {
    return network == null ? "127.0.0.1" : network.address(node);
  }

  private synchronized NodeLauncher launcher() {
    return new NodeLauncher(NodeLauncher.REAL.mainClass(), JVM_FLAGS, wrappers);
  }

  /**
   * Sets up a new machine and adds its node as a non-voting member. The node isn't started.
   *
   * @return the node's name
   */
  public String admitNew() {
    String name = newMachine();
    Ports ports = network == null ? Ports.free(1).get(0) : PORTS;
    change(members -> members.admit(name, host(name), ports));
    return name;
  }

  private synchronized String newMachine() {
    requireOpen();
    String name = "n" + ++machines;
    if (network != null) {
      network.add(name);
    }
    if (clocks != null) {
      clocks.set(name, 0);
    }
    if (disks != null) {
      disks.mount(name, nodes().get(0).dataDirectory().resolveSibling(name));
    }
    if (tls) {
      authority.certify(name + "=" + host(name));
    }
    wrap(name);
    return name;
  }

  /**
   * Changes the membership, retrying until it succeeds.
   *
   * @throws CommandFailedException with the last reason, if it doesn't succeed in time
   */
  public void change(Consumer<LocalMembers> change) {
    LocalMembers members =
        new LocalMembers(cluster.directory(), launcher(), RECOVERY_TIMEOUT, line -> {});
    long start = System.nanoTime();
    boolean done = false;
    while (!done) {
      try {
        change.accept(members);
        done = true;
      } catch (CommandFailedException e) {
        if (System.nanoTime() - start > RECOVERY_TIMEOUT.toNanos()) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    cluster = LocalCluster.open(cluster.directory(), launcher());
  }

  /**
   * Copies the files of a node that is about to be replaced. Starting the returned node later
   * simulates the old machine coming back.
   */
  public LocalNode keepFiles(LocalNode node) {
    Path kept = directory.resolve("former").resolve(node.name());
    try {
      Files.createDirectories(kept.resolve("run"));
      for (String file : List.of("cluster.conf", "application.conf")) {
        Files.copy(cluster.directory().resolve(file), kept.resolve(file));
      }
      Files.createSymbolicLink(kept.resolve("data"), node.dataDirectory().getParent());
    } catch (IOException e) {
      throw new CommandFailedException("the files of " + node.name() + " can't be kept: " + e, e);
    }
    return LocalCluster.open(kept, launcher()).node(node.name());
  }

  /** Permanently removes a former member's process, disk and address. */
  public synchronized void scrap(LocalNode former) {
    former.kill();
    if (disks != null) {
      disks.unmount(former.name());
    }
    if (network != null) {
      network.remove(former.name());
    }
  }

  private static String settings(long seed, boolean chaos) {
    return """
    # The machines are this lab's own, and nobody else is in their network.
    synod.security.allow-insecure = on
    synod.limits.low-space-bytes = %d
    # One every few seconds.
    synod.snapshots.after-bytes = 128 KiB
    # What was acknowledged is looked for in there afterwards.
    synod.history.max-revisions = 1000000000
    synod.history.max-bytes = 1 TiB
    synod.chaos {
      roles = [%s]
      mean-time-between-failures = 60 s
      downtime-min = 300 ms
      downtime-max = 1500 ms
      seed = %d
    }
    """
        .formatted(LOW_SPACE_BYTES, chaos ? "acceptor, proposer, learner, gateway" : "", seed);
  }

  /** Selected kinds of faults that this machine doesn't support, with reasons. */
  public Map<FaultKind, String> missing() {
    return Map.copyOf(missing);
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public List<LocalNode> nodes() {
    return cluster.nodes();
  }

  /** The number of nodes, except during membership changes. */
  public int size() {
    return size;
  }

  public static InetSocketAddress etcdAddress(LocalNode node) {
    return new InetSocketAddress(node.config().host(), node.config().etcdPort().number());
  }

  /** The file with the CA's certificate; empty without TLS. */
  public Optional<Path> ca() {
    return Optional.ofNullable(authority).map(CertificateAuthority::certificate);
  }

  /**
   * Describes each member that is not running, and each node that ever ran out of memory, even if a
   * fault has restarted or removed it since.
   */
  public synchronized List<String> crashes() throws IOException {
    List<String> crashes = new ArrayList<>();
    nodes().stream()
        .filter(node -> !node.isAlive())
        .forEach(
            node -> crashes.add(node.name() + " is not running at the end; see " + node.log()));
    for (Path log : started.stream().map(LocalNode::log).distinct().toList()) {
      try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
        lines
            .filter(line -> line.contains("OutOfMemoryError"))
            .findFirst()
            .ifPresent(line -> crashes.add(log + ": " + line));
      }
    }
    return crashes;
  }

  public NodeHttp http() {
    return http;
  }

  /** A client with its own connections; see {@link NodeHttp}. */
  public NodeHttp http(Duration margin) {
    return new NodeHttp(margin, Optional.ofNullable(authority).map(CertificateAuthority::trust));
  }

  /**
   * Settings for a Java client. They list the current nodes, through which the client discovers
   * nodes added later.
   */
  public ClientSettings clientSettings() {
    ClientSettings.Builder settings = ClientSettings.builder();
    for (LocalNode node : nodes()) {
      settings.address(Hosts.withPort(node.config().host(), node.config().httpPort()));
    }
    if (tls) {
      settings.tls(authority.trust());
    }
    return settings.build();
  }

  /**
   * Connects to a node and sends a GET request. All bytes that the socket then receives belong to
   * the response; with TLS they are encrypted.
   *
   * @param socket an unconnected socket
   * @param millis the timeout of the connect and of every later read
   * @return the socket to read the response from; keep a reference for as long as the connection is
   *     needed
   */
  public Socket request(Socket socket, LocalNode node, String target, int millis)
      throws IOException {
    Socket client =
        connect(
            socket, new InetSocketAddress(node.config().host(), node.config().httpPort()), millis);
    String request = "GET " + target + " HTTP/1.1\r\nHost: " + node.name() + "\r\n\r\n";
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return client;
  }

  /**
   * Connects a socket, and returns the socket to use, which with TLS is a wrapper around it.
   *
   * @param protocols the application protocols to offer with TLS, if any
   */
  Socket connect(Socket socket, InetSocketAddress address, int millis, String... protocols)
      throws IOException {
    socket.connect(address, millis);
    socket.setSoTimeout(millis);
    return tls ? authority.encrypted(socket, protocols) : socket;
  }

  public Optional<Network> network() {
    return Optional.ofNullable(network);
  }

  public Optional<Disks> disks() {
    return Optional.ofNullable(disks);
  }

  public Optional<Clocks> clocks() {
    return Optional.ofNullable(clocks);
  }

  /** A request to a node. */
  public interface Question<T> {
    /**
     * @return the result, or null to retry
     */
    T ask(LocalNode node) throws IOException;
  }

  /**
   * Tries the nodes in turn until one returns a result, because a required role may be stopped.
   *
   * @param what the expected outcome, for the error message
   * @throws CommandFailedException if there is no result within {@link #RECOVERY_TIMEOUT}
   */
  public <T> T ask(String what, List<LocalNode> nodes, Question<T> question) {
    long start = System.nanoTime();
    String last = "";
    while (System.nanoTime() - start < RECOVERY_TIMEOUT.toNanos()) {
      for (LocalNode node : nodes) {
        try {
          T answer = question.ask(node);
          if (answer != null) {
            return answer;
          }
        } catch (IOException e) {
          last = "; " + node.name() + ": " + e;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
    throw new CommandFailedException(
        "not within %d s: %s%s".formatted(RECOVERY_TIMEOUT.toSeconds(), what, last));
  }

  /** Moves leadership to a node. */
  public void makeLead(LocalNode node) {
    ask(
        node.name() + " leads",
        nodes(),
        asked ->
            http.post(asked, "/v1/leader?node=" + node.name(), Map.of())
                ? leader().filter(node::equals).orElse(null)
                : null);
  }

  /** The node that reports itself as leader, at the highest ballot; empty if none does. */
  public Optional<LocalNode> leader() {
    return NodeStatuses.read(nodes(), http).leader().map(cluster::node);
  }

  /**
   * Like {@link #leader}, but waits for an election in progress. For faults that target the leader.
   */
  public Optional<LocalNode> awaitLeader() {
    long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    Optional<LocalNode> leader = leader();
    while (leader.isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
      leader = leader();
    }
    return leader;
  }

  /**
   * Starts a stopped node; doesn't wait until it is available.
   *
   * @throws CommandFailedException if the lab is closed
   */
  public synchronized void start(LocalNode node) {
    requireOpen();
    started.add(node);
    node.start();
  }

  /** Stops all nodes, and copies their disks' contents to a directory that outlives the lab. */
  public synchronized void rescue(Path target) throws IOException {
    if (disks != null) {
      started.forEach(LocalNode::kill);
      disks.rescue(target);
    }
  }

  /** Starts all nodes and waits until they are available. */
  public void startAll(Duration timeout, Consumer<String> progress) {
    nodes().forEach(this::start);
    cluster.awaitServing(nodes(), timeout, progress);
  }

  private void requireOpen() {
    if (closed) {
      throw new CommandFailedException("the lab is closed");
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    List<String> problems = new ArrayList<>();
    started.forEach(node -> attempt(node::kill, problems));
    if (disks != null) {
      attempt(disks::close, problems);
    }
    if (network != null) {
      attempt(network::close, problems);
    }
    if (!problems.isEmpty()) {
      throw new CommandFailedException(String.join("; ", problems));
    }
  }

  /** Runs one step of the cleanup; a failure must not prevent the remaining steps. */
  private static void attempt(Runnable step, List<String> problems) {
    try {
      step.run();
    } catch (CommandFailedException e) {
      problems.add(e.getMessage());
    }
  }
}
