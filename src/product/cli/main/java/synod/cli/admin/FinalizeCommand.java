package synod.cli.admin;

import picocli.CommandLine.Command;
import synod.admin.http.FinalizeHandler.Finalized;
import synod.cli.http.HttpAnswer;
import synod.cli.remote.StoreCommand;

/** {@code finalize}: raises the cluster's feature level after an upgrade. */
@Command(
    name = "finalize",
    description = {
      "Finalize an upgrade, after which it cannot be rolled back.",
      "Raises the cluster's feature level to the one of the new release, which every member must be running. It is safe to retry."
    },
    exitCodeList = {
      "0:the cluster has the latest feature level that its members support",
      "1:refused or not confirmed",
      "2:wrong usage"
    })
public final class FinalizeCommand extends StoreCommand {
  @Override
  public int run() {
    HttpAnswer answer = ask("POST", "/v1/finalize");
    Finalized done = answer.expect(Finalized.class);
    return print(
        answer.json(),
        done.raised()
            ? "The upgrade is finalized: the cluster now has feature level " + done.format() + "."
            : "Nothing to finalize: the cluster has feature level "
                + done.format()
                + ", and no member supports a later one.");
  }
}
