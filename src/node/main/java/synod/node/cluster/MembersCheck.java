package synod.node.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.node.config.ClusterReader;
import synod.node.config.Hosts;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.MembersMessage;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;

/** Checks whether a set of nodes can become the members of a cluster. */
public final class MembersCheck {
  private MembersCheck() {}

  /** Returns the problems of the node list itself, regardless of the cluster's state. */
  public static List<String> problems(List<NodeConfig.Node> nodes) {
    List<String> problems = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, String> uses = new HashMap<>();
    for (NodeConfig.Node node : nodes) {
      if (!ClusterReader.NODE_NAME.matcher(node.name()).matches()) {
        problems.add("\"" + node.name() + "\" is no name for a node");
      } else if (!names.add(node.name())) {
        problems.add("two nodes are named " + node.name());
      }
      if (!Hosts.isValid(node.host())) {
        problems.add("\"" + node.host() + "\" is no host");
      }
      Map<String, Integer> ports = new LinkedHashMap<>(Map.of("Akka", node.akkaPort()));
      // Nodes that were started by etcd's flags know the ports for clients only of themselves.
      if (node.httpPort() != 0) {
        ports.put("HTTP", node.httpPort());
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
              problems.add(node.name() + " has a port " + port);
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
   * Returns why these members should not take over now, or an empty string. Without a working
   * quorum they would stall permanently, since only they can change the members again.
   *
   * @param highest the highest slot known to be chosen
   */
  public static String objection(Members next, MembersMessage.Seen seen, long highest) {
    int needed = Math.max(next.quorums().phase1(), next.quorums().phase2());
    List<String> fit = new ArrayList<>();
    List<String> unfit = new ArrayList<>();
    for (String acceptor : next.quorums().acceptors()) {
      MembersMessage.Report report = seen.reports().get(acceptor);
      String why = whyUnfit(report, next.disks().get(acceptor), highest);
      // It answered at its old address. A sole acceptor can undo the change without being
      // reachable.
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
            + " acceptors must be fit to go on, and "
            + (fit.isEmpty() ? "none is" : "only " + String.join(", ", fit))
            + " ("
            + String.join("; ", unfit)
            + ")";
  }

  private static String whyUnfit(MembersMessage.Report report, String disk, long highest) {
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

  /** Whether other nodes will look for a node at another address. */
  private static boolean moves(String name, Members present, Members next) {
    NodeConfig.Node after = next.node(name).orElseThrow();
    return present
        .known(name)
        .filter(now -> !now.host().equals(after.host()) || now.akkaPort() != after.akkaPort())
        .isPresent();
  }

  /** Whether an acceptor has its vote already, with the same disk. */
  private static boolean hasVote(
      String acceptor, MembersMessage.Report report, Members next, Members present) {
    String disk = present.disks().get(acceptor);
    return present.quorums().acceptors().contains(acceptor)
        && (disk == null
            ? report == null || report.hasVote()
            : disk.equals(next.disks().get(acceptor)));
  }
}
