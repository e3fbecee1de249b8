package synod.cli.kv;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.remote.ClusterAccess;
import synod.client.recipe.Lock;

/** {@code lock}: runs a program while nobody else holds the lock. */
@Command(
    name = "lock",
    sortOptions = false,
    description = {
      "Wait for a lock, and run a command while holding it: lock backup -- ./backup.sh",
      "Without a command, hold it until Ctrl-C. The lock is that of etcdctl lock.",
      "The command is ended if the lock is lost. SYNOD_LOCK_REVISION grows from holder to holder: what"
          + " the command writes elsewhere can carry it, so that late writes are recognized."
    },
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {
      "1:no lock, or it was lost",
      "2:wrong usage",
      "130:cancelled",
      "other:that of the command"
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

  public LockCommand(ClusterAccess access, Streams streams) {
    super(access, streams);
  }

  @Override
  public int run() {
    return own((client, ttl) -> new Lock(client, name, ttl).acquire(), command);
  }
}
