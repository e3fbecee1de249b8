package synod.cli.admin;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.admin.http.LeaderHandler;
import synod.cli.http.HttpAnswer;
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
    HttpAnswer answer = ask("POST", "/v1/leader?node=" + Text.percentEncoded(node));
    LeaderHandler.Leader now = answer.expect(LeaderHandler.Leader.class);
    return print(
        answer.json(),
        "%s leads %s, round %s"
            .formatted(now.leader(), now.moved() ? "now" : "already", now.round()));
  }
}
