package synod.cli.member;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "promote",
    description = "Promote learners to voters in one change, once they have caught up.")
final class PromoteMembers extends MemberChange {
  @Parameters(arity = "1..*", paramLabel = "NODE", description = "The nodes' names.")
  private List<String> names;

  @Override
  public int run() {
    MemberList members = members();
    List<MemberEntry> learners =
        names.stream().map(members::require).filter(node -> !node.hasVote()).toList();
    String vote = String.join(", ", names) + (names.size() == 1 ? " votes" : " vote");
    if (learners.isEmpty()) {
      return done(members, vote + " already");
    }
    learners.forEach(MemberEntry::giveVote);
    return done(submit(members), vote);
  }
}
