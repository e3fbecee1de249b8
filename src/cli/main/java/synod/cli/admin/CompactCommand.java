package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;

/** {@code compact}: deletes old changes from the history. */
@Command(
    name = "compact",
    sortOptions = false,
    description = {
      "Delete the history of changes up to a revision on all nodes: they can no longer be watched.",
      "Keys keep their values. The leader's node also compacts automatically when the history grows too long"
          + " (synod.history in application.conf)."
    },
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {"0:done", "1:not done", "2:wrong usage"})
public final class CompactCommand extends StoreCommand {
  @Parameters(
      paramLabel = "REVISION",
      description = "The last revision to delete from the history.")
  private long revision;

  public CompactCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    JsonNode answer =
        access()
            .nodes()
            .sendAny("POST", "/v1/compact?revision=" + revision, timeout())
            .expectOk()
            .json();
    streams()
        .line(
            wantsJson()
                ? answer.toString()
                : "compacted up to revision " + answer.path("compacted").asText());
    return ExitCode.OK;
  }
}
