package synod.cli.member;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    description = "Remove nodes in one change. The remaining nodes must have a quorum.")
final class RemoveMembers extends MemberChange {
  @Parameters(arity = "1..*", paramLabel = "NODE", description = "The nodes' names.")
  private List<String> names;

  @Override
  public int run() {
    MemberList members = members();
    String leaving = String.join(", ", names);
    if (names.stream().noneMatch(name -> members.find(name).isPresent())) {
      return done(members, "no member is named " + leaving);
    }
    names.forEach(members::remove);
    return done(submit(members), leaving + " may be switched off");
  }
}
