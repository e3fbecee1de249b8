package synod.cli.member;

import com.fasterxml.jackson.databind.node.ObjectNode;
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

  private Optional<ObjectNode> acknowledge(MemberList members) {
    ObjectNode request = members.request();
    request.putArray("acknowledgedLosses").add(name);
    return Optional.of(request);
  }
}
