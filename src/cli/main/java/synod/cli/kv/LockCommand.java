package synod.cli.kv;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.client.recipe.SynodLock;

/** {@code lock}: runs a command while holding a lock. */
@Command(
    name = "lock",
    description = {
      "Wait for a lock, and run a command while holding it: lock backup -- ./backup.sh",
      "Without a command, hold the lock until Ctrl-C. Compatible with etcdctl lock.",
      "The command is terminated if the lock is lost. SYNOD_LOCK_REVISION is a fencing token that"
          + " increases with each holder: pass it to other systems so that they can reject late writes."
    },
    exitCodeList = {
      "1:no lock, or it was lost",
      "2:wrong usage",
      "130:cancelled",
      "other:the command's exit code"
    })
public final class LockCommand extends OwnerCommand {
  @Parameters(index = "0", paramLabel = "NAME")
  private String name;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "COMMAND",
      description = "The command with its arguments, after --.")
  private List<String> command = List.of();

  @Override
  public int run() {
    return own(name, (client, ttl) -> new SynodLock(client, name, ttl).acquire(), command);
  }
}
