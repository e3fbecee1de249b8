package synod.node.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;

/**
 * The members of the cluster in one epoch, with their roles and addresses.
 *
 * <p>In epoch 0 the acceptors are the founders, and all else comes from {@code cluster.conf}. In
 * later epochs the log defines them, and a node uses its cluster file only to find peers while its
 * own state is outdated.
 *
 * @param epoch the epoch's number
 * @param from the first slot that these members decide
 * @param nodes the current members
 * @param former all removed members. They still get replies, so that they learn of their removal,
 *     and they never add themselves again
 * @param strangers nodes that appear only in this node's cluster file. After a long outage, they
 *     may be the only nodes from which this node can learn the current members
 * @param disks the ids of the acceptors' disks. A different disk under the same node name cannot
 *     vote. Founding acceptors may have no entry; for them, {@link synod.paxos.acceptor.Formation}
 *     decides whether a disk can vote
 */
public record Members(
    long epoch,
    long from,
    List<NodeConfig.Node> nodes,
    List<NodeConfig.Node> former,
    List<NodeConfig.Node> strangers,
    Quorums quorums,
    SortedMap<String, String> disks) {

  private static final int VERSION = 1;

  public Members {
    nodes = List.copyOf(nodes);
    former = List.copyOf(former);
    strangers = List.copyOf(strangers);
    disks = Collections.unmodifiableSortedMap(new TreeMap<>(disks));
  }

  /** Returns the members of a cluster that is formed with this configuration. */
  public static Members of(NodeConfig config) {
    return founding(config, config.quorums(), 0, 1);
  }

  /** An acceptor that was added to the cluster file later is not a member until it is admitted. */
  private static Members founding(NodeConfig config, Quorums founders, long epoch, long from) {
    List<NodeConfig.Node> nodes = new ArrayList<>();
    List<NodeConfig.Node> strangers = new ArrayList<>();
    for (NodeConfig.Node node : config.nodes()) {
      if (founders.acceptors().contains(node.name())) {
        nodes.add(node.with(Role.ACCEPTOR));
      } else {
        (node.roles().contains(Role.ACCEPTOR) ? strangers : nodes).add(node);
      }
    }
    return new Members(
        epoch, from, nodes, List.of(), strangers, founders, Collections.emptySortedMap());
  }

  /**
   * Returns the members of an epoch.
   *
   * @param founders the acceptors that formed this node's cluster
   * @param clusterId this node's cluster id, or null if unknown. If the state was restored from
   *     another cluster, that cluster's members are ignored and the founders are used
   */
  public static Members of(
      Epoch epoch, NodeConfig config, Quorums founders, @Nullable String clusterId) {
    if (epoch.members().length == 0) {
      return founding(config, founders, epoch.number(), epoch.number() == 0 ? 1 : epoch.from());
    }
    ByteReader from = new ByteReader(epoch.members());
    from.version(VERSION, "the members");
    String cluster = from.string();
    int phase1 = from.intVarint();
    int phase2 = from.intVarint();
    SortedMap<String, String> disks = new TreeMap<>();
    List<NodeConfig.Node> nodes = from.list(each -> readNode(each, disks));
    List<NodeConfig.Node> former = from.list(each -> readNode(each, disks));
    from.end();
    if (!cluster.equals(clusterId)) {
      return founding(config, founders, epoch.number(), epoch.from());
    }
    List<NodeConfig.Node> strangers =
        config.nodes().stream()
            .filter(
                named -> find(nodes, named.name()).or(() -> find(former, named.name())).isEmpty())
            .toList();
    Quorums quorums = new Quorums(with(nodes, Role.ACCEPTOR), phase1, phase2);
    return new Members(epoch.number(), epoch.from(), nodes, former, strangers, quorums, disks);
  }

  /** Encodes the members for {@link synod.model.internal.Command.Configure}. */
  public byte[] encode(String clusterId) {
    ByteWriter to = new ByteWriter();
    to.oneByte(VERSION).string(clusterId).varint(quorums.phase1()).varint(quorums.phase2());
    return to.list(nodes, this::writeNode).list(former, this::writeNode).toBytes();
  }

  private void writeNode(ByteWriter to, NodeConfig.Node node) {
    int roles = 0;
    for (Role role : node.roles()) {
      roles |= 1 << role.ordinal();
    }
    to.string(node.name()).string(node.host()).varint(node.peerPort()).varint(node.clientPort());
    to.varint(node.etcdPort().number()).bool(node.etcdPort().isNamed()).varint(roles);
    to.optional(disks.get(node.name()), ByteWriter::string);
  }

  private static NodeConfig.Node readNode(ByteReader from, SortedMap<String, String> disks) {
    String name = from.string();
    String host = from.string();
    int peerPort = from.intVarint();
    int clientPort = from.intVarint();
    NodeConfig.EtcdPort etcdPort = new NodeConfig.EtcdPort(from.intVarint(), from.bool());
    int roles = from.intVarint();
    Set<Role> held = EnumSet.noneOf(Role.class);
    Arrays.stream(Role.values())
        .filter(role -> (roles >> role.ordinal() & 1) == 1)
        .forEach(held::add);
    String disk = from.optional(ByteReader::string);
    if (disk != null) {
      disks.put(name, disk);
    }
    return new NodeConfig.Node(name, host, peerPort, clientPort, etcdPort, Set.copyOf(held));
  }

  /**
   * Describes how a cluster file differs from these members, with one phrase per node that differs.
   */
  public List<String> differencesOf(List<NodeConfig.Node> file) {
    List<String> differences = new ArrayList<>();
    for (NodeConfig.Node member : nodes) {
      String address = Hosts.withPort(member.host(), member.peerPort());
      Optional<NodeConfig.Node> named = find(file, member.name());
      if (named.isEmpty()) {
        differences.add(member.name() + " at " + address + " is missing");
      } else if (!Hosts.withPort(named.get().host(), named.get().peerPort()).equals(address)) {
        differences.add(member.name() + " is at " + address);
      }
    }
    file.stream()
        .filter(named -> node(named.name()).isEmpty())
        .forEach(named -> differences.add(named.name() + " is not a member"));
    return differences;
  }

  /** Converts the members to the form that the Paxos cores use. */
  public Configuration configuration() {
    return new Configuration(
        epoch,
        from,
        quorums,
        disks,
        new TreeSet<>(nodesWith(Role.PROPOSER)),
        new TreeSet<>(nodesWith(Role.LEARNER)));
  }

  /** Names of the nodes that have a role. */
  public List<String> nodesWith(Role role) {
    return with(nodes, role);
  }

  private static List<String> with(List<NodeConfig.Node> nodes, Role role) {
    return nodes.stream()
        .filter(node -> node.roles().contains(role))
        .map(NodeConfig.Node::name)
        .sorted()
        .toList();
  }

  /** Returns the current member with this name. */
  public Optional<NodeConfig.Node> node(String name) {
    return find(nodes, name);
  }

  /** Whether an operator has removed the node with this name, and has not added it again. */
  public boolean hasRemoved(String name) {
    return find(former, name).isPresent();
  }

  /** Returns the node with this name, whether or not it is a current member. */
  public Optional<NodeConfig.Node> known(String name) {
    return find(allKnown(), name);
  }

  /** Returns all known nodes, whether or not they are current members. */
  public List<NodeConfig.Node> allKnown() {
    return Stream.of(nodes, former, strangers).flatMap(List::stream).toList();
  }

  private static Optional<NodeConfig.Node> find(List<NodeConfig.Node> nodes, String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  /**
   * Whether an acceptor may vote with the given disk.
   *
   * @param isFounder whether the cluster was formed with that disk, or the disk was admitted later
   */
  public boolean admits(String node, String disk, boolean isFounder) {
    return quorums.acceptors().contains(node)
        && (disks.containsKey(node) ? disks.get(node).equals(disk) : isFounder);
  }

  /**
   * Returns the key for an acceptor's disk marks, which reveal a disk that was rolled back. The key
   * is the disk ID if it is known, so that a replacement disk does not inherit the marks.
   */
  public String markedAs(String acceptor) {
    return disks.getOrDefault(acceptor, acceptor);
  }

  /** Returns the quorums with each acceptor named by {@link #markedAs}. */
  public Quorums quorumsOfDisks() {
    return new Quorums(
        quorums.acceptors().stream().map(this::markedAs).toList(),
        quorums.phase1(),
        quorums.phase2());
  }
}
