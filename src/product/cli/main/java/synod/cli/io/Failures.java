package synod.cli.io;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.ParseResult;
import synod.node.config.ConfigurationException;
import synod.node.config.StartException;
import synod.platform.concurrent.Causes;
import synod.storage.file.StorageRefusedException;
import synod.storage.snapshot.SnapshotException;

/**
 * Prints a command's failure as {@link ErrorText}. A stack trace is printed only for a bug in this
 * program.
 */
public final class Failures implements IExecutionExceptionHandler {
  @Override
  public int handleExecutionException(Exception failure, CommandLine command, ParseResult arguments)
      throws Exception {
    return report(failure, command.getErr());
  }

  /** Prints the failure and returns the exit code; rethrows a failure that indicates a bug. */
  public static <E extends Exception> int report(E failure, PrintWriter err) throws E {
    if (failure instanceof ConfigurationException configuration) {
      configuration.problems().forEach(problem -> err.println(ErrorText.of(problem)));
      return ExitCode.USAGE;
    }
    if (failure instanceof CommandFailedException
        || failure instanceof StartException
        || failure instanceof StorageRefusedException
        || failure instanceof SnapshotException
        || failure instanceof IOException
        || failure instanceof UncheckedIOException) {
      err.println(ErrorText.of(Causes.message(failure)));
      return ExitCode.SOFTWARE;
    }
    throw failure;
  }
}
