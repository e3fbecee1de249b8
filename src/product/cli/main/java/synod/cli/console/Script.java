package synod.cli.console;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IHelpSectionRenderer;
import synod.cli.console.PipedPuts.Numbered;
import synod.cli.io.Streams;
import synod.cli.remote.ClusterAccess;

/** Runs the commands of one file or pipe. It continues after a failure, and names its line. */
final class Script {
  private final Consumer<String> complain;
  private final @Nullable EchoOutput transcript;
  private final LineRunner runner;
  private final PipedPuts puts;

  /** The line that {@link #runner} is working on. A pending put precedes the last line read. */
  private long line;

  private int firstFailure = ExitCode.OK;

  /**
   * @param transcript null unless each line is shown before its answer
   */
  Script(
      ClusterAccess access,
      Streams printed,
      Consumer<String> complain,
      @Nullable EchoOutput transcript,
      IHelpSectionRenderer commandList) {
    this.complain = complain;
    this.transcript = transcript;
    runner =
        new LineRunner(
            access, printed, text -> complain(line, text), List::of, () -> {}, commandList);
    puts = new PipedPuts(access::sharedClient, printed, this::complain, this::run);
  }

  /** Returns the exit code of the first command that failed. */
  int run(InputLines input) throws IOException {
    for (Optional<String> text; !runner.hasExited() && (text = input.next()).isPresent(); ) {
      if (transcript != null) {
        transcript.echo(text.get());
      }
      int exitCode = submit(input.number(), text.get());
      record(exitCode);
      line = input.number();
      if (runner.stopsAfter(text.get(), exitCode)) {
        break;
      } else if (!input.isReady()) {
        // The process that feeds the pipe may wait for a result before sending the next line.
        record(puts.run());
      }
    }
    record(puts.run());
    return firstFailure;
  }

  /** Runs a statement, or adds it to the pending puts. */
  private int submit(long number, String text) {
    line = number;
    Numbered next = runner.split(text).map(s -> new Numbered(number, s.normalized())).orElse(null);
    if (next != null && transcript == null && PipedPuts.isPlain(next.statement())) {
      if (!puts.hasRoomFor(next)) {
        record(puts.run());
      }
      puts.add(next);
      return ExitCode.OK;
    }
    record(puts.run());
    return next == null ? ExitCode.USAGE : run(next);
  }

  private int run(Numbered next) {
    line = next.line();
    return runner.run(next.statement());
  }

  private void record(int exitCode) {
    firstFailure = firstFailure == ExitCode.OK ? exitCode : firstFailure;
  }

  /** A transcript shows the line itself. */
  private void complain(long number, String text) {
    complain.accept(transcript == null ? "line " + number + ": " + text : text);
  }
}
