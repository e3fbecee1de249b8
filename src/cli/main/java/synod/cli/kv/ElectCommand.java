package synod.cli.kv;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.JsonOutput;
import synod.cli.io.Waiting;
import synod.client.SynodClient;
import synod.client.recipe.LeaderElection;
import synod.client.recipe.Ownership;
import synod.model.KeyValue;

/** {@code elect}: campaigns for leadership, or prints the current leader. */
@Command(
    name = "elect",
    description = {
      "Join an election and, once elected, remain the leader until you press Ctrl-C or the given command"
          + " exits. Example: elect primary $(hostname) -- ./serve.sh",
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
      return own(name, this::campaign, command);
    }
    Optional<KeyValue> leader = Waiting.result(LeaderElection.leader(client(), name));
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

  /** Waits to be elected. The candidate leaves the election when its first term ends. */
  private Ownership campaign(SynodClient client, Duration ttl) throws InterruptedException {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    LeaderElection.Listener listener =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {}

          @Override
          public void revoked(String reason) {
            ended.complete(null);
          }
        };
    LeaderElection election =
        LeaderElection.builder(client, name).value(value).ttl(ttl).listener(listener).start();
    ended.thenRun(election::closeAsync);
    return election.awaitLeadership();
  }
}
