package synod.cli.member;

import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "acknowledge-loss",
    description = {
      "Give up the acknowledged writes that only one member still holds.",
      "The member moves its data aside and rejoins. Save the writes first, with \"synod backup --stale\" at that member."
    })
final class AcknowledgeLoss extends MemberChange {
  @Parameters(paramLabel = "NODE", description = "The member that \"synod health\" names.")
  private String name;

  @Override
  public int run() {
    return done(change(this::acknowledge), "the writes that only " + name + " holds are given up");
  }

  private Optional<MemberRequest> acknowledge(MemberList members) {
    return Optional.of(members.request().acknowledgingLossOf(name));
  }
}
