package synod.cli.remote;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.io.CancelledException;
import synod.cli.io.Durations;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.io.UsageException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;

/**
 * Base of all commands that use a running cluster. Provides the timeout and JSON options, and maps
 * each kind of failure to one line on stderr and its own exit code.
 */
public abstract class StoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--timeout",
      order = 60,
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = Durations.class,
      description = "Time limit for the cluster's answer, as in 500ms or 10s (${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 62,
      description = "Show this help.")
  private boolean help;

  @Option(names = "--json", order = 61, description = "Print one JSON object.")
  private boolean json;

  private final ClusterAccess access;
  private final Streams streams;

  public StoreCommand(ClusterAccess access, Streams streams) {
    this.access = access;
    this.streams = streams;
  }

  /**
   * @return the exit code
   */
  public abstract int run();

  @Override
  public final Integer call() {
    try {
      return run();
    } catch (RefusedException e) {
      return fail(ExitCode.SOFTWARE, e.getMessage());
    } catch (UnknownOutcomeException e) {
      return fail(ExitCodes.UNKNOWN_OUTCOME, "outcome unknown: " + e.getMessage());
    } catch (UsageException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    } catch (CancelledException e) {
      // Clear the interrupt status, because the console runs its next command in this thread.
      Thread.interrupted();
      return fail(ExitCodes.CANCELLED, e.getMessage() + whenCancelled());
    }
  }

  /** Text to add to the error if the command is cancelled. */
  public String whenCancelled() {
    return "";
  }

  /** Prints one line to the error output. */
  public final void say(String message) {
    PrintWriter err = spec.commandLine().getErr();
    err.println("synod: " + message);
    err.flush();
  }

  public final int fail(int exitCode, String message) {
    say(message);
    return exitCode;
  }

  public final ClusterAccess access() {
    return access;
  }

  public final Streams streams() {
    return streams;
  }

  public final Duration timeout() {
    return timeout;
  }

  public final boolean wantsJson() {
    return json;
  }
}
