package synod.bench.target;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipFile;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.lab.machine.Network;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.config.Ports;
import synod.paxos.Role;

/** A Synod cluster, either started here or already running. */
public final class SynodServers implements Servers {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(120);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  /** Time limit for an election. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

  private static final Ports PORTS = new Ports(25_520, 8_080);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final String FLUSHES = "synod_log_flushes_seconds_count";

  /** The last line of a histogram of live objects, with their number and bytes. */
  private static final Pattern TOTAL = Pattern.compile("^Total +\\d+ +(\\d+)", Pattern.MULTILINE);

  private static final String ELECTIONS = "synod_elections_total";

  private final LocalCluster cluster;
  private final Network network;
  private final String clusterName;
  private final List<NodeConfig.Node> nodes;
  private final Path build;
  private final Web web = new Web();
  private volatile boolean closed;

  private SynodServers(
      LocalCluster cluster,
      Network network,
      String clusterName,
      List<NodeConfig.Node> nodes,
      Path build) {
    this.build = build;
    this.cluster = cluster;
    this.network = network;
    this.clusterName = clusterName;
    this.nodes = nodes;
  }

  /**
   * Prepares a cluster on free ports, with the usual JVM flags and settings; starts nothing.
   *
   * @param directory the directory to create
   */
  public static SynodServers create(Path directory, int nodes) {
    return create(directory, nodes, "", NodeLauncher.REAL);
  }

  /**
   * Prepares a cluster with other settings.
   *
   * @param settings differences from the defaults, in the format of {@code application.conf}
   */
  public static SynodServers create(Path directory, int nodes, String settings) {
    return create(directory, nodes, settings, NodeLauncher.REAL);
  }

  /**
   * Prepares a cluster that runs another build.
   *
   * @param jar that build's synod.jar
   * @throws CommandFailedException if the file is not a Synod build
   */
  static SynodServers createOf(Path jar, Path directory, int nodes) {
    return create(directory, nodes, "", NodeLauncher.ofBuild(jar));
  }

  private static SynodServers create(
      Path directory, int nodes, String settings, NodeLauncher launcher) {
    List<Ports> ports = Ports.free(nodes);
    if (!hasEtcdPort(launcher.build())) {
      ports = ports.stream().map(free -> new Ports(free.akka(), free.http())).toList();
    }
    return of(LocalCluster.create(directory, ports, settings, launcher), null, launcher.build());
  }

  /** Whether a build serves etcd's API. Older builds don't know the setting for its port. */
  static boolean hasEtcdPort(Path build) {
    if (build == null) {
      return true;
    }
    try (ZipFile jar = new ZipFile(build.toFile())) {
      return jar.getEntry("synod/etcd/EtcdServer.class") != null;
    } catch (IOException e) {
      throw new CommandFailedException(build + " can't be read: " + e.getMessage(), e);
    }
  }

  /**
   * Prepares a cluster with a separate network namespace for each node; see {@link Network}.
   *
   * @throws CommandFailedException if this user lacks permission or this machine doesn't support it
   */
  public static SynodServers createIsolated(Path directory, int nodes) {
    List<String> names = IntStream.rangeClosed(1, nodes).mapToObj(i -> "n" + i).toList();
    Network network = Network.create("synod-" + ProcessHandle.current().pid(), names);
    NodeLauncher launcher =
        new NodeLauncher(
            NodeLauncher.REAL.mainClass(),
            NodeLauncher.REAL.jvmFlags(),
            names.stream().collect(Collectors.toMap(name -> name, network::enter)));
    try {
      return of(
          LocalCluster.create(
              directory,
              names.stream().map(network::address).toList(),
              Collections.nCopies(nodes, PORTS),
              // The network is private to these nodes.
              "synod.security.allow-insecure = on",
              launcher),
          network,
          null);
    } catch (CommandFailedException e) {
      network.close();
      throw e;
    }
  }

  private static SynodServers of(LocalCluster cluster, Network network, Path build) {
    return new SynodServers(
        cluster, network, "synod", cluster.nodes().stream().map(LocalNode::config).toList(), build);
  }

  /**
   * A running cluster, described by a configuration.
   *
   * @throws synod.node.config.ConfigurationException if the file can't be used
   */
  public static SynodServers running(Path clusterFile) {
    Config config = new ConfigFiles(null, clusterFile, Map.of()).load();
    return new SynodServers(
        null,
        null,
        config.getString("synod.cluster.name"),
        ConfigReader.nodes(config).stream()
            .filter(node -> node.roles().contains(Role.GATEWAY))
            .toList(),
        null);
  }

  @Override
  public void start(Consumer<String> progress) {
    if (cluster != null) {
      for (LocalNode node : cluster.nodes()) {
        start(node);
      }
      cluster.awaitServing(cluster.nodes(), START_TIMEOUT, progress);
    } else {
      awaitLeader();
    }
  }

  /**
   * Waits until a node reports itself as leader. During a change of leaders, briefly none does.
   *
   * @throws CommandFailedException if none does within the time limit
   */
  public NodeConfig.Node awaitLeader() {
    long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    while (true) {
      Optional<NodeConfig.Node> leader = leader();
      if (leader.isPresent()) {
        return leader.get();
      }
      if (System.nanoTime() - deadline > 0) {
        throw new CommandFailedException(
            "no node reports itself as leader; is the cluster running?");
      }
      pause();
    }
  }

