package synod.node.config;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import synod.node.security.AccessTokens;
import synod.node.security.ClientTls;
import synod.node.security.OwnCertificate;
import synod.node.security.Tls;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * A node's whole configuration, validated: the reader refuses invalid settings with a message that
 * names them.
 *
 * @param clusterName the actor system's and the cluster's name
 * @param self this node, at the address that others use
 * @param listening the same node at the address that it listens on itself
 * @param channelPort the port at which the node takes other nodes' messages; 0 for any that is free
 * @param nodes all nodes, including this one
 * @param joins the fingerprint of the running cluster that the node joins; empty if the cluster is
 *     formed with these acceptors
 * @param seedNodes names of the nodes through which a node joins the Akka cluster
 * @param libraryDirectory where RocksDB's native library is unpacked; empty for the data directory
 * @param learnsAfterDiskLoss whether an acceptor that has lost its data goes on as a learner, or
 *     refuses to start
 */
public record NodeConfig(
    String clusterName,
    Node self,
    Node listening,
    int channelPort,
    List<Node> nodes,
    Quorums quorums,
    Optional<String> joins,
    List<String> seedNodes,
    Path dataDirectory,
    Optional<Path> libraryDirectory,
    boolean learnsAfterDiskLoss,
    Timing timing,
    Limits limits,
    Chaos chaos,
    Security security,
    Housekeeping housekeeping) {
  /** Timeout of each shutdown step that waits for a role. */
  public static final Duration SHUTDOWN_STEP_TIMEOUT = Duration.ofSeconds(1);

  /** The version of the nodes' messages and files. */
  private static final int FORMAT = 1;

  /**
   * @param etcdPort for clients of etcd
   * @param roles the node's roles; a proposer or a gateway needs a learner on the same node
   */
  public record Node(
      String name, String host, int akkaPort, int httpPort, EtcdPort etcdPort, Set<Role> roles) {
    /** Whether clients of etcd and all others come to the same port. */
    public boolean hasOnePort() {
      return etcdPort.number() == httpPort;
    }

    /** The same node without a role. */
    Node without(Role role) {
      Set<Role> left = EnumSet.noneOf(Role.class);
      left.addAll(roles);
      left.remove(role);
      return new Node(name, host, akkaPort, httpPort, etcdPort, Set.copyOf(left));
    }

    /** The node's actor system in a cluster of this name. */
    public String akkaAddress(String clusterName) {
      return "akka://" + clusterName + "@" + Hosts.withPort(host, akkaPort);
    }

    /** The base URL for clients, without a slash at the end. */
    public String url(boolean tls) {
      return url(tls, httpPort);
    }

    /** The base URL for clients of etcd, without a slash at the end. */
    public String etcdUrl(boolean tls) {
      return url(tls, etcdPort.number());
    }

    /** The address for other nodes, in the form of the other URLs. */
    public String peerUrl(boolean tls) {
      return url(tls, akkaPort);
    }

    private String url(boolean tls, int port) {
      return (tls ? "https://" : "http://") + Hosts.withPort(host, port);
    }
  }

  /**
   * The port at which a node serves clients of etcd.
   *
   * @param isNamed whether the configuration names it; the default may be taken by another program,
   *     without which the node serves all the same
   */
  public record EtcdPort(int number, boolean isNamed) {}

  /**
   * The protocol's timeouts and intervals.
   *
   * @param heartbeatInterval the leader's; well below the minimum election timeout
   * @param electionTimeoutMin a leader that is silent for this long is suspected to be down
   * @param electionTimeoutMax each wait is drawn between the minimum and this
   * @param retransmitInterval the first repeat of an unanswered message; doubles up to ten times
   *     that
   * @param drainTime how long a node that is stopping still serves requests, though it isn't ready
   *     any more
   */
  public record Timing(
      Duration heartbeatInterval,
      Duration electionTimeoutMin,
      Duration electionTimeoutMax,
      Duration retransmitInterval,
      Duration requestTimeout,
      Duration requestTimeoutMax,
      Duration drainTime) {}

  /**
   * Limits on memory, messages and disk space.
   *
   * @param pipelineDepth slots in flight at once
   * @param maxBatchBytes the size at which a batch for a slot is full
   * @param maxRequestsInFlight limit on the requests in flight at a gateway
   * @param lowSpaceBytes with less free space than this on the data directory's disk, the acceptor
   *     refuses accepts
   * @param quotaBytes with more than this in a data directory, the gateways of all nodes refuse
   *     puts; 0 for no quota
   * @param commitBytes size of the state's write buffer in front of the disk
   * @param snapshotAfterBytes bytes of the log that are applied between two snapshots
   * @param snapshotFetchRate limit on the bytes per second when a peer's snapshot is fetched
   */
  public record Limits(
      int pipelineDepth,
      int maxBatchBytes,
      int maxRequestsInFlight,
      int partBytes,
      long lowSpaceBytes,
      long quotaBytes,
      long commitBytes,
      long snapshotAfterBytes,
      long snapshotFetchRate) {}

  /**
   * The chaos scheduler's settings at start.
   *
   * @param roles the roles that are stopped; none at all means off
   * @param meanTimeBetweenFailures per role
   * @param seed of this node's schedule, the same for all nodes: each mixes in its name
   */
  public record Chaos(
      Set<Role> roles,
      Duration meanTimeBetweenFailures,
      Duration downtimeMin,
      Duration downtimeMax,
      long seed) {}

  /**
   * Access control and encryption.
   *
   * @param tls between nodes; empty if they use none
   * @param clientTls at the ports for clients; empty if these use none
   * @param tokens of the HTTP interface; without them, everybody who reaches it may do everything
   * @param chaosOverHttp whether the chaos scheduler can be controlled over HTTP
   * @param hostNames by which clients may address a node without tokens, beside the hosts in the
   *     cluster's configuration
   * @param userTokenTtl time after its last use at which a user's token ends
   */
  public record Security(
      Optional<Tls> tls,
      Optional<ClientTls> clientTls,
      Optional<AccessTokens> tokens,
      boolean chaosOverHttp,
      Set<String> hostNames,
      Duration userTokenTtl) {
    /** Security without TLS between nodes. */
    public Security(
        Optional<ClientTls> clientTls, Optional<AccessTokens> tokens, boolean chaosOverHttp) {
      this(Optional.empty(), clientTls, tokens, chaosOverHttp, Set.of(), Duration.ofMinutes(5));
    }

    /** When the first of the node's certificates expires; empty without TLS. */
    public Optional<Instant> certificateExpiry() {
      return firstToExpire().map(OwnCertificate::expires);
    }

    public Optional<OwnCertificate> firstToExpire() {
      return Stream.concat(tls.map(Tls::own).stream(), clientTls.map(ClientTls::own).stream())
          .min(Comparator.comparing(OwnCertificate::expires));
    }

    /** Everything at its default, which is for nodes on the loopback interface alone. */
    public static final Security NONE = new Security(Optional.empty(), Optional.empty(), false);
  }

  /**
   * Settings of the cluster's own housekeeping.
   *
   * @param historyRevisions limit on the changes in the history
   * @param historyBytes limit on the size of the history in bytes
   * @param compareInterval how often each replica reports its state to the others
   */
  public record Housekeeping(long historyRevisions, long historyBytes, Duration compareInterval) {
    /** The default configuration. */
    public static final Housekeeping DEFAULT =
        new Housekeeping(100_000, 64L << 20, Duration.ofSeconds(10));
  }

  /**
   * A hash of the settings that a cluster was formed with, in 16 hexadecimal digits, by which its
   * nodes know each other: the cluster's name, the acceptors (in any order), the sizes of the
   * quorums and the format of messages and storage. It stays the same when members are replaced.
   */
  public String fingerprint() {
    return joins.orElseGet(this::ownFingerprint);
  }

  private String ownFingerprint() {
    String agreed =
        String.join(
            "\n",
            clusterName,
            String.join(",", quorums.acceptors()),
            Integer.toString(quorums.phase1()),
            Integer.toString(quorums.phase2()),
            Integer.toString(FORMAT));
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(agreed.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** The node of this name. @throws IllegalArgumentException if there is none */
  public Node node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("no node is named " + name));
  }

  public boolean has(Role role) {
    return self.roles().contains(role);
  }

  /** Names of the nodes that run a role. */
  public List<String> nodesWith(Role role) {
    return nodes.stream()
        .filter(node -> node.roles().contains(role))
        .map(Node::name)
        .sorted()
        .toList();
  }
}
