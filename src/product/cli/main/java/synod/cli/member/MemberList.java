package synod.cli.member;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import synod.admin.http.MembersHandler.MemberJson;
import synod.admin.http.MembersHandler.MembersJson;
import synod.cli.http.HttpAnswer;
import synod.cli.io.UsageException;
import synod.cli.remote.HttpNodes;
import synod.membership.Member;
import synod.node.config.ClusterFile;
import synod.paxos.Role;

/**
 * A cluster's member list, as returned by {@code /v1/members}.
 *
 * @param json the same list as the node sent it, for {@code --json}
 */
record MemberList(MembersJson body, JsonNode json) {
  static final String TARGET = "/v1/members";

  static MemberList read(HttpNodes nodes, Duration timeout) {
    HttpAnswer answer = nodes.sendAny("GET", TARGET, timeout);
    return new MemberList(answer.expect(MembersJson.class), answer.json());
  }

  long epoch() {
    return body.epoch();
  }

  List<MemberEntry> all() {
    return body.members().stream().map(MemberEntry::new).toList();
  }

  Optional<MemberEntry> find(String name) {
    return all().stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** Like {@link #find}, but throws a {@link UsageException} if there is no such member. */
  MemberEntry require(String name) {
    String names = String.join(", ", all().stream().map(MemberEntry::name).toList());
    return find(name)
        .orElseThrow(() -> new UsageException(name + " is not a member: the members are " + names));
  }

  /** Returns a new member with the address of the first member whose ports are known. */
  MemberEntry newcomer(String name, List<String> roles) {
    MemberEntry first =
        all().stream().filter(MemberEntry::hasClientPort).findFirst().orElse(all().get(0));
    return first.withName(name).withRoles(roles);
  }

  /** Returns a request for this list, from which a command derives its change. */
  MemberRequest request() {
    return MemberRequest.of(all());
  }

  /**
   * Renders a cluster.conf file with which any of the members can start. A replica gets all roles,
   * so that it can be promoted without a restart.
   *
   * @param reported a list with the members' states, which contain the ports that are not recorded
   */
  String clusterConf(String name, MemberList reported) {
    List<Member> nodes = new ArrayList<>();
    for (MemberEntry member : all()) {
      MemberJson json = member.json();
      int clientPort =
          member.hasClientPort()
              ? json.clientPort()
              : reported.port(member, name, MemberEntry::reportedClientPort);
      nodes.add(
          new Member(json.name(), json.host(), json.peerPort(), clientPort, Set.of(Role.values())));
    }
    return "# The members of a running cluster, as listed for %s.%n".formatted(name)
        + ClusterFile.text(
            body.cluster(),
            nodes,
            node -> reported.port(require(node.name()), name, MemberEntry::reportedAkkaPort));
  }

  /**
   * Returns the port that a member reports, or 0. The new member gets the first member's port,
   * unless that port is in use on its host.
   */
  private int port(MemberEntry member, String newcomer, ToIntFunction<MemberEntry> reported) {
    int own = find(member.name()).map(reported::applyAsInt).orElse(0);
    if (own != 0 || !member.name().equals(newcomer)) {
      return own;
    }
    int usual = all().stream().mapToInt(reported).filter(port -> port != 0).findFirst().orElse(0);
    boolean isTaken =
        all().stream()
            .anyMatch(
                other -> other.host().equals(member.host()) && reported.applyAsInt(other) == usual);
    return isTaken ? 0 : usual;
  }
}
