package synod.cli.kv;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import synod.cli.io.CancellableWaits;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.remote.StoreCommand;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.access.InternalClient;
import synod.model.KeyValue;

/** Base class of the commands that change a key. Prints the outcome of the write. */
public abstract class WriteCommand extends StoreCommand {

  @Option(names = "--prev", description = "Print the previous value too.")
  private boolean previous;

  final boolean wantsPrevious() {
    return previous;
  }

  /** Returns the options that all writes share. */
  final WriteOptions options() {
    WriteOptions options = WriteOptions.DEFAULT.withTimeout(timeout());
    return previous ? options.withPrevious() : options;
  }

  /** Sets a key, prints the outcome and returns the exit code. */
  final int put(String key, byte[] value, WriteOptions options) {
    return report(CancellableWaits.result(client().put(Text.utf8(key), value, options)));
  }

  @Override
  public final String whenCancelled() {
    return ": the write may or may not be applied";
  }

  /** Prints the outcome of a write and returns the exit code. */
  final int report(WriteResult result) {
    return switch (result.status()) {
      case APPLIED -> reportApplied(result);
      case NOT_FOUND -> fail(ExitCodes.NOT_FOUND, "nothing changed: the key does not exist");
      case CONDITION_FAILED ->
          fail(
              ExitCodes.CONDITION_FAILED,
              result.revision() == 0
                  ? "nothing changed: the key does not exist"
                  : "nothing changed: the key is at revision " + result.revision());
    };
  }

  private int reportApplied(WriteResult result) {
    if (wantsJson()) {
      streams().line(json(result).toString());
      return ExitCode.OK;
    }
    streams().line(text(result.revision(), result.version(), InternalClient.slot(result)));
    if (previous) {
      streams().line("previous: " + result.previous().map(WriteCommand::text).orElse("none"));
    }
    return ExitCode.OK;
  }

  /**
   * Formats the outcome of a write.
   *
   * @param version the key's version, or 0 if the key was deleted
   */
  public static String text(long revision, long version, long slot) {
    return "OK, revision "
        + revision
        + (version == 0 ? "" : ", version " + version)
        + ", slot "
        + slot;
  }

  private ObjectNode json(WriteResult result) {
    ObjectNode json = JsonOutput.object().put("revision", result.revision());
    if (result.version() > 0) {
      json.put("version", result.version());
    }
    json.put("slot", InternalClient.slot(result));
    if (previous) {
      Optional<KeyValue> held = result.previous();
      json.set("previous", held.map(JsonOutput::of).orElse(null));
    }
    return json;
  }

  private static String text(KeyValue held) {
    return Text.printable(held.value()) + " (revision " + held.modRevision() + ")";
  }
}
