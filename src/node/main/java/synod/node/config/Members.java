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
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.Epoch;

/**
 * The members of the cluster in one epoch: who takes part, in which roles, and at which addresses.
 *
 * <p>In epoch 0 they are those of {@code cluster.conf}. From then on the log says who they are, and
 * a node's file only helps it to find others while its own state is old.
 *
 * @param epoch its number
 * @param from the first slot that these members decide on
 * @param nodes those that take part, each with its roles
 * @param former the latest that have left. They are answered, so that they hear that they are out
 * @param strangers nodes that only this node's file names. If it was away for long, they may be the
 *     ones that can tell it who takes part
 * @param disks the ids of the acceptors' disks. Another disk under the same name has no vote. Those
 *     of acceptors from the beginning may be missing: there {@link synod.paxos.acceptor.Formation}
 *     says whether a disk has one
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

  /**
   * Those that a cluster is formed with. A node that joins later doesn't know them: it can't lead.
   */
  public static Members of(NodeConfig config) {
    Members first = of(config, 0, 1);
    return config.joins().isEmpty()
        ? first
        : new Members(
            0,
            1,
            first.nodes.stream().map(node -> node.without(Role.PROPOSER)).toList(),
            List.of(),
            List.of(),
            first.quorums,
            first.disks);
  }

  private static Members of(NodeConfig config, long epoch, long from) {
    return new Members(
        epoch,
        from,
        config.nodes(),
        List.of(),
        List.of(),
        config.quorums(),
        Collections.emptySortedMap());
  }

  /**
   * Those of an epoch.
   *
   * @param clusterId this node's, null if it knows none. The members of another cluster, from which
   *     the state was restored, are void: this one begins with those that its file names
   */
  public static Members of(Epoch epoch, NodeConfig config, String clusterId) {
    if (epoch.members().length == 0) {
      return epoch.number() == 0 ? of(config) : of(config, epoch.number(), epoch.from());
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
      return of(config, epoch.number(), epoch.from());
    }
    List<NodeConfig.Node> strangers =
        config.nodes().stream()
            .filter(
                named -> find(nodes, named.name()).or(() -> find(former, named.name())).isEmpty())
            .toList();
    Quorums quorums = new Quorums(with(nodes, Role.ACCEPTOR), phase1, phase2);
    return new Members(epoch.number(), epoch.from(), nodes, former, strangers, quorums, disks);
  }

  /** For {@link synod.model.Command.Configure}. */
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
    to.string(node.name()).string(node.host()).varint(node.akkaPort()).varint(node.httpPort());
    to.varint(node.etcdPort().number()).bool(node.etcdPort().isNamed()).varint(roles);
    to.optional(disks.get(node.name()), ByteWriter::string);
  }

  private static NodeConfig.Node readNode(ByteReader from, SortedMap<String, String> disks) {
    String name = from.string();
    String host = from.string();
    int akkaPort = from.intVarint();
    int httpPort = from.intVarint();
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
    return new NodeConfig.Node(name, host, akkaPort, httpPort, etcdPort, Set.copyOf(held));
  }

  /** The differences between a cluster file and these members: one phrase for each node. */
  public List<String> differencesOf(List<NodeConfig.Node> file) {
    List<String> differences = new ArrayList<>();
    for (NodeConfig.Node member : nodes) {
      String address = Hosts.withPort(member.host(), member.akkaPort());
      Optional<NodeConfig.Node> named = find(file, member.name());
      if (named.isEmpty()) {
        differences.add(member.name() + " at " + address + " is missing");
      } else if (!Hosts.withPort(named.get().host(), named.get().akkaPort()).equals(address)) {
        differences.add(member.name() + " is at " + address);
      }
    }
    file.stream()
        .filter(named -> node(named.name()).isEmpty())
        .forEach(named -> differences.add(named.name() + " is no member"));
    return differences;
  }

  /** As the cores see them. */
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

  /** The member of this name. */
  public Optional<NodeConfig.Node> node(String name) {
    return find(nodes, name);
  }

  /** The node of this name, whether or not it takes part. */
  public Optional<NodeConfig.Node> known(String name) {
    return find(allKnown(), name);
  }

  /** All nodes, whether or not they take part. */
  public List<NodeConfig.Node> allKnown() {
    return Stream.of(nodes, former, strangers).flatMap(List::stream).toList();
  }

  private static Optional<NodeConfig.Node> find(List<NodeConfig.Node> nodes, String name) {
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  /**
   * Whether an acceptor has a vote with the disk that its node has.
   *
   * @param isFounder whether the cluster was formed with that disk, or the disk was admitted later
   */
  public boolean admits(String node, String disk, boolean isFounder) {
    return quorums.acceptors().contains(node)
        && (disks.containsKey(node) ? disks.get(node).equals(disk) : isFounder);
  }

  /** The name under which the marks of an acceptor's disk are kept: another disk has other ones. */
  public String markedAs(String acceptor) {
    return disks.getOrDefault(acceptor, acceptor);
  }

  /** The quorums, with acceptors by {@link #markedAs}. */
  public Quorums quorumsOfDisks() {
    return new Quorums(
        quorums.acceptors().stream().map(this::markedAs).toList(),
        quorums.phase1(),
        quorums.phase2());
  }
}
