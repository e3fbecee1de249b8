package synod.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import synod.benchmarks.cluster.Machine;
import synod.benchmarks.cluster.RunDirectory;
import synod.benchmarks.report.MeasurementReport;
import synod.cli.io.CommandFailedException;
import synod.platform.text.Durations;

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
      "0:everything possible on this machine was measured",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
abstract class BenchmarkCommand<R extends MeasurementReport> implements Callable<Integer> {

  @Option(
      names = "--json",
      order = 1,
      paramLabel = "FILE",
      description = "Also write the results to this JSON file.")
  private Path jsonFile;

  @Option(
      names = "--dir",
      order = 2,
      paramLabel = "DIR",
      description =
          "Parent directory of the servers' data during the run: choose a directory on the disk to be measured (default: the system's temporary directory).")
  private Path parent;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of each cluster (${DEFAULT-VALUE}).")
  private int nodes;

  final R report;

  /** Set before {@link #play} is called. */
  RunDirectory directory;

  private final Map<String, String> defaults;
  private CommandSpec spec;

  /**
   * @param defaults this command's default values of shared options, by the options' names
   */
  BenchmarkCommand(R report, Map<String, String> defaults) {
    this.report = report;
    this.defaults = defaults;
  }

  @Spec
  void setSpec(CommandSpec command) {
    spec = command;
    spec.defaultValueProvider(argument -> defaults.get(((OptionSpec) argument).longestName()));
  }

  /**
   * Validates the options before anything is started.
   *
   * @throws IllegalArgumentException naming the invalid option
   */
  abstract void check();

  /** Checks that the clusters have at least the given number of nodes. */
  final void checkNodes(int least) {
    Checks.inRange("--nodes", nodes(), least, Checks.NODES_MAX);
  }

  final int nodes() {
    return nodes;
  }

  /** Prints a line about the progress of the run. */
  final void say(String line) {
    spec.commandLine().getErr().println("synod: " + line);
    spec.commandLine().getErr().flush();
  }

  /** Performs the measurements and adds them to the report. */
  abstract void play() throws InterruptedException;

  @Override
  public final Integer call() throws Exception {
    try {
      // Report an unusable output file before a long run rather than after it.
      Checks.require(
          jsonFile == null
              || (!Files.isDirectory(jsonFile)
                  && Files.isDirectory(jsonFile.toAbsolutePath().getParent())),
          "--json: " + jsonFile + " is a directory, or its parent directory doesn't exist");
      check();
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    directory = RunDirectory.below(parent, spec.commandLine().getErr());
    return directory.run(this::measure, this::onInterrupt);
  }

  private int measure() throws InterruptedException {
    report.begin(Machine.examine(directory.directory()), options());
    attempt("", this::play);
    publish();
    return report.isComplete() ? 0 : 1;
  }

  /** A part of a run. */
  interface Part {
    void play() throws InterruptedException;
  }

  /**
   * Runs a part. If it fails, records the reason after the prefix, so that the run can continue.
   */
  final void attempt(String prefix, Part part) throws InterruptedException {
    try {
      part.play();
    } catch (CommandFailedException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      report.markIncomplete(prefix + e.getMessage());
    }
  }

  /** Returns the options that have a value, in the syntax of the command line. */
  private Map<String, String> options() {
    Map<String, String> options = new LinkedHashMap<>();
    for (OptionSpec option : spec.options()) {
      Object value = option.getValue();

      if (value != null && !text(value).isEmpty() && !value.equals(false) && !option.inherited()) {
        options.put(option.longestName(), text(value));
      }
    }
    return options;
  }

  private static String text(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(BenchmarkCommand::text).collect(Collectors.joining(","));
    }
    return value instanceof Duration duration ? Durations.text(duration) : value.toString();
  }

  private void onInterrupt() {
    report.markIncomplete("interrupted");
    publish();
  }

  private void publish() {
    report.print(spec.commandLine().getOut());
    if (jsonFile != null) {
      try {
        report.writeJson(jsonFile);
      } catch (IOException e) {
        throw new UncheckedIOException("the results cannot be written", e);
      }
    }
  }
}
