package synod.node.membership;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.node.config.ClusterReader;
import synod.node.config.Hosts;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.MembersMessage;
import synod.node.message.MembersMessage.Report;
import synod.node.message.MembersMessage.Seen;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Computes the members that would result from a change, and checks that they can form a cluster.
 */
public final class MembersCheck {
  private MembersCheck() {}

  /** Validates the node list on its own, ignoring the cluster's state, and returns the problems. */
  public static List<String> problems(List<NodeConfig.Node> nodes) {
    List<String> problems = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, String> uses = new HashMap<>();
    for (NodeConfig.Node node : nodes) {
      if (!ClusterReader.NODE_NAME.matcher(node.name()).matches()) {
        problems.add("\"" + node.name() + "\" is not a valid node name");
      } else if (!names.add(node.name())) {
        problems.add("two nodes are named " + node.name());
      }
      if (!Hosts.isValid(node.host())) {
        problems.add("\"" + node.host() + "\" is not a valid host");
      }
      Map<String, Integer> ports = new LinkedHashMap<>(Map.of("Akka", node.peerPort()));
      // A node that was started with etcd's flags knows only its own client ports.
      if (node.clientPort() != 0) {
        ports.put("HTTP", node.clientPort());
        if (!node.hasOnePort()) {
          ports.put("etcd", node.etcdPort().number());
        }
      }
      ports.forEach(
          (kind, port) -> {
            String address = Hosts.withPort(node.host(), port);
            String use = node.name() + "'s " + kind + " port";
            String other = uses.putIfAbsent(address, use);
            if (port < 1 || port > 65535) {
              problems.add(node.name() + " has the invalid port " + port);
            } else if (other != null) {
              problems.add(address + " is " + other + ", so " + use + " must be another");
            }
          });
      if (!node.roles().contains(Role.LEARNER)) {
        problems.add(node.name() + " has no learner, which every member needs");
      }
    }
    for (Role needed : List.of(Role.ACCEPTOR, Role.PROPOSER, Role.GATEWAY)) {
      if (nodes.stream().noneMatch(node -> node.roles().contains(needed))) {
        problems.add("no node has the role " + needed.label());
      }
    }
    return problems;
  }

  /**
   * Returns the members after a change, with defaults for the quorums and disks that it omits.
   *
   * @throws IllegalArgumentException if the quorums are invalid or two acceptors have the same disk
   */
  static Members after(MembersMessage.Change change, Seen seen) {
    List<String> acceptors =
        change.nodes().stream()
            .filter(each -> each.roles().contains(Role.ACCEPTOR))
            .map(NodeConfig.Node::name)
            .toList();
    Quorums before = seen.members().quorums();
    int majority = acceptors.size() / 2 + 1;
    boolean isSameSize = acceptors.size() == before.size();
    int phase1 = isSameSize ? before.phase1() : majority;
    int phase2 = isSameSize ? before.phase2() : majority;
    SortedMap<String, String> disks = new TreeMap<>();
    for (String acceptor : acceptors) {
      Report report = seen.reports().get(acceptor);
      String now = report == null ? seen.members().disks().get(acceptor) : report.disk();
      String disk = change.disks().getOrDefault(acceptor, now);
      if (disk != null) {
        disks.put(acceptor, disk);
      }
    }
    if (new HashSet<>(disks.values()).size() < disks.size()) {
      throw new IllegalArgumentException("two acceptors have the same disk: " + disks);
    }
    List<NodeConfig.Node> former =
        Stream.concat(seen.members().nodes().stream(), seen.members().former().stream())
            .filter(old -> change.nodes().stream().noneMatch(one -> one.name().equals(old.name())))
            .toList();
    return new Members(
        change.from() + 1,
        0,
        change.nodes(),
        former,
        List.of(),
        new Quorums(
            acceptors,
            change.phase1() == 0 ? phase1 : change.phase1(),
            change.phase2() == 0 ? phase2 : change.phase2()),
        disks);
  }

  /**
   * Returns the reason why the proposed members should not take over now, or an empty string if
   * they may. Without a working quorum the cluster would stall permanently, since only the new
   * members can change the membership again.
   *
   * @param highest the highest slot known to be chosen
   */
  public static String objection(Members next, Seen seen, long highest) {
    int needed = Math.max(next.quorums().phase1(), next.quorums().phase2());
    List<String> fit = new ArrayList<>();
    List<String> unfit = new ArrayList<>();
    for (String acceptor : next.quorums().acceptors()) {
      Report report = seen.reports().get(acceptor);
      String why = whyUnfit(report, next.disks().get(acceptor), highest);
      // The acceptor answered at its old address, so its new address is unverified. A sole
      // acceptor is exempt because it can undo the change without being reachable.
      if (why.isEmpty() && needed > 1 && moves(acceptor, seen.members(), next)) {
        why = "isn't known to be at its new address";
      }
      if (why.isEmpty()) {
        fit.add(acceptor);
      } else if (hasVote(acceptor, report, next, seen.members())) {
        unfit.add(acceptor + " " + why);
      } else {
        return acceptor + " " + why + ": it gets a vote only once it runs and has caught up";
      }
    }
    return fit.size() >= needed
        ? ""
        : needed
            + " acceptors must be healthy to continue, but "
            + (fit.isEmpty()
                ? "none is"
                : "only " + String.join(", ", fit) + (fit.size() == 1 ? " is" : " are"))
            + " ("
            + String.join("; ", unfit)
            + ")";
  }

  private static String whyUnfit(@Nullable Report report, @Nullable String disk, long highest) {
    if (report == null) {
      return "doesn't answer";
    } else if (!report.isSound()) {
      return "has a role that doesn't run, its log says why";
    } else if (!report.disk().equals(disk)) {
      return "has the disk " + report.disk();
    }
    long behind = highest - report.applied();
    return behind > PaxosSettings.CAUGHT_UP_SLOTS ? "is " + behind + " slots behind" : "";
  }

  /** Whether the change gives the named node a different address. */
  static boolean moves(String name, Members present, Members next) {
    NodeConfig.Node after = next.node(name).orElseThrow();
    return present
        .known(name)
        .filter(now -> !now.host().equals(after.host()) || now.peerPort() != after.peerPort())
        .isPresent();
  }

  /** Whether an acceptor is already a voter with the same disk. */
  private static boolean hasVote(
      String acceptor, @Nullable Report report, Members next, Members present) {
    String disk = present.disks().get(acceptor);
    return present.quorums().acceptors().contains(acceptor)
        && (disk == null
            ? report == null || report.hasVote()
            : disk.equals(next.disks().get(acceptor)));
  }
}
