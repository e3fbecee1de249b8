package synod.cli.console;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import synod.cli.io.Failures;
import synod.cli.io.ProgramName;
import synod.cli.io.Streams;
import synod.cli.io.Table;
import synod.cli.io.UsageErrors;
import synod.cli.io.UsageException;
import synod.cli.io.WordWrap;
import synod.cli.remote.ClusterAccess;

/** Runs one line of console input, which is either typed or read from a pipe. */
final class LineRunner {
  static final String HELP = "help";
  private static final String HISTORY = "history";
  private static final String CLEAR = "clear";
  private static final List<String> LEAVE = List.of("exit", "quit");

  private final Map<String, Supplier<CommandLine>> commands;
  private final Streams streams;
  private final Consumer<String> complain;
  private final Supplier<List<String>> history;
  private final Runnable clearScreen;
  private final IHelpSectionRenderer commandList;
  private boolean hasExited;

  /**
   * @param complain receives error messages of one or more lines, without a trailing line break
   * @param history supplies the previously entered lines
   * @param commandList renders the list of commands for {@code help}
   */
  LineRunner(
      ClusterAccess access,
      Streams streams,
      Consumer<String> complain,
      Supplier<List<String>> history,
      Runnable clearScreen,
      IHelpSectionRenderer commandList) {
    this.commands = StoreCommands.forConsole(access, streams);
    this.streams = streams;
    this.complain = complain;
    this.history = history;
    this.clearScreen = clearScreen;
    this.commandList = commandList;
  }

  /** Returns the factories of the commands that use the cluster, by command name. */
  Map<String, Supplier<CommandLine>> commands() {
    return commands;
  }

  /** Returns the names of all commands, including those that only the console has. */
  List<String> names() {
    List<String> names = new ArrayList<>(commands.keySet());
    names.addAll(List.of(HELP, HISTORY, CLEAR));
    names.addAll(LEAVE);
    return names;
  }

  /** Whether the last line was a command to exit. */
  boolean hasExited() {
    return hasExited;
  }

  /** Splits a line into words. Reports a malformed line, and returns empty for it. */
  Optional<Statement> split(String line) {
    try {
      return Optional.of(Words.of(line));
    } catch (UsageException e) {
      complain.accept(UsageErrors.withHelp("synod", "not run: " + e.getMessage(), HELP));
      return Optional.empty();
    }
  }

  /**
   * Runs a command.
   *
   * @return the command's exit code
   */
  int run(Statement statement) {
    List<String> words = statement.words();
    if (words.isEmpty()) {
      return ExitCode.OK;
    }
    String name = StoreCommands.normalized(words).get(0);
    List<String> arguments = words.subList(1, words.size());
    if (LEAVE.contains(name)) {
      hasExited = true;
      return ExitCode.OK;
    }
    if (name.equals(HELP)) {
      return help(StoreCommands.normalized(arguments));
    }
    if (name.equals(HISTORY)) {
      history.get().forEach(streams::line);
      return ExitCode.OK;
    }
    if (name.equals(CLEAR)) {
      clearScreen.run();
      return ExitCode.OK;
    }
    if (!commands.containsKey(name)) {
      return noSuch(name);
    }
    CommandLine command = commands.get(name).get();
    return execute(command, statement.arguments(command));
  }

  /**
   * Returns whether the input after a line must not run, and reports that.
   *
   * @param exitCode the line's result
   */
  boolean stopsAfter(String line, int exitCode) {
    boolean stops = exitCode == ExitCode.USAGE && Words.leavesQuoteOpen(line);
    if (stops) {
      complain.accept("synod: no further line is run, because it may lie within the open quote");
    }
    return stops;
  }

  private int execute(CommandLine command, List<String> arguments) {
    StringWriter errors =
        new StringWriter() {
          /** Shows each message at once, because a command may report progress and then wait. */
          @Override
          public void flush() {
            if (!getBuffer().isEmpty()) {
              complain.accept(toString().stripTrailing());
              getBuffer().setLength(0);
            }
          }
        };
    int exitCode =
        command
            .setErr(ProgramName.CURRENT.adapting(new PrintWriter(errors)))
            .setExpandAtFiles(false)
            .setParameterExceptionHandler(LineRunner::explain)
            .setExecutionExceptionHandler(new Failures())
            .execute(arguments.toArray(String[]::new));
    errors.flush();
    return exitCode;
  }

  private static int explain(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    String fault = UsageErrors.describe(wrong);
    command.getErr().println(UsageErrors.withHelp(name, fault, HELP + " " + name));
    return ExitCode.USAGE;
  }

  private int noSuch(String name) {
    String meant =
        name.matches("[^,;]+[,;].*")
            ? ". For a file of keys and values, use import"
            : UsageErrors.suggestion(name, names());
    complain.accept(UsageErrors.withHelp("synod", "there is no command " + name + meant, HELP));
    return ExitCode.USAGE;
  }

  private int help(List<String> path) {
    if (path.isEmpty()) {
      streams.line(overview());
      return ExitCode.OK;
    }
    Supplier<CommandLine> first = commands.get(path.get(0));
    CommandLine command = first == null ? null : first.get();
    for (int i = 1; i < path.size() && command != null; i++) {
      command = command.getSubcommands().get(path.get(i));
    }
    if (command == null) {
      return noSuch(String.join(" ", path));
    }
    streams.line(
        WordWrap.fit(ProgramName.CURRENT.adapt(command.getUsageMessage().stripTrailing())));
    return ExitCode.OK;
  }

  private String overview() {
    CommandLine all = new CommandLine(CommandSpec.create()).setUsageHelpWidth(WordWrap.helpWidth());
    commands.values().forEach(command -> all.addSubcommand(command.get()));
    List<List<String>> lines = new ArrayList<>();

    lines.add(List.of(HISTORY, "Show the history of typed lines."));
    lines.add(List.of(CLEAR, "Clear the screen."));
    lines.add(List.of(HELP, "Show this list, or the options of a command."));
    lines.add(List.of(String.join(", ", LEAVE), "Exit the console (or press Ctrl-D)."));
    return "%s%nUse the console:%n%s%n%s"
        .formatted(
            commandList.render(all.getHelp()).stripLeading(),
            Table.render(lines).indent(2),
            WordWrap.fit(Words.RULES, WordWrap.helpWidth()));
  }
}