  /** Starts a node, unless the cluster is closed already: nothing would stop that process. */
  private synchronized void start(LocalNode node) {
    if (closed) {
      throw new CommandFailedException("stopped");
    }
    node.start();
  }

  /** Kills a node (SIGKILL) and waits until it has exited. */
  public void kill(NodeConfig.Node node) {
    cluster.node(node.name()).kill();
  }

  /** Stops a node and waits until it has exited. */
  public void stop(NodeConfig.Node node) {
    if (!cluster.node(node.name()).stop(STOP_TIMEOUT)) {
      throw new CommandFailedException(
          node.name() + " didn't end within " + STOP_TIMEOUT.toSeconds() + " s");
    }
  }

  /** Starts a stopped node; doesn't wait until it is available. */
  public void start(NodeConfig.Node node) {
    start(cluster.node(node.name()));
  }

  /** The data directory of a node. */
  public Path dataDirectory(NodeConfig.Node node) {
    return cluster.node(node.name()).dataDirectory();
  }

  /** Disconnects a node from the network; requires a namespace per node. */
  void unplug(NodeConfig.Node node) {
    network.unplug(node.name());
  }

  void replug(NodeConfig.Node node) {
    network.replug(node.name());
  }

  /** Waits until all roles are up and every node knows the leader. */
  void awaitRolesUp() {
    long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
    while (!nodes.stream().allMatch(this::isWhole)) {
      if (System.nanoTime() - deadline > 0) {
        throw new CommandFailedException("not all roles are up again");
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }

  private boolean isWhole(NodeConfig.Node node) {
    try {
      JsonNode status = web.json(url(node) + "/v1/status");
      return status.path("ready").asBoolean()
          && status.path("roles").findValuesAsText("state").stream().allMatch("up"::equals);
    } catch (IOException e) {
      return false;
    }
  }

  String clusterName() {
    return clusterName;
  }

  public List<NodeConfig.Node> nodes() {
    return nodes;
  }

  /** The base URL of a node's HTTP interface. */
  public static String url(NodeConfig.Node node) {
    return node.url(false);
  }

  /** The node that reports itself as leader; empty if none does. */
  public Optional<NodeConfig.Node> leader() {
    NodeConfig.Node leader = null;
    long highest = -1;
    for (NodeConfig.Node node : nodes) {
      try {
        JsonNode status = web.json(url(node) + "/v1/status");
        long round = status.path("leader").path("round").asLong();
        if (status.path("leading").asBoolean() && round > highest) {
          leader = node;
          highest = round;
        }
      } catch (IOException e) {
        continue; // an unreachable node doesn't lead
      }
    }
    return Optional.ofNullable(leader);
  }

  @Override
  public Member leading() {
    return member(awaitLeader());
  }

  /** Requests a class histogram from the JVM, which collects garbage before it counts. */
  @Override
  public long liveHeapBytes(Member server) {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    List<String> command =
        List.of(jcmd.toString(), Long.toString(server.pid().orElseThrow()), "GC.class_histogram");
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String counted = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher total = TOTAL.matcher(counted);
      if (!total.find()) {
        throw new CommandFailedException(
            String.join(" ", command) + " has failed: " + counted.strip());
      }
      return Long.parseLong(total.group(1));
    } catch (IOException e) {
      throw new CommandFailedException("a JDK is needed: " + e.getMessage(), e);
    }
  }

  /** A node's endpoint for etcd clients. */
  public Member member(NodeConfig.Node node) {
    return new Member(new InetSocketAddress(node.host(), node.etcdPort().number()), pid(node));
  }

  @Override
  public String version() {
    if (build != null) {
      return "synod in " + build;
    }
    String version = SynodServers.class.getPackage().getImplementationVersion();
    return "synod " + (version == null ? "(not packaged)" : version);
  }

  @Override
  public List<Long> pids() {
    return cluster == null
        ? List.of()
        : cluster.nodes().stream().flatMap(node -> node.pid().stream().boxed()).toList();
  }

  /** The process id of a node; empty if this program didn't start it. */
  public OptionalLong pid(NodeConfig.Node node) {
    return cluster == null ? OptionalLong.empty() : cluster.node(node.name()).pid();
  }

  /** A node's metrics in Prometheus's text format. */
  public String scrape(NodeConfig.Node node) throws IOException {
    return web.get(url(node) + "/metrics");
  }

  @Override
  public Counters counters() {
    long flushes = 0;
    long elections = 0;
    for (NodeConfig.Node node : nodes) {
      try {
        String scraped = scrape(node);
        flushes += Web.metric(scraped, FLUSHES);
        elections += Web.metric(scraped, ELECTIONS);
      } catch (IOException e) {
        return Counters.UNKNOWN;
      }
    }
    return new Counters(OptionalLong.of(flushes), OptionalLong.of(elections));
  }

  @Override
  public Optional<String> problem() {
    if (cluster == null) {
      return Optional.empty();
    }
    List<String> gone =
        cluster.nodes().stream().filter(node -> !node.isAlive()).map(LocalNode::name).toList();
    return gone.isEmpty()
        ? Optional.empty()
        : Optional.of("the process of " + String.join(", ", gone) + " has ended");
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (cluster != null) {
      // The measurements are complete, so a clean shutdown isn't needed.
      cluster.nodes().forEach(LocalNode::kill);
    }
    if (network != null) {
      network.close();
    }
  }
}
