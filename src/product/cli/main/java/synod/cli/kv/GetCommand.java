package synod.cli.kv;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CancellableWaits;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.Wildcards;
import synod.cli.remote.StoreCommand;
import synod.client.GetResult;
import synod.client.ReadOptions;
import synod.model.KeyValue;

/** {@code get}: prints a key's value, unchanged. */
@Command(
    name = "get",
    description = "Print the value of a key.",
    exitCodeList = {"0:printed", "1:could not be read", "2:wrong usage", "3:there is no such key"})
public final class GetCommand extends StoreCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key;

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "Read the value as of this store revision.")
  private @Nullable Long revision;

  @Mixin private ReadOption read;

  @Override
  public int run() {
    ReadOptions options = read.with(timeout());
    GetResult answer =
        CancellableWaits.result(
            client().get(key, revision == null ? options : options.at(revision)));
    KeyValue found = answer.entry().orElse(null);
    if (found == null) {
      say("there is no key " + Text.printable(Text.utf8(key)));
      Wildcards.advice(key, "list").ifPresent(this::say);
      return ExitCodes.NOT_FOUND;
    }
    if (wantsJson()) {
      streams().line(JsonOutput.of(found).put("revision", answer.revision()).toString());
    } else {
      streams().value(found.value());
    }
    return ExitCode.OK;
  }
}
