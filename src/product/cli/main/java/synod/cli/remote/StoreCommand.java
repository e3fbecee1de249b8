package synod.cli.remote;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancelledException;
import synod.cli.io.DurationConverter;
import synod.cli.io.ErrorText;
import synod.cli.io.ExitCodes;
import synod.cli.io.Streams;
import synod.cli.io.UsageException;
import synod.cli.io.WordWrap;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;

/**
 * Base class of all commands that use a running cluster. Provides the timeout and JSON options.
 * Each kind of failure is reported on standard error and has a distinct exit code.
 */
@Command(
    sortOptions = false,
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {"0:done", "1:failed", "2:wrong usage", "5:a change may or may not be applied"})
public abstract class StoreCommand implements Callable<Integer> {
  /** The name of the picocli mixin that gives a command its own {@link ClusterAccess}. */
  public static final String NODE_OPTIONS = "nodes";

  @Spec private CommandSpec spec;

  @Option(
      names = "--timeout",
      order = 60,
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = DurationConverter.class,
      description = "Request timeout, such as 500ms or 10s (${DEFAULT-VALUE}).")
  private Duration timeout;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      order = 62,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // This field is read by picocli.
  private boolean help;

  @Option(names = "--json", order = 61, description = "Print one JSON object.")
  private boolean json;

  private @Nullable ClusterAccess access;
  private @Nullable Streams streams;
  private boolean hasChosenNode;

  /**
   * Sets the cluster connection and the I/O streams of this command. Called once, before the
   * command runs.
   */
  public final void bind(ClusterAccess access, Streams streams) {
    this.access = access;
    this.streams = streams;
  }

  /** Returns the picocli mixin with which one line of the console chooses its node. */
  public final Object nodeChoice() {
    return new NodeChoice();
  }

  final class NodeChoice {
    @Option(
        names = "--node",
        order = 50,
        paramLabel = "NAME",
        description = "Use only this node for this command.")
    void choose(String node) {
      access = new ClusterAccess(access(), node);
      hasChosenNode = true;
    }
  }

  /** Runs the command and returns its exit code. */
  public abstract int run();

  @Override
  public final Integer call() {
    try {
      return run();
    } catch (RefusedException e) {
      sayError(access().explain(e));
      return ExitCode.SOFTWARE;
    } catch (UnknownOutcomeException e) {
      sayError("outcome unknown: " + access().explain(e));
      return ExitCodes.UNKNOWN_OUTCOME;
    } catch (UsageException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    } catch (CancelledException e) {
      // Clear the interrupt status, because the console runs its next command in this thread.
      Thread.interrupted();
      return fail(ExitCodes.CANCELLED, e.getMessage() + whenCancelled());
    } finally {
      // Close only a connection that this command owns. The console closes the connection that its
      // commands share.
      if (hasChosenNode || spec.mixins().containsKey(NODE_OPTIONS)) {
        access().close();
      }
    }
  }

  /** Returns the text to append to the error message if the command is cancelled. */
  public String whenCancelled() {
    return "";
  }

  /** Prints one line to standard error. */
  public final void say(String message) {
    printError("synod: " + ErrorText.visible(message));
  }

  /** Prints an error to standard error, with its advice on further lines. */
  public final void sayError(String message) {
    printError(ErrorText.of(message));
  }

  private void printError(String text) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(text);
    err.flush();
  }

  /** Prints the result in the format that the user selected, and returns the exit code 0. */
  public final int print(JsonNode asJson, String asText) {
    streams().line(json ? asJson.toString() : WordWrap.fit(asText));
    return ExitCode.OK;
  }

  /** Prints an error message and returns the given exit code. */
  public final int fail(int exitCode, String message) {
    say(message);
    return exitCode;
  }

  public final ClusterAccess access() {
    return requireNonNull(access, "the command is not bound");
  }

  /** Returns the shared Java client. The command must not close it. */
  public final SynodClient client() {
    return access().client(timeout);
  }

  /** Sends an idempotent request to any node. */
  public final HttpAnswer ask(String method, String target) {
    return access().nodes().sendAny(method, target, timeout);
  }

  public final Streams streams() {
    return requireNonNull(streams, "the command is not bound");
  }

  public final Duration timeout() {
    return timeout;
  }

  public final boolean wantsJson() {
    return json;
  }
}
