package synod.cli.member;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "add",
    description = {
      "Add a non-voting learner that serves clients, and print the cluster.conf to"
          + " start it with.",
      "Use member promote to make the learner a voter."
    })
final class AddMember extends MemberChange {
  @Parameters(paramLabel = "NODE", description = "The new node's name.")
  private String name;

  @Mixin private AddressOptions address;

  @Override
  public int run() {
    MemberList members = members();
    if (members.find(name).isPresent()) {
      explain(members, name);
    } else {
      addLearner(members, name, address);
    }
    return ExitCode.OK;
  }
}
