package synod.cli.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.remote.StoreCommand;

/** {@code txn}: runs a conditional transaction. */
@Command(
    name = "txn",
    description = {
      "Change several keys atomically.",
      "For example: txn if value stock = 4 absent order/7 then put stock 3 put order/7 ann else get stock",
      "CONDITION: exists KEY, absent KEY, or value, revision, created or version KEY with =, !=, '<' or"
          + " '>' and an operand.",
      "STEP: put KEY VALUE, get KEY, delete KEY, list PREFIX, delete-all PREFIX."
    },
    exitCodeList = {
      "0:the then steps were applied",
      "1:definitely not applied",
      "2:wrong usage",
      "4:a condition did not hold: the else steps were applied",
      "5:outcome unknown: may or may not be applied"
    })
public final class TxnCommand extends StoreCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "WORDS",
      description =
          "[if CONDITION...] then STEP... [else STEP...]. If any word begins with a dash, put -- before the words.")
  private List<String> words;

  @Override
  public String whenCancelled() {
    return ": the transaction may or may not be applied";
  }

  @Override
  public int run() {
    ObjectNode transaction = TxnWords.transaction(words);
    JsonNode done = access().nodes().write("POST", "/v1/txn", transaction, timeout());
    boolean succeeded = done.path("succeeded").asBoolean();
    if (wantsJson()) {
      streams().line(done.toString());
    } else {
      streams()
          .line((succeeded ? "then" : "else") + ", revision " + done.path("revision").asText());
      done.path("results").forEach(this::printStep);
    }
    return succeeded ? ExitCode.OK : ExitCodes.CONDITION_FAILED;
  }

  private void printStep(JsonNode result) {
    if (result.has("deleted")) {
      streams().line("deleted " + result.path("deleted").asText());
    }
    for (JsonNode entry : result.path("entries")) {
      String key = Text.printable(JsonOutput.bytes(entry.path("key64")));
      streams().line(key + "\t" + Text.printable(JsonOutput.bytes(entry.path("value64"))));
    }
    if (result.path("more").asBoolean()) {
      say("the list was truncated, because it exceeds the size of one response");
    }
  }
}
