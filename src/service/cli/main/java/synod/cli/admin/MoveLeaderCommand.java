package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.io.Text;
import synod.cli.remote.StoreCommand;

/** {@code move-leader}: transfers leadership to another node. */
@Command(
    name = "move-leader",
    description = {
      "Move leadership to another node, for example before maintenance.",
      "The current leader keeps serving until the new leader has taken over, so clients are not affected."
    },
    exitCodeList = {
      "0:the node is the leader",
      "1:the transfer failed or was not confirmed",
      "2:wrong usage"
    })
public final class MoveLeaderCommand extends StoreCommand {
  @Parameters(
      paramLabel = "NODE",
      description = "The new leader's name; the node must run a proposer.")
  private String node;

  @Override
  public int run() {
    JsonNode answer = ask("POST", "/v1/leader?node=" + Text.percentEncoded(node));
    return print(
        answer,
        "%s leads %s, round %s"
            .formatted(
                answer.path("leader").asText(),
                answer.path("moved").asBoolean() ? "now" : "already",
                answer.path("round").asText()));
  }
}
