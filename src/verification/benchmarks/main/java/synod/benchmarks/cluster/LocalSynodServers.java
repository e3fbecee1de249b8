package synod.benchmarks.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import synod.admin.status.StatusJson;
import synod.benchmarks.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Version;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.embedded.SynodReplica;
import synod.node.config.FreePorts;
import synod.node.config.Ports;
import synod.node.health.AkkaStatus;
import synod.platform.concurrent.Causes;

/** A Synod cluster whose processes this program starts and stops. */
public class LocalSynodServers implements Servers {
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final String NO_LEADER = "no node reports itself as leader";
  private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

  /** The nodes share their settings, so each node gets its own ports from its environment. */
  private static final String LISTEN =
      "synod.listen { peer-port = ${?BENCH_PEER_PORT}, akka-port = ${?BENCH_AKKA_PORT} }\n";

  private final LocalCluster cluster;
  private final TargetName target;
  private final Security security;
  private boolean closed;

  LocalSynodServers(LocalCluster cluster, TargetName target, Security security) {
    this.cluster = cluster;
    this.security = security;
    this.target = target;
  }

  /**
   * Prepares a cluster on free ports, without starting it.
   *
   * @param directory the directory to create
   * @param target selects the transport
   * @param jvmFlags flags in addition to the usual ones
   * @param relay carries the traffic between the nodes; null for direct connections
   */
  public static LocalSynodServers create(
      Path directory,
      int nodes,
      TargetName target,
      Security security,
      List<String> jvmFlags,
      DelayRelay relay) {
    String settings = "synod.transport = " + (target.usesAkka() ? "akka" : "direct") + "\n";
    NodeLauncher launcher = new NodeLauncher(NodeLauncher.REAL.mainClass(), jvmFlags);
    LocalCluster cluster =
        LocalCluster.create(
            directory, Ports.free(nodes), settings + security.synodSettings(), launcher);
    return new LocalSynodServers(
        relay == null ? cluster : behind(relay, cluster, launcher), target, security);
  }

  /**
   * Reconfigures a new cluster, so that the relay takes the ports that its nodes advertise to each
   * other.
   */
  private static LocalCluster behind(
      DelayRelay relay, LocalCluster cluster, NodeLauncher launcher) {
    LocalFiles files = new LocalFiles(cluster.directory());
    Map<String, List<String>> wrappers = new HashMap<>();
    try {
      String members = Files.readString(files.cluster());
      for (LocalNode node : cluster.nodes()) {
        int peerPort = node.config().peerPort();
        int akkaPort = FreePorts.find(1).get(0);
        String entry = "peer-port = " + peerPort;
        members = members.replace(entry, entry + ", akka-port = " + akkaPort);
        wrappers.put(
            node.name(),
            List.of(
                "env",
                "BENCH_PEER_PORT=" + relay.intercept(peerPort),
                "BENCH_AKKA_PORT=" + relay.intercept(akkaPort)));
      }
      Files.writeString(files.cluster(), members);
      Files.writeString(files.settings(), LISTEN, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new CommandFailedException("the cluster cannot be configured: " + Causes.message(e), e);
    }
    return LocalCluster.open(
        cluster.directory(), new NodeLauncher(launcher.mainClass(), launcher.jvmFlags(), wrappers));
  }

  @Override
  public void launch() {
    members().forEach(this::start);
  }

  @Override
  public void start() {
    launch();
    cluster.awaitServing(cluster.nodes(), START_TIMEOUT, waiting -> {});
    if (target.usesAkka()) {
      // Nodes serve before they have joined, and a load would then measure the peer channel.
      for (Member member : members()) {
        Retry.await(START_TIMEOUT, member.name() + " does not use Akka", () -> isRouted(member));
      }
    }
  }

  private static boolean isRouted(Member member) throws IOException {
    return status(member).transport().routes().values().stream()
        .allMatch(AkkaStatus.Route::usesAkka);
  }

  private static StatusJson status(Member member) throws IOException {
    return member
        .security()
        .http()
        .get(member.url() + "/v1/status")
        .requireOk()
        .read(StatusJson.class);
  }

  /** Starts a node unless it is running; doesn't wait until it is available. */
  private synchronized void start(Member member) {
    // Don't start a process after close(), because it would never be stopped.
    if (closed) {
      throw new CommandFailedException("stopped");
    }
    cluster.node(member.name()).start();
  }

  /** Starts the stopped nodes, and waits until every node is ready and all its roles are up. */
  @Override
  public void recover() {
    start();
    for (Member member : members()) {
      Retry.await(START_TIMEOUT, "not all roles are up again", () -> isHealthy(member));
    }
  }

  private static boolean isHealthy(Member member) throws IOException {
    StatusJson status = status(member);
    return status.ready()
        && status.roles().values().stream().allMatch(role -> role.state().equals("up"));
  }

  @Override
  public void kill(Member member) {
    cluster.node(member.name()).kill();
  }

  /** Stops a member's process, and starts the member in this JVM. The caller closes the replica. */
  public SynodReplica embed(Member member) {
    stop(member);
    LocalFiles files = new LocalFiles(cluster.directory());
    return SynodReplica.builder(member.name())
        .settingsFile(files.cluster())
        .dataDirectory(files.data())
        .serveClients(true)
        .start();
  }

  @Override
  public List<Member> members() {
    return cluster.nodes().stream().map(LocalNode::config).map(this::member).toList();
  }

  private Member member(synod.membership.Member node) {
    InetSocketAddress address = new InetSocketAddress(node.host(), node.clientPort());
    return new Member(node.name(), address, cluster.node(node.name()).pid(), security);
  }

  /**
   * Waits until a node reports itself as leader. During a leader change, there is briefly no
   * leader.
   */
  @Override
  public Member leader() {
    return Retry.until(ELECTION_TIMEOUT, NO_LEADER, this::findLeader);
  }

  private Member findLeader() {
    Member leader = null;
    StatusJson highest = null;
    for (Member member : members()) {
      try {
        StatusJson status = status(member);
        if (status.leading()
            && (highest == null || LocalNode.BY_BALLOT.compare(status, highest) > 0)) {
          leader = member;
          highest = status;
        }
      } catch (IOException e) {
        continue; // Treat an unreachable node as not being the leader.
      }
    }
    return leader;
  }

  @Override
  public String version() {
    return new Version().getVersion()[0];
  }

  @Override
  public Counters counters() {
    return Counters.read(members(), "synod_elections_total", Double::sum);
  }

  @Override
  public synchronized void close() {
    closed = true;
    // The measurements are complete, so a clean shutdown isn't needed.
    cluster.nodes().forEach(LocalNode::kill);
  }
}
