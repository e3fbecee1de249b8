package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.remote.StoreCommand;

/** {@code compact}: deletes old changes from the history. */
@Command(
    name = "compact",
    description = {
      "Delete the history of changes up to a revision on all nodes. Those changes can no longer be watched.",
      "Keys keep their values. The leader's node also compacts automatically when the history grows too long"
          + " (synod.history in application.conf)."
    },
    exitCodeList = {"0:done", "1:not done", "2:wrong usage"})
public final class CompactCommand extends StoreCommand {
  @Parameters(
      paramLabel = "REVISION",
      description = "The last revision to delete from the history.")
  private long revision;

  @Override
  public int run() {
    JsonNode answer = ask("POST", "/v1/compact?revision=" + revision);
    return print(answer, "compacted up to revision " + answer.path("compacted").asText());
  }
}
