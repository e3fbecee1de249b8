package synod.cli.kv;

import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.HttpStore;
import synod.cli.remote.StoreCommand;
import synod.model.KeyValue;
import synod.model.Query.KeyAnswer;

/** {@code get}: prints a key's value, unchanged. */
@Command(
    name = "get",
    sortOptions = false,
    description = "Print the value of a key.",
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {"0:printed", "1:could not be read", "2:wrong usage", "3:there is no such key"})
public final class GetCommand extends StoreCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Read the value as of this store revision.")
  private Long revision;

  @Mixin private ReadOption read;

  public GetCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    KeyAnswer answer =
        revision == null
            ? access().store().get(Text.utf8(key), read.with(timeout()))
            : new HttpStore(access().nodes()).get(Text.utf8(key), revision, read.with(timeout()));
    KeyValue found = answer.found();
    if (found == null) {
      return fail(ExitCodes.NOT_FOUND, "there is no key " + Text.printable(Text.utf8(key)));
    }
    if (wantsJson()) {
      streams().line(JsonOutput.of(found).put("revision", answer.revision()).toString());
    } else {
      streams().value(found.value());
    }
    return ExitCode.OK;
  }
}
