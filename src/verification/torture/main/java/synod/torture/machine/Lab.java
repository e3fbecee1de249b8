package synod.torture.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.client.config.ClientSettings;
import synod.membership.Hosts;
import synod.membership.Member;
import synod.node.config.Ports;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;

/**
 * A test cluster that supports fault injection. It has three or five nodes, except during
 * membership changes. Each node has its own network namespace, disk and clock, as far as the user's
 * permissions allow. Closing the lab stops all its processes and removes everything that it created
 * outside its directory. Any thread may close the lab at any time, after which no new processes are
 * started.
 */
public final class Lab implements AutoCloseable {
  /** Maximum time for nodes to recover without intervention. */
  public static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  /** Free disk space below which nodes refuse new values. */
  public static final long LOW_SPACE_BYTES = 24L << 20;

  /** Time limit for a node to stop. */
  public static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  /** Timeout of administrative requests. */
  public static final Duration HTTP_TIMEOUT = Duration.ofSeconds(2);

  private static final int ROLE_DOWNTIME_MILLIS = 1_500;

  /**
   * Besides its own files, a node needs 4.4 times {@link #LOW_SPACE_BYTES} to accept puts again.
   */
  private static final long DISK_BYTES = 7 * LOW_SPACE_BYTES;

  private static final long DISK_BYTES_PER_SECOND = 512 << 10;

  private final Path directory;
  private final int size;
  private final boolean roleChaos;
  private final Machines machines;

  /** All nodes that were ever started, including former members. */
  private final Set<LocalNode> started = new LinkedHashSet<>();

  private @Nullable Http http;
  private volatile @Nullable LocalCluster cluster;

  /** The numeric suffix of the newest node's name. */
  private int lastNumber;

  private int twins;
  private boolean closed;

  /**
   * Creates a lab of {@code size} nodes in an existing directory, for the given kinds of faults.
   */
  public Lab(Path directory, int size, Set<FaultKind> wanted) {
    this.directory = directory;
    this.size = size;
    this.lastNumber = size;
    this.roleChaos = wanted.contains(FaultKind.ROLES);
    this.machines = new Machines(wanted);
  }

  /**
   * Prepares the resources that the faults need, as far as this machine supports them. Does not
   * start any node.
   *
   * @param transport the value of {@code synod.transport}
   * @param tls whether all client and peer connections are encrypted
   * @param roundTrip the steady delay between the nodes, or zero
   * @param duration how long clients will write
   * @param extraDiskBytes space on each disk in addition to what small values need
   */
  public synchronized void prepare(
      String transport,
      boolean tls,
      Duration roundTrip,
      Duration duration,
      long extraDiskBytes,
      long seed) {
    requireOpen();
    List<String> names = IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
    machines.create(directory, names, tls, roundTrip);
    cluster =
        LocalCluster.create(
            directory.resolve("cluster"),
            names.stream().map(machines::host).toList(),
            machines.ports(size),
            settings(transport, seed, roleChaos)
                + machines.ca().map(CertificateAuthority::settings).orElse(""),
            launcher());
    http = http(HTTP_TIMEOUT);
    machines.mountDisks(
        nodes(), DISK_BYTES + extraDiskBytes + duration.toSeconds() * DISK_BYTES_PER_SECOND);
  }

  private synchronized NodeLauncher launcher() {
    return machines.launcher();
  }

  /**
   * Sets up a new machine and lists its node in the configuration of all members, which admit the
   * node once it has been started.
   */
  public LocalNode listNew() {
    String name = newMachine();
    Member added = member(name, machines.ports(1).get(0));
    list(Stream.concat(nodes().stream().map(LocalNode::config), Stream.of(added)).toList());
    return cluster().node(name);
  }

  private Member member(String name, Ports ports) {
    return new Member(
        name, machines.host(name), ports.peer(), ports.client(), EnumSet.allOf(Role.class));
  }

  private void list(List<Member> members) {
    MemberEdits.write(cluster().directory(), members);
    cluster = LocalCluster.open(cluster().directory(), launcher());
  }

  private synchronized String newMachine() {
    requireOpen();
    String name = "n" + ++lastNumber;
    machines.add(name, nodes().get(0).dataDirectory().resolveSibling(name));
    return name;
  }

