package synod.membership;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import synod.paxos.Role;

/** The validator of member lists. The configuration and every membership change must pass it. */
public final class MemberRules {
  /** The syntax of a node's name. */
  public static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,63}");

  /**
   * A reason why one entry of a list is invalid.
   *
   * @param index the entry's position in the list
   * @param field the setting of the entry that should be corrected, such as {@code peer-port}
   */
  public record Problem(int index, String field, String text) {}

  private MemberRules() {}

  /** Returns one sentence fragment for each reason why these nodes cannot be a cluster. */
  public static List<String> problems(List<Member> nodes) {
    List<String> problems = new ArrayList<>();
    problemsOfEntries(nodes).forEach(problem -> problems.add(problem.text()));
    if (nodes.stream().noneMatch(node -> node.kind() == Member.Kind.VOTER)) {
      problems.add("no node is a voter, with the roles acceptor, learner and gateway");
    }
    if (nodes.stream().noneMatch(node -> node.has(Role.PROPOSER))) {
      problems.add("no node has the role proposer");
    }
    return problems;
  }

  /** Returns the part of the {@link #problems} that concerns single entries. */
  public static List<Problem> problemsOfEntries(List<Member> nodes) {
    List<Problem> problems = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, String> owners = new HashMap<>();
    for (int i = 0; i < nodes.size(); i++) {
      int index = i;
      Member node = nodes.get(index);
      BiConsumer<String, String> report =
          (field, text) -> problems.add(new Problem(index, field, text));
      if (!NAME.matcher(node.name()).matches()) {
        report.accept(
            "name",
            "\""
                + node.name()
                + "\" is not a valid node name: use 1 to 64 letters, digits, \"-\", \"_\" or \".\"");
      } else if (!names.add(node.name())) {
        report.accept("name", "two nodes are named " + node.name());
      }
      if (!Hosts.isValid(node.host())) {
        report.accept(
            "host", Hosts.explained("\"" + node.host() + "\" is not a valid host", node.host()));
      }
      checkPorts(node, owners, report);
      checkRoles(node, report);
    }
    return problems;
  }

  /**
   * @param owners the node that uses each address, among the entries that precede this one
   */
  private static void checkPorts(
      Member node, Map<String, String> owners, BiConsumer<String, String> report) {
    Map<String, Integer> ports = new LinkedHashMap<>(Map.of("peer-port", node.peerPort()));
    if (node.clientPort() == node.peerPort() && node.clientPort() != 0) {
      report.accept(
          "client-port",
          node.name() + " uses port " + node.peerPort() + " for both its peers and its clients");
    } else if (node.clientPort() != 0) {
      ports.put("client-port", node.clientPort());
    }
    // Two nodes that have the default ports conflict twice, but that is one mistake.
    Set<String> reported = new HashSet<>();
    ports.forEach(
        (field, port) -> {
          String address = Hosts.withPort(node.host(), port);
          String owner = owners.putIfAbsent(address, node.name());
          if (port < 1 || port > 65535) {
            report.accept(field, node.name() + " has the invalid port " + port);
          } else if (owner != null && reported.add(owner)) {
            report.accept(
                field,
                owner
                    + " and "
                    + node.name()
                    + " both use "
                    + address
                    + ": each node on one host needs its own peer-port and client-port");
          }
        });
  }

  private static void checkRoles(Member node, BiConsumer<String, String> report) {
    boolean isValid =
        switch (node.kind()) {
          case VOTER -> node.has(Role.LEARNER) && node.has(Role.GATEWAY);
          case REPLICA -> node.has(Role.LEARNER);
        };
    if (!isValid) {
      report.accept(
          "roles",
          node.name()
              + " has the roles "
              + node.roles().stream().sorted().map(Role::label).toList()
              + ", but a member is a voter (acceptor, learner, gateway and optionally proposer) or a replica"
              + " (learner, and optionally gateway and proposer)");
    }
  }
}
