package synod.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import synod.bench.report.Report;
import synod.bench.scenario.ProgressBar;
import synod.bench.target.Machine;
import synod.bench.target.RunDirectory;

/**
 * Options shared by all bench commands: the servers' data directory and the result file. Also runs
 * each command, and prints its results even if the run is interrupted.
 */
final class RunOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--json",
      paramLabel = "FILE",
      converter = Writable.class,
      description =
          "Also write the results to this JSON file; scripts/plot draws the results of bench and bench soak.")
  private Path jsonFile;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Parent directory of the servers' data during the run: choose one on the disk to be measured (default: the system's temporary directory).")
  private Path parent;

  /** Checks that a file can be written, before a long run rather than after it. */
  static final class Writable implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      Path file = Path.of(text);
      if (Files.isDirectory(file) || !Files.isDirectory(file.toAbsolutePath().getParent())) {
        throw new TypeConversionException(
            file + " is a directory, or its parent directory doesn't exist");
      }
      return file;
    }
  }

  /** Performs a command's measurements and adds them to its report. */
  interface Work<R extends Report> {
    void run(RunDirectory directory, R report, ProgressBar progress) throws InterruptedException;
  }

  /**
   * Runs a command.
   *
   * @param begin creates the report, given a description of this machine
   * @return the exit code
   */
  <R extends Report> int run(Function<Machine, R> begin, Work<R> work) throws Exception {
    PrintWriter err = spec.commandLine().getErr();
    RunDirectory directory = RunDirectory.below(parent, err);
    ProgressBar progress = new ProgressBar(err, ProgressBar.onTerminal());
    AtomicReference<R> begun = new AtomicReference<>();
    return directory.run(
        () -> {
          R report = begin.apply(Machine.look(directory.directory()));
          begun.set(report);
          work.run(directory, report, progress);
          publish(report);
          return report.isComplete() ? 0 : 1;
        },
        () -> {
          progress.clear();
          if (begun.get() != null) {
            begun.get().markIncomplete("interrupted");
            publish(begun.get());
          }
        });
  }

  private void publish(Report report) {
    report.print(spec.commandLine().getOut());
    if (jsonFile != null) {
      try {
        report.writeJson(jsonFile);
      } catch (IOException e) {
        throw new UncheckedIOException("the results can't be written", e);
      }
    }
  }

  /** Rejects the command line with this message unless the condition holds. */
  void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
