package synod.simulation.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipSettings;
import synod.membership.StateReason;
import synod.node.config.NodeConfig;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;

/** Writes the nodes' configurations, and requests membership changes. */
public final class Operator {
  private static final int LARGEST = 7;
  private static final Duration TIMEOUT = Duration.ofMillis(800);

  /** The heap of every node. A run must not depend on the heap of the JVM that simulates it. */
  private static final long HEAP_BYTES = 4L << 30;

  /** The settings of a node that has no chaos scheduler. */
  static final NodeConfig.Chaos NO_CHAOS =
      new NodeConfig.Chaos(Set.of(), TIMEOUT, TIMEOUT, TIMEOUT, 0);

  /** The roles of a member that does not vote. */
  public static final Set<Role> REPLICA = Set.of(Role.LEARNER, Role.GATEWAY);

  private final World sim;
  private final SplittableRandom random;
  private final Epochs epochs;

  /** The nodes that every configuration lists, in addition to the members. */
  private final List<Member> listed = new ArrayList<>();

  /** The configurations that are not kept up to date. */
  private final Map<Computer, List<Member>> pinned = new HashMap<>();

  /** The nodes that each node's configuration has listed at any time. */
  private final Map<Computer, Set<Member>> everListed = new HashMap<>();

  private boolean usesEtcdFlags;

  public Operator(World sim) {
    this.sim = sim;
    this.random = sim.random();
    this.epochs = sim.epochs();
  }

  /** Returns what a node's configuration says now. Every node lists itself. */
  public MembershipSettings settings(Computer node) {
    List<Member> nodes = new ArrayList<>(List.of(node.member()));
    for (Member other : pinned.containsKey(node) ? pinned.get(node) : everybody()) {
      if (nodes.stream()
          .noneMatch(
              known -> known.name().equals(other.name()) || known.host().equals(other.host()))) {
        nodes.add(other);
      }
    }
    nodes.sort(Comparator.comparing(Member::name));
    everListed.computeIfAbsent(node, any -> new HashSet<>()).addAll(nodes);
    List<String> acceptors =
        nodes.stream().filter(each -> each.has(Role.ACCEPTOR)).map(Member::name).toList();
    Quorums first = sim.swarm().quorums();
    Quorums founders =
        first.acceptors().equals(Set.copyOf(acceptors)) ? first : Quorums.majority(acceptors);
    // A twin of the only acceptor could not know better than to form a cluster before it is
    // reached.
    boolean onlyJoins =
        acceptors.size() == 1 && sim.node(node.name()) != node && !pinned.containsKey(node);
    return new MembershipSettings(
        node.member(),
        nodes,
        onlyJoins ? null : founders,
        true,
        List.of(),
        sim.swarm().repairs(),
        usesEtcdFlags,
        sim.swarm().settings());
  }

  /**
   * Returns the configuration of a process that starts now.
   *
   * @param leastPartBytes the lower limit for {@link PaxosSettings#partBytes}
   */
  public NodeConfig config(Computer node, NodeConfig.Chaos chaos, int leastPartBytes) {
    MembershipSettings members = settings(node);
    PaxosSettings settings = sim.swarm().settings();
    return new NodeConfig(
        "synod",
        members.self(),
        members.self(),
        members.listed(),
        members.initialQuorums(),
        List.of("n1"),
        Path.of("unused"),
        Optional.empty(),
        new NodeConfig.Joining(members.repairs(), true, members.allowed(), Optional.empty()),
        false,
        "3.5.30",
        new NodeConfig.Timing(
            settings.heartbeatInterval(),
            settings.electionTimeoutMin(),
            settings.electionTimeoutMax(),
            settings.retransmitInterval(),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofMillis(1)),
        new NodeConfig.Limits(
            settings.maxBatchBytes(),
            1_000,
            Math.max(leastPartBytes, settings.partBytes()),
            0,
            0,
            1 << 20,
            1 << 20),
        new NodeConfig.Admission(
            HEAP_BYTES,
            NodeConfig.Admission.DEFAULT.descriptors(),
            NodeConfig.Admission.DEFAULT.requests()),
        chaos,
        NodeConfig.Security.NONE,
        new NodeConfig.Housekeeping(
            20, 4 << 10, NodeConfig.Retention.DEFAULT, Duration.ofSeconds(2), Optional.empty()));
  }

