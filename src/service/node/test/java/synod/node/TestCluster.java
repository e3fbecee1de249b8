package synod.node;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import akka.remote.RemoteActorRefProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import scala.Option;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.admin.ChaosResult;
import synod.node.admin.ReplicaDigest;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.FreePorts;
import synod.node.config.NodeConfig;
import synod.node.health.ClusterHealth;
import synod.node.health.NodeEvent;
import synod.node.message.ChaosMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.MembershipMessage;
import synod.node.state.NodeSummary;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.platform.concurrent.Poll;
import synod.storage.DataQuarantine;
import synod.storage.Directories;
import synod.storage.file.DurableFiles;

/**
 * A cluster of complete nodes with real actors, disks and sockets. The nodes run in this process
 * and listen on free ports.
 */
public final class TestCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Overrides that choose the transport {@code akka}, with a cluster that forms quickly. */
  public static final String AKKA =
      """
      synod.transport = akka
      # A route is used only if it answers within an eighth of the election timeout.
      synod.timing { election-timeout-min = 3 s, election-timeout-max = 4 s }
      akka.cluster {
        gossip-interval = 200 ms, leader-actions-interval = 200 ms, retry-unsuccessful-join-after = 1 s
        typed.receptionist.distributed-data { gossip-interval = 200 ms, notify-subscribers-interval = 100 ms }
      }
      """;

  private static final String VOTER = "acceptor, proposer, learner, gateway";

  private final Path directory;
  private final Config config;
  private final Map<String, Config> configs = new HashMap<>();
  private final Map<String, Node> running = new LinkedHashMap<>();
  private final List<Synod> replicas = new ArrayList<>();

  /** The latest start of each node, even if it has stopped. Damage is remembered across starts. */
  private final Map<String, Supplier<NodeApi>> latest = new HashMap<>();

  private final Set<String> damagedByTest = new HashSet<>();

  /**
   * @param overrides HOCON settings that override the defaults
   */
  public TestCluster(Path directory, int size, String overrides) {
    this(directory, size, 0, overrides);
  }

  /**
   * @param learners the number of non-voting nodes, which come last and only learn and serve
   *     clients
   */
  TestCluster(Path directory, int size, int learners, String overrides) {
    List<String> roles =
        IntStream.range(0, size)
            .mapToObj(i -> i < size - learners ? VOTER : "learner, gateway")
            .toList();
    this.directory = directory;
    List<String> nodes = new ArrayList<>();
    List<Integer> ports = FreePorts.find(2 * size);
    for (int i = 1; i <= size; i++) {
      nodes.add(
          "{ name = n%d, host = 127.0.0.1, peer-port = %d, client-port = %d, roles = [%s] }"
              .formatted(i, ports.get(2 * i - 2), ports.get(2 * i - 1), roles.get(i - 1)));
    }
    String text =
        """
        synod.data-directory = %s
        synod.limits.low-space-bytes = 0
        synod.transport = direct
        # There are no clients that would have to go elsewhere.
        synod.timing.drain-time = 1 ms
        synod.cluster {
          nodes = [ %s ]
          seed-nodes = [ n1 ]
        }
        """
            .formatted(ConfigUtil.quoteString(directory.toString()), String.join(", ", nodes));
    config =
        ConfigFactory.parseString(overrides)
            .withFallback(ConfigFactory.parseString(text))
            .withFallback(ConfigFiles.DEFAULT.load());
  }

  static void delete(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Copies data directories as an image of their disk would. */
  static void copy(Path tree, Path to) throws IOException {
    Directories.disguiseCopies(Directories.copy(tree, to));
  }

  Config akkaConfig(String name) {
    return ConfigReader.akkaConfig(config, config(name));
  }

  public NodeConfig config(String name) {
    return ConfigReader.read(config, name);
  }

  Path dataDirectory(String name) {
    return directory.resolve(name);
  }

  public Node start(String name) {
    return start(name, FeatureLevel.LATEST);
  }

  /** Overrides the settings of one node. The overrides take effect at the node's next start. */
  void configure(String name, String overrides) {
    configs.put(name, ConfigFactory.parseString(overrides).withFallback(config));
  }

  /** Makes one node's configuration use another name for the host of all nodes. */
  void spellHosts(String name, String host) {
    String nodes = config.getValue("synod.cluster.nodes").render(ConfigRenderOptions.concise());
    configure(name, "synod.cluster.nodes = " + nodes.replace("127.0.0.1", host));
  }

  /**
   * Makes a node's cluster file list only the first nodes. If the node was started with that file,
   * it reads it again.
   */
  void listOnly(String name, int count) {
    String nodes = "synod.cluster.nodes";
    Map<String, Object> listed = Map.of(nodes, config.getAnyRefList(nodes).subList(0, count));
    Config cluster =
        ConfigFactory.parseMap(listed).withFallback(config.withOnlyPath("synod.cluster"));
    Path file = directory.resolve(name + ".conf");
    try {
      DurableFiles.replace(file, cluster.root().render(ConfigRenderOptions.concise()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    configs.put(name, ConfigFactory.parseFile(file.toFile()).withFallback(config));
  }

  /** Starts a node that restarts itself for a repair, and serves clients through the endpoints. */
  public Synod startSynod(String name, Endpoint... endpoints) {
    NodeConfig node = config(name);
    Synod started =
        Synod.start(node, ConfigReader.akkaConfig(config, node), () -> List.of(endpoints));
    replicas.add(started);
    latest.put(name, started::api);
    return started;
  }

  /** Starts a node that behaves like a release with this feature level. */
  Node start(String name, int featureLevel) {
    return start(name, featureLevel, event -> {});
  }

  /** Starts a node whose events reach the listener from the first one on. */
  Node start(String name, Consumer<NodeEvent> listener) {
    return start(name, FeatureLevel.LATEST, listener);
  }

  private Node start(String name, int featureLevel, Consumer<NodeEvent> listener) {
    Config own = configs.getOrDefault(name, config);
    NodeConfig node = ConfigReader.read(own, name);
    Node started =
        Node.start(node, ConfigReader.akkaConfig(own, node), listener, () -> false, featureLevel);
    running.put(name, started);
    latest.put(name, started::api);
    return started;
  }

  /** Describes a new node that has all roles and is not in the cluster's configuration. */
  static Member newNode(String name) {
    List<Integer> ports = FreePorts.find(2);
    return new Member(name, "127.0.0.1", ports.get(0), ports.get(1), Set.of(Role.values()));
  }

  /** Starts a new node whose configuration lists the given members, plus the new node. */
  Node join(Member newcomer, Members current) {
    List<Map<String, Object>> nodes = new ArrayList<>();
    Stream.concat(
            current.nodes().stream().filter(node -> !node.name().equals(newcomer.name())),
            Stream.of(newcomer))
        .forEach(
            node ->
                nodes.add(
                    Map.of(
                        "name", node.name(),
                        "host", node.host(),
                        "peer-port", node.peerPort(),
                        "client-port", node.clientPort(),
                        "roles", node.roles().stream().map(Role::label).toList())));
    Map<String, Object> cluster =
        Map.of(
            "synod.cluster.nodes",
            nodes,
            "synod.cluster.seed-nodes",
            List.of(current.nodes().get(0).name()));
    configs.put(newcomer.name(), ConfigFactory.parseMap(cluster).withFallback(config));
    return start(newcomer.name());
  }

  public TestCluster startAll() {
    ConfigReader.read(config, "n1").nodes().forEach(node -> start(node.name()));
    running.keySet().forEach(name -> await(() -> status(name).ready(), name + " serves"));
    return this;
  }

  public void stop(String name) throws Exception {
    running.remove(name).stop().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  public Node node(String name) {
    return running.get(name);
  }

  ReplicaStats replica(String name) {
    return node(name).api().monitor().replica();
  }

  public NodeSummary status(String name) {
    return node(name).api().monitor().summary();
  }

  String leader() {
    List<String> leading = new ArrayList<>();
    await(
        () -> {
          leading.clear();
          running.keySet().stream().filter(name -> status(name).leading()).forEach(leading::add);
          return leading.size() == 1;
        },
        "one leader");
    return leading.get(0);
  }

  Outcome ask(String name, Operation operation) {
    return ask(name, new Request(1, operation, null, 5_000));
  }

  Outcome ask(String name, Request request) {
    return send(name, request).join();
  }

  public CompletableFuture<Outcome> send(String name, Command command) {
    return send(name, new Request(1, new Operation.Write(command), null, TIMEOUT.toMillis()));
  }

  private CompletableFuture<Outcome> send(String name, Request request) {
    return node(name)
        .api()
        .requests()
        .submitAsNode(
            request.operation(), request.session(), Duration.ofMillis(request.timeoutMillis()))
        .toCompletableFuture();
  }

  Outcome put(String name, String key, String value) {
    return ask(
        name,
        new Operation.Write(
            new Command.Put(bytes(key), bytes(value), Command.Condition.NONE, false)));
  }

  String get(String name, String key) {
    Outcome outcome = ask(name, new Operation.LinearizableRead(new Query.Get(bytes(key))));
    if (outcome instanceof Outcome.Answered answered
        && answered.answer() instanceof Query.KeyAnswer answer) {
      return answer.found() == null
          ? null
          : new String(answer.found().value(), StandardCharsets.UTF_8);
    }
    throw new AssertionError("not read: " + outcome);
  }

  public void kill(String name, Role role, Duration downtime) {
    NodeApi nodeApi = node(name).api();
    ChaosResult answer =
        AskPattern.<ChaosMessage, ChaosResult>ask(
                TestFacts.actors(nodeApi).chaos(),
                replyTo -> new ChaosMessage.Kill(role, downtime, replyTo),
                TIMEOUT,
                TestFacts.actors(nodeApi).system().scheduler())
            .toCompletableFuture()
            .join();
    if (!answer.accepted()) {
      throw new AssertionError(answer);
    }
  }

  ReplicaDigest digest(String name) {
    NodeApi nodeApi = node(name).api();
    return AskPattern.<LearnerMessage, ReplicaDigest>ask(
            TestFacts.actors(nodeApi).learner(),
            LearnerMessage.DigestQuery::new,
            TIMEOUT,
            TestFacts.actors(nodeApi).system().scheduler())
        .toCompletableFuture()
        .join();
  }

  Members members(String name) {
    return node(name).api().monitor().members();
  }

  MemberState.Kind state(String name) {
    return status(name).membership().kind();
  }

  /** The cluster's health, according to the latest reports that the given node has received. */
  ClusterHealth health(String name) {
    return node(name).api().monitor().health().orElseThrow();
  }

  /** Replaces the members through the given node. */
  ChangeResult change(String name, List<Member> nodes) {
    return change(name, new ChangeRequest(members(name).epoch(), nodes, TIMEOUT));
  }

  ChangeResult change(String name, ChangeRequest request) {
    NodeApi nodeApi = node(name).api();
    return AskPattern.<MembershipMessage, ChangeResult>ask(
            TestFacts.actors(nodeApi).membership(),
            replyTo -> new MembershipMessage.Change(request, replyTo),
            TIMEOUT.multipliedBy(2),
            TestFacts.actors(nodeApi).system().scheduler())
        .toCompletableFuture()
        .join();
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static void await(BooleanSupplier condition, String what) {
    if (!Poll.until(TIMEOUT, Duration.ofMillis(5), condition::getAsBoolean)) {
      throw new AssertionError("waited in vain: " + what);
    }
  }

  /** Waits until one node sends its Paxos messages to another node through Akka. */
  void awaitRoute(String from, String to) {
    for (String end : List.of(from, to)) {
      await(
          () -> !node(end).api().monitor().akka().orElseThrow().health().isStarting(),
          end + " begins to join the Akka cluster");
    }
    await(
        () -> node(from).api().monitor().routes().get(to).usesAkka(),
        from + " reaches " + to + " through Akka");
  }

  /** Gives a node the same Akka port at each start. */
  void fixAkkaPort(String name, int port) {
    List<Object> nodes = new ArrayList<>();
    for (Config node : config.getConfigList("synod.cluster.nodes")) {
      int own = node.getString("name").equals(name) ? port : 0;
      nodes.add(
          ConfigFactory.parseMap(Map.of("akka-port", own)).withFallback(node).root().unwrapped());
    }
    configs.put(
        name, ConfigFactory.parseMap(Map.of("synod.cluster.nodes", nodes)).withFallback(config));
  }

  /** Makes Akka's remoting on one node drop all messages to and from another node's process. */
  public void quarantine(String by, String victim) {
    awaitRoute(by, victim);
    ExtendedActorSystem other = classicSystem(victim);
    remoting(by)
        .quarantine(other.provider().getDefaultAddress(), Option.apply(other.uid()), "a test");
  }

  RemoteActorRefProvider remoting(String name) {
    return (RemoteActorRefProvider) classicSystem(name).provider();
  }

  private ExtendedActorSystem classicSystem(String name) {
    return (ExtendedActorSystem) Adapter.toClassic(TestFacts.actors(node(name).api()).system());
  }

  /** Declares that the test damages a node's data. Any other damage fails {@link #close}. */
  void expectDamage(String name) {
    damagedByTest.add(name);
  }

  /** A node repairs itself, so a test could otherwise pass although intact data was discarded. */
  private void requireIntact(String name) {
    Optional<String> damage = latest.get(name).get().monitor().damage();
    if (damage.isPresent()
        || Files.exists(dataDirectory(name).resolve(DataQuarantine.PREFIX + 1))) {
      throw new AssertionError(
          name
              + " has found damage that the test did not inject: "
              + damage.orElse("it has moved its data aside"));
    }
  }

  @Override
  public void close() {
    List<Node> ending = List.copyOf(running.values());
    running.clear();
    ending.forEach(Node::stop);
    replicas.forEach(Synod::stop);
    replicas.forEach(Synod::awaitEnd);
    replicas.clear();
    ending.forEach(node -> node.whenTerminated().toCompletableFuture().join());
    latest.keySet().stream()
        .filter(name -> !damagedByTest.contains(name))
        .forEach(this::requireIntact);
  }
}