  /**
   * Removes members from the cluster, and then from its configuration. Stops no process. The change
   * is repeated until it succeeds, because other nodes may fail meanwhile.
   *
   * @throws CommandFailedException with the last error, if the change does not succeed in time
   */
  public void dismiss(List<String> names) {
    List<LocalNode> staying =
        nodes().stream().filter(node -> !names.contains(node.name())).toList();
    AtomicInteger attempts = new AtomicInteger();
    Optional<IOException> failure =
        Poll.repeat(
            RECOVERY_TIMEOUT,
            Poll.INTERVAL,
            () -> {
              try {
                MemberEdits.remove(
                    http(), staying.get(attempts.getAndIncrement() % staying.size()), names);
                return Optional.empty();
              } catch (IOException e) {
                return Optional.of(e);
              }
            },
            Optional::isEmpty);
    if (failure.isPresent()) {
      throw new CommandFailedException(
          names + " cannot be removed: " + Causes.message(failure.get()), failure.get());
    }
    list(staying.stream().map(LocalNode::config).toList());
  }

  /**
   * Copies the files of a node that is about to be replaced. Starting the returned node later
   * simulates the old machine coming back.
   */
  public LocalNode keepFiles(LocalNode node) {
    Path kept = directory.resolve("former").resolve(node.name());
    configure(kept, nodes().stream().map(LocalNode::config).toList());
    Shell.files(
        "the files of " + node.name() + " cannot be kept",
        () -> Files.createSymbolicLink(kept.resolve("data"), node.dataDirectory().getParent()));
    return LocalCluster.open(kept, launcher()).node(node.name());
  }

  /**
   * Configures a second node with the name of the given one, on the same machine. It has other
   * ports and its own data directory, which does not exist yet. Clients do not know it.
   *
   * @param peers the other nodes in its configuration
   */
  public LocalNode twin(LocalNode node, List<LocalNode> peers) {
    Path home = directory.resolve("twins").resolve(++twins + "-" + node.name());
    Member twin = member(node.name(), Ports.free(1).get(0));
    configure(home, Stream.concat(peers.stream().map(LocalNode::config), Stream.of(twin)).toList());
    Shell.files(home + " cannot be written", () -> Files.createDirectories(home.resolve("data")));
    return LocalCluster.open(home, launcher()).node(node.name());
  }

  /** Creates another cluster directory with this cluster's settings. */
  private void configure(Path home, List<Member> members) {
    Shell.files(
        home + " cannot be written",
        () -> {
          Files.createDirectories(home.resolve("run"));
          Files.copy(
              new LocalFiles(cluster().directory()).settings(), new LocalFiles(home).settings());
        });
    MemberEdits.write(home, members);
  }

  /** Permanently removes a former member's process, disk and address. */
  public synchronized void scrap(LocalNode former) {
    former.kill();
    machines.remove(former.name());
  }

  /**
   * Assigns new addresses to stopped nodes and updates their host names to match. The old addresses
   * stop responding.
   */
  public synchronized void move(List<LocalNode> nodes) {
    requireOpen();
    nodes.forEach(node -> machines.move(node.name()));
    // Wait for the old addresses to expire from this program's DNS cache.
    Poll.pause(HostNames.CACHE_SECONDS * 1_000L);
  }

  /**
   * Returns the longest time for which fault injection stops a role, or zero if role faults are
   * disabled.
   */
  public Duration roleDowntime() {
    return Duration.ofMillis(roleChaos ? ROLE_DOWNTIME_MILLIS : 0);
  }

  /** The log files of all members that were ever started. */
  public synchronized List<Path> logs() {
    return started.stream()
        .map(LocalNode::log)
        .filter(log -> !log.startsWith(directory.resolve("twins")))
        .distinct()
        .toList();
  }

  private static String settings(String transport, long seed, boolean chaos) {
    return """
    synod.transport = %s
    # The nodes are on a private network.
    synod.security.allow-insecure = on
    synod.limits.low-space-bytes = %d
    # A snapshot every few seconds.
    synod.snapshots.after-bytes = 128 KiB
    # The final audit looks for every acknowledged write in the history.
    synod.history.max-revisions = off
    synod.history.max-bytes = off
    synod.history.compact-when-full = off
    synod.chaos {
      roles = [%s]
      mean-time-between-failures = 60 s
      downtime-min = 300 ms
      downtime-max = %d ms
      seed = %d
    }
    """
        .formatted(
            transport,
            LOW_SPACE_BYTES,
            chaos ? "acceptor, proposer, learner, gateway" : "",
            ROLE_DOWNTIME_MILLIS,
            seed);
  }

