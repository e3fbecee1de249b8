package synod.cli.kv;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Waiting;
import synod.client.recipe.LeaderElection;
import synod.model.KeyValue;

/** {@code elect}: campaigns for leadership, or prints the current leader. */
@Command(
    name = "elect",
    description = {
      "Wait until elected, and lead until Ctrl-C or as long as a command runs: elect primary $(hostname)"
          + " -- ./serve.sh",
      "Without a VALUE, print the current leader's value. Compatible with etcdctl elect."
    },
    exitCodeList = {
      "0:the leader's value was printed",
      "1:not elected, or leadership was lost",
      "2:wrong usage",
      "3:there is no leader",
      "130:cancelled",
      "other:the command's exit code"
    })
public final class ElectCommand extends OwnerCommand {
  @Parameters(index = "0", paramLabel = "NAME")
  private String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value to publish as leader, such as an address.")
  private String value;

  @Parameters(
      index = "2..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "The command with its arguments, after --.")
  private List<String> command = List.of();

  @Override
  public int run() {
    if (value != null) {
      return own((client, ttl) -> new LeaderElection(client, name, ttl).campaign(value), command);
    }
    Optional<KeyValue> leader = Waiting.result(new LeaderElection(client(), name).leader());
    if (leader.isEmpty()) {
      return fail(ExitCodes.NOT_FOUND, "the election " + name + " has no leader");
    }
    if (wantsJson()) {
      streams().line(JsonOutput.of(leader.get()).toString());
    } else {
      streams().value(leader.get().value());
    }
    return ExitCode.OK;
  }
}
