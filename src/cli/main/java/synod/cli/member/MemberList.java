package synod.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import synod.cli.io.UsageException;
import synod.cli.remote.HttpNodes;

/**
 * A cluster's member list, as returned by {@code /v1/members}. Commands change the membership by
 * editing this list and submitting it.
 */
public record MemberList(ObjectNode json) {
  static final String TARGET = "/v1/members";

  public static MemberList read(HttpNodes nodes, Duration timeout) {
    return new MemberList((ObjectNode) nodes.sendAny("GET", TARGET, timeout).expectOk().json());
  }

  public long epoch() {
    return json.path("epoch").asLong();
  }

  List<MemberEntry> all() {
    return json.path("members")
        .valueStream()
        .map(each -> new MemberEntry((ObjectNode) each))
        .toList();
  }

  public Optional<MemberEntry> find(String name) {
    return all().stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** Like {@link #find}, but throws a {@link UsageException} if there is no such member. */
  MemberEntry require(String name) {
    String names = String.join(", ", all().stream().map(MemberEntry::name).toList());
    return find(name)
        .orElseThrow(() -> new UsageException(name + " is not a member: the members are " + names));
  }

  /**
   * Adds a learner. Its address is initially copied from the first member whose ports are known.
   */
  MemberEntry addLearner(String name) {
    MemberEntry first =
        all().stream().filter(MemberEntry::hasClientPorts).findFirst().orElse(all().get(0));
    MemberEntry learner = new MemberEntry(first.json().deepCopy().put("name", name));
    learner.assign("learner", "gateway");
    json.withArray("members").add(learner.json());
    return learner;
  }

  void remove(String name) {
    json.withArray("members").removeIf(member -> member.path("name").asText().equals(name));
  }

  /**
   * Renders the cluster.conf file for a new node. The file assigns all roles to every node, so that
   * any other joining node can also start from the same file and become a voter.
   */
  public String clusterConf(String name) {
    List<String> acceptors =
        all().stream().filter(MemberEntry::hasVote).map(MemberEntry::name).toList();
    return """
      # The members of a running cluster, as listed for %s.
      synod.cluster {
        name = %s

        nodes = [
      %s  ]
        acceptors = [%s]
        seed-nodes = [%s]
        quorum { phase1 = majority, phase2 = majority }
      }\
      """
        .formatted(
            name,
            json.path("cluster").asText(),
            all().stream().map(MemberEntry::confLine).collect(Collectors.joining()),
            String.join(", ", all().stream().map(MemberEntry::name).toList()),
            String.join(", ", acceptors.subList(0, Math.min(2, acceptors.size()))));
  }
}