  public Machines machines() {
    return machines;
  }

  public LocalCluster cluster() {
    return requireNonNull(cluster, "the lab is not prepared");
  }

  public List<LocalNode> nodes() {
    return cluster().nodes();
  }

  /** Returns the normal number of nodes. The actual number may differ during membership changes. */
  public int size() {
    return size;
  }

  public static InetSocketAddress clientAddress(LocalNode node) {
    return new InetSocketAddress(node.config().host(), node.config().clientPort());
  }

  /** The file with the CA's certificate; empty without TLS. */
  public Optional<Path> ca() {
    return machines.ca().map(CertificateAuthority::certificate);
  }

  /**
   * Returns a description of each member that is not running and of each node that has run out of
   * memory. Out-of-memory errors are reported even if a fault has since restarted or removed the
   * node.
   */
  public synchronized List<String> crashes() throws IOException {
    List<String> crashes = new ArrayList<>();
    nodes().stream()
        .filter(node -> !node.isAlive())
        .forEach(
            node -> crashes.add(node.name() + " is not running at the end; see " + node.log()));
    for (Path log : logs()) {
      try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
        lines
            .filter(line -> line.contains("OutOfMemoryError"))
            .findFirst()
            .ifPresent(line -> crashes.add(log + ": " + line));
      }
    }
    return crashes;
  }

  /** The client for administrative requests. */
  public Http http() {
    return requireNonNull(http, "the lab is not prepared");
  }

  /**
   * Returns a new client with its own connections. See {@link Http} for the meaning of the timeout.
   */
  public Http http(Duration timeout) {
    return new Http(timeout, Optional.empty(), machines.ca().map(CertificateAuthority::trust));
  }

  /**
   * Returns the settings for a Java client. The settings list the current nodes, through which the
   * client discovers nodes that are added later.
   */
  public ClientSettings clientSettings() {
    ClientSettings.Builder settings = ClientSettings.builder();
    for (LocalNode node : nodes()) {
      settings.address(Hosts.withPort(node.config().host(), node.config().clientPort()));
    }
    machines.ca().ifPresent(ca -> settings.tls(ca.trust()));
    return settings.build();
  }

  /**
   * Connects to a node and sends a GET request. All bytes that the socket then receives belong to
   * the response; with TLS they are encrypted.
   *
   * @param socket an unconnected socket
   * @param millis the timeout for connecting and for each subsequent read
   * @return the socket to read the response from; keep a reference for as long as the connection is
   *     needed
   */
  public Socket request(Socket socket, LocalNode node, String target, int millis)
      throws IOException {
    return request(socket, node, target, "", millis);
  }

  /**
   * Like {@link #request(Socket, LocalNode, String, int)}, but posts the body unless it is empty.
   *
   * @param body ASCII text
   */
  public Socket request(Socket socket, LocalNode node, String target, String body, int millis)
      throws IOException {
    Socket client =
        machines.connect(
            socket,
            new InetSocketAddress(node.config().host(), node.config().clientPort()),
            millis);
    String request =
        "%s %s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(body.isEmpty() ? "GET" : "POST", target, node.name(), body.length(), body);
    client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return client;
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

  /**
   * Stops all nodes, and copies their disks' contents to a directory that remains after the lab is
   * closed.
   */
  public synchronized void rescue(Path target) throws IOException {
    if (machines.disks().isPresent()) {
      started.forEach(LocalNode::kill);
      machines.disks().get().rescue(target);
    }
  }

  /** Starts all nodes and waits until they are available. */
  public void startAll(Duration timeout, Consumer<String> progress) {
    nodes().forEach(this::start);
    cluster().awaitServing(nodes(), timeout, progress);
  }

  /**
   * Waits until these nodes are available.
   *
   * @throws CommandFailedException if that takes longer than {@link #RECOVERY_TIMEOUT}
   */
  public void awaitServing(List<LocalNode> nodes) {
    cluster().awaitServing(nodes, RECOVERY_TIMEOUT, waiting -> {});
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
    machines.cpuLimits().ifPresent(limits -> attempt(limits::close, problems));
    machines.disks().ifPresent(disks -> attempt(disks::close, problems));
    machines.network().ifPresent(network -> attempt(network::close, problems));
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
