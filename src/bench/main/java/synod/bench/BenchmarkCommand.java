package synod.bench;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import synod.bench.load.LostException;
import synod.bench.report.Report;
import synod.bench.scenario.ProgressBar;
import synod.bench.target.Machine;
import synod.bench.target.RunDirectory;
import synod.cli.io.CommandFailedException;

/**
 * Base class of the benchmarks. Validates the options, provides a directory for the servers, and
 * prints the results, even if the run is interrupted.
 *
 * @param <R> the type of the results
 */
@Command(
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all measurements are complete",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
abstract class BenchmarkCommand<R extends Report> implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--json",
      order = 1,
      paramLabel = "FILE",
      converter = Writable.class,
      description =
          "Also write the results to this JSON file; scripts/plot draws the results of bench and bench soak.")
  private Path jsonFile;

  @Option(
      names = "--dir",
      order = 2,
      paramLabel = "DIR",
      description =
          "Parent directory of the servers' data during the run: choose a directory on the disk to be measured (default: the system's temporary directory).")
  private Path parent;

  // These fields are set before play() is called.
  RunDirectory directory;
  ProgressBar progress;
  volatile R report;

  /**
   * Checks that an output file is writable, so that the error is reported before a long run rather
   * than after it.
   */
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

  /**
   * Validates the options before anything is started.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  abstract void check();

  abstract R createReport(Machine machine);

  /** Performs the measurements and adds them to the report. */
  abstract void play() throws LostException, InterruptedException;

  @Override
  public final Integer call() throws Exception {
    try {
      check();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    PrintWriter err = spec.commandLine().getErr();
    directory = RunDirectory.below(parent, err);
    progress = new ProgressBar(err, ProgressBar.onTerminal());
    return directory.run(this::measure, this::onInterrupt);
  }

  private int measure() throws InterruptedException {
    report = createReport(Machine.examine(directory.directory()));
    try {
      play();
    } catch (LostException e) {
      report.markIncomplete(e.getMessage());
    } finally {
      progress.clear();
    }
    publish();
    return report.isComplete() ? 0 : 1;
  }

  private void onInterrupt() {
    progress.clear();
    if (report != null) {
      report.markIncomplete("interrupted");
      publish();
    }
  }

  /**
   * Returns a failure's message for the report. Rethrows the failure if the run was interrupted.
   */
  static String reason(CommandFailedException failure) {
    if (Thread.currentThread().isInterrupted()) {
      throw failure;
    }
    return failure.getMessage();
  }

  private void publish() {
    report.print(spec.commandLine().getOut());
    if (jsonFile != null) {
      try {
        report.writeJson(jsonFile);
      } catch (IOException e) {
        throw new UncheckedIOException("the results can't be written", e);
      }
    }
  }
}
