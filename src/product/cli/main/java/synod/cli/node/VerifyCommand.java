package synod.cli.node;

import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.storage.backup.BackupFile;

/** {@code synod verify}: checks a backup in the same way as a restore, without writing anything. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Check that a backup can be restored.",
      "Reads the checksum and every record, and writes nothing. The exit code is 1 if the file cannot be used."
    })
public final class VerifyCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "FILE", description = RestoreCommand.FILE)
  private Path file;

  @Override
  public void run() {
    spec.commandLine().getOut().println(file + " is intact: " + BackupFile.verify(file));
  }
}
