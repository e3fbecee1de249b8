package synod.cli.member;

import java.util.List;
import java.util.Optional;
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
    if (!hasAny(members)) {
      return absent(members, leaving);
    }
    // The nodes leave in one change, so a repeated command finds either all of them or none.
    names.forEach(members::require);
    return done(change(this::remove), leaving + " may be switched off");
  }

  private boolean hasAny(MemberList members) {
    return names.stream().anyMatch(name -> members.find(name).isPresent());
  }

  private Optional<MemberRequest> remove(MemberList members) {
    if (!hasAny(members)) {
      return Optional.empty();
    }
    return Optional.of(members.request().without(names));
  }
}
