package synod.bench.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import synod.bench.cluster.Servers.Member;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.HttpAnswer;

/**
 * Replaces a voting member with the cluster's only non-voting node. All nodes keep running, so only
 * the membership change itself is measured.
 *
 * @param servers the voting nodes plus one spare node
 * @param ofLeader true to replace the leader, false to replace a follower
 */
public record ReplacementFault(Servers servers, boolean ofLeader) implements ServerFault {
  /** Time limit for a new cluster to accept membership changes. */
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String MEMBERS = "/v1/members";
  private static final List<String> VOTER = List.of("acceptor", "proposer", "learner", "gateway");
  private static final List<String> NON_VOTER = List.of("learner", "gateway");

  /** Demotes the last node to a non-voting spare, since all nodes of a new cluster are voters. */
  @Override
  public void prepare() {
    List<Member> all = servers.members();
    Retry.until(TIMEOUT, "can't change the members", () -> replace(all.get(all.size() - 1)));
  }

  @Override
  public Member pick(Servers cluster) {
    Member leader = cluster.leader();
    if (ofLeader) {
      return leader;
    }
    try {
      for (JsonNode entry : leader.get(MEMBERS).path("members")) {
        if (votes(entry) && !isOf(entry, leader)) {
          return cluster.members().stream()
              .filter(each -> isOf(entry, each))
              .findAny()
              .orElseThrow();
        }
      }
    } catch (IOException e) {
      throw new CommandFailedException("can't read the members: " + e.getMessage(), e);
    }
    throw new CommandFailedException("the leader is the only voter");
  }

  @Override
  public void strike(Member victim) {
    try {
      replace(victim);
    } catch (IOException e) {
      throw new CommandFailedException("can't change the members: " + e.getMessage(), e);
    }
  }

  /** Demotes the given member to a non-voter and promotes the spare node. */
  private HttpAnswer replace(Member victim) throws IOException {
    Member asked = servers.without(victim).get(0);
    JsonNode present = asked.get(MEMBERS);
    for (JsonNode entry : present.path("members")) {
      boolean leaves = isOf(entry, victim);
      if (leaves || !votes(entry)) {
        ((ObjectNode) entry).putNull("disk").putPOJO("roles", leaves ? NON_VOTER : VOTER);
      }
    }
    return Servers.HTTP
        .ask(
            Http.request("PUT", asked.url() + MEMBERS, Map.of("members", present.path("members")))
                .header("If-Match", "\"" + present.path("epoch").asLong() + "\""))
        .requireOk();
  }

  private static boolean isOf(JsonNode entry, Member member) {
    return entry.path("name").asText().equals(member.name());
  }

  private static boolean votes(JsonNode entry) {
    return entry.path("roles").toString().contains("acceptor");
  }
}