  private List<Member> everybody() {
    if (epochs.isFormed()) {
      return Stream.concat(epochs.latest().nodes().stream(), listed.stream()).toList();
    }
    return Stream.concat(sim.swarm().acceptors().stream(), sim.swarm().learners().stream())
        .map(name -> sim.node(name).member())
        .toList();
  }

  /** Makes a node's configuration list only the given nodes, from its next start on. */
  public void pin(Computer node, Member... others) {
    pinned.put(node, List.of(others));
  }

  /** Adds a node to all configurations, even if it has been removed. */
  public void list(Computer node) {
    if (epochs.isFormed() && !node.isLost() && !lists(node.member())) {
      listed.add(node.member());
      reconfigure();
    }
  }

  /**
   * Lists the current members in the configuration of each empty node whose listed peers are all
   * gone. Such a node cannot join as a replica, because it does not trust an unlisted cluster.
   */
  public void replaceObsoletePeers() {
    for (Computer node : sim.present()) {
      if (epochs.isFormed()
          && node.is(MemberState.Kind.FORMING)
          && node.view().contacts().stream()
              .map(address -> sim.node(address.host()))
              .allMatch(peer -> peer.isLost() || !peer.isIn(epochs.latest()))) {
        node.here(node::reconfigure);
      }
    }
  }

  /** Does what a node's message advises when its state has changed. */
  public void followAdvice(MemberState before, MemberState state) {
    if (!state.equals(before)
        && state.reason().orElse(null) instanceof StateReason.FoundersAreOutgrown) {
      reconfigure();
    }
  }

  /** Brings every configuration up to date. */
  private void reconfigure() {
    sim.nodes().stream().filter(Computer::isUp).forEach(each -> each.here(each::reconfigure));
  }

  /** Sets {@link MembershipSettings#awaitsListed} on all nodes, from their next start on. */
  public void useEtcdFlags() {
    usesEtcdFlags = true;
  }

  public boolean lists(Member node) {
    return listed.contains(node);
  }

  /** Whether a node's configuration has ever listed a peer's name at that peer's address. */
  public boolean hasListed(Computer node, Computer peer) {
    return everListed.getOrDefault(node, Set.of()).stream()
        .anyMatch(each -> each.name().equals(peer.name()) && each.address().equals(peer.address()));
  }

  /** Sends a request to a node. It is lost if the node is down. */
  public void request(Computer node, ChangeRequest request, Consumer<ChangeResult> asker) {
    node.here(() -> node.change(request, asker));
  }

  /** Requests a random change, which may well be invalid or unsafe. */
  public void change() {
    Computer asked = sim.anyNode();
    if (!epochs.isFormed() || asked.disk().isForeign()) {
      return;
    }
    Members current = epochs.latest();
    List<Member> nodes = draw(current);
    int votes =
        (int)
            nodes.stream()
                .filter(node -> node.has(Role.ACCEPTOR) && current.isVoter(node.name()))
                .count();
    int phase2 = votes > 0 && random.nextInt(4) == 0 ? 1 + random.nextInt(votes) : 0;
    int phase1 = phase2 == 0 ? 0 : Math.max(votes / 2 + 1, votes - phase2 + 1);
    Map<String, String> disks = new TreeMap<>();
    if (random.nextBoolean()) {
      nodes.forEach(node -> disks.put(node.name(), sim.node(node.host()).disk().id()));
    }
    // Simulate two operators who change the membership concurrently, or an operator who acts on an
    // outdated epoch.
    long from = Math.max(0, current.epoch() + (random.nextInt(6) > 0 ? 0 : random.nextInt(3) - 1));
    request(
        asked,
        new ChangeRequest(from, nodes, phase1, phase2, disks, Set.of(), TIMEOUT),
        result -> {});
  }

  private List<Member> draw(Members current) {
    List<Member> nodes = new ArrayList<>();
    for (Member member : current.nodes()) {
      Computer node = sim.node(member.host());
      if (random.nextInt(node.isLost() || !node.isIn(current) ? 2 : 5) > 0) {
        boolean isDemoted = member.kind() == Member.Kind.VOTER && random.nextInt(12) == 0;
        nodes.add(member.withRoles(isDemoted ? REPLICA : node.member().roles()));
      }
    }
    for (Computer each : sim.present()) {
      Member member = (each).member();
      if (nodes.size() < LARGEST
          && current.at(member.address()).isEmpty()
          && random.nextBoolean()
          && sim.node(member.name()) == each) {
        // A replica gets its vote without a probation when it is promoted later.
        nodes.add(random.nextBoolean() ? member.withRoles(REPLICA) : member);
      }
    }
    return nodes;
  }
}
