package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import picocli.CommandLine.Command;
import synod.cli.remote.StoreCommand;

/** {@code finalize}: raises the cluster's format version after an upgrade. */
@Command(
    name = "finalize",
    description = {
      "Finalize an upgrade, after which it cannot be rolled back.",
      "Raises the cluster's format to the one of the new release, which every member must be running. It is safe to retry."
    },
    exitCodeList = {
      "0:the cluster has the latest format that its members support",
      "1:refused or not confirmed",
      "2:wrong usage"
    })
public final class FinalizeCommand extends StoreCommand {
  @Override
  public int run() {
    JsonNode answer = ask("POST", "/v1/finalize");
    String format = answer.path("format").asText();
    return print(
        answer,
        answer.path("raised").asBoolean()
            ? "The upgrade is finalized: the cluster now has format " + format + "."
            : "Nothing to finalize: the cluster has format "
                + format
                + ", and no member supports a later one.");
  }
}
