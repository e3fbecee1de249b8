package synod.cli.admin;

import picocli.CommandLine.Command;
import synod.admin.http.MembersHandler.Formed;
import synod.cli.http.HttpAnswer;
import synod.cli.remote.StoreCommand;

/** {@code bootstrap}: forms a new cluster although some of its acceptors are absent. */
@Command(
    name = "bootstrap",
    description = {
      "Form a new cluster from the acceptors that are running, which must be a quorum. If several voters are listed, two of them must be running.",
      "Use it only if the cluster has never run: nodes that have lost their disks would form a second, empty cluster. The absent nodes join when they start."
    },
    exitCodeList = {
      "0:the cluster has formed",
      "1:refused",
      "2:wrong usage",
      "5:the cluster may or may not have formed"
    })
public final class BootstrapCommand extends StoreCommand {
  @Override
  public int run() {
    HttpAnswer answer = access().nodes().write("POST", "/v1/bootstrap", timeout());
    return print(answer.json(), answer.expectWritten(Formed.class).summary());
  }
}
