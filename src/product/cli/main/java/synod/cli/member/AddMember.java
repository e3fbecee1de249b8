package synod.cli.member;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.UsageException;
import synod.membership.Member;

@Command(
    name = "add",
    description = {
      "Add a member, and print the cluster.conf to start it with.",
      "A voter gets its vote automatically once it has caught up."
    })
final class AddMember extends MemberChange {
  @Parameters(paramLabel = "NODE", description = "The new node's name.")
  private String name;

  @Mixin private AddressOptions address;

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description = "voter (the default) or replica (does not vote).")
  private @Nullable String kind;

  @Override
  public int run() {
    Member.Kind wanted =
        Stream.of(Member.Kind.values())
            .filter(each -> each.label().equals(kind == null ? "voter" : kind))
            .findFirst()
            .orElseThrow(() -> new UsageException("--kind must be voter or replica, not " + kind));
    // A new voter gets its vote in a later change, which resets the quorums to majorities.
    if (hasQuorumSizes() && (wanted == Member.Kind.VOTER || members().find(name).isPresent())) {
      throw new UsageException(
          "member add takes --phase1 and --phase2 only for a new replica. Add the node with --kind replica, and then give the sizes to member promote");
    }
    MemberList members = add(name, MemberEntry.rolesOf(wanted), address);
    Member.Kind actual = members.require(name).kind();
    if (kind != null && actual != wanted) {
      throw new UsageException(
          name
              + " is a "
              + actual.label()
              + " already. To change its kind, use member promote, or remove it first");
    }
    explain(members, name);
    if (wantsJson()) {
      streams().line(members.json().toString());
    }
    return ExitCode.OK;
  }
}
