package synod.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.remote.ClusterAccess;
import synod.model.Command.Condition;

/** {@code delete}: deletes a key. */
@Command(
    name = "delete",
    aliases = "del",
    sortOptions = false,
    description = "Delete a key, or with --prefix all keys that begin with it.",
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {
      "0:deleted",
      "1:definitely not deleted",
      "2:wrong usage",
      "3:the key did not exist",
      "4:the condition did not hold",
      "5:outcome unknown: may or may not be deleted"
    })
public final class DeleteCommand extends WriteCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Option(
      names = "--if-revision",
      paramLabel = "N",
      description = "Only if the key is at this revision.")
  private Long revision;

  @Option(names = "--prev", description = "Print the previous value too.")
  private boolean previous;

  @Option(
      names = "--prefix",
      description = "Atomically delete all keys that begin with KEY; '' matches every key.")
  private boolean all;

  public DeleteCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    if (all) {
      return deleteAll();
    }
    Condition condition = revision == null ? Condition.NONE : new Condition.ModRevision(revision);
    return report(access().store().delete(Text.utf8(key), options(condition, previous)), previous);
  }

  private int deleteAll() {
    if (revision != null || previous) {
      throw new UsageException("--prefix goes with neither --if-revision nor --prev");
    }
    String target = "/v1/kv?prefix=" + Text.percentEncoded(Text.utf8(key));
    JsonNode answer =
        access().nodes().sendAny(true, "DELETE", target, null, timeout()).expectWritten().json();
    streams()
        .line(
            wantsJson()
                ? answer.toString()
                : "deleted %s, revision %s"
                    .formatted(
                        Text.count(answer.path("deleted").asLong(), "key"),
                        answer.path("revision").asText()));
    return ExitCode.OK;
  }
}
