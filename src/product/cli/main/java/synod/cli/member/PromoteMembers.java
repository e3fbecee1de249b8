package synod.cli.member;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.membership.Member;

@Command(
    name = "promote",
    description = {
      "Make replicas voters in one change, once they have caught up.",
      "For a new voter, wait until it has its vote."
    })
final class PromoteMembers extends MemberChange {
  @Parameters(arity = "1..*", paramLabel = "NODE", description = "The nodes' names.")
  private List<String> names;

  @Override
  public int run() {
    MemberList members = awaitVotes(change(this::promote), names);
    return done(members, String.join(", ", names) + (names.size() == 1 ? " votes" : " vote"));
  }

  private Optional<MemberRequest> promote(MemberList members) {
    List<MemberEntry> replicas =
        names.stream()
            .map(members::require)
            .filter(node -> node.kind() == Member.Kind.REPLICA)
            .toList();
    MemberRequest request = members.request();
    for (MemberEntry replica : replicas) {
      request = request.with(replica.withRoles(MemberEntry.rolesOf(Member.Kind.VOTER)));
    }
    return replicas.isEmpty() ? Optional.empty() : Optional.of(request);
  }
}
