package synod.cli;

import java.io.File;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import synod.cli.io.ErrorText;
import synod.cli.io.Spelling;

/** Describes mistakes in a command's arguments, for both the command line and the console. */
final class UsageErrors {
  private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+)[ :](\\d{4,5})(?: .*)?");

  private UsageErrors() {}

  /** Lays out a usage error, and ends it with a line that names the help. */
  static String withHelp(String command, String fault, String help) {
    return ErrorText.of(command, fault) + System.lineSeparator() + "  See \"" + help + "\".";
  }

  /** Returns what is wrong, with a likely correction if there is one. */
  static String describe(ParameterException wrong) {
    if (!(wrong instanceof UnmatchedArgumentException unknown)) {
      return String.valueOf(wrong.getMessage());
    }
    CommandSpec command = wrong.getCommandLine().getCommandSpec();
    String typed = unknown.getUnmatched().get(0);
    if (typed.startsWith("-")) {
      return "unknown option " + typed + suggestion(typed, command.optionsMap().keySet());
    }
    if (command.userObject() instanceof Main || command.userObject() instanceof ConsoleCommand) {
      Optional<String> advice = consoleAdvice(unknown.getUnmatched());
      if (advice.isPresent()) {
        return advice.get();
      }
    }
    if (!command.subcommands().isEmpty()) {
      return "there is no command " + typed + suggestion(typed, command.subcommands().keySet());
    }
    String hint =
        command.positionalParameters().isEmpty() ? "" : ". Quote an argument that contains spaces";
    return "unexpected argument " + typed + hint;
  }

  /** Other clients take a file of requests, or a server's host and port, as their arguments. */
  private static Optional<String> consoleAdvice(List<String> arguments) {
    String first = arguments.get(0);
    Matcher address = ADDRESS.matcher(String.join(" ", arguments));
    if (address.matches()) {
      return Optional.of(
          "there is no command %s. To connect to that address, run \"synod console --http %s:%s\""
              .formatted(first, address.group(1), address.group(2)));
    } else if (new File(first).isFile() || first.matches(".+\\.(txt|csv)")) {
      return Optional.of(
          "there is no command %s. To run the commands in that file, run \"synod console < %s\""
              .formatted(first, first));
    }
    return Optional.empty();
  }

  /** Returns the end of a message that names the closest known word, or "" if none is close. */
  static String suggestion(String typed, Collection<String> known) {
    // Other stores call a put "set", which is spelled almost like its opposite.
    String meant = typed.equals("set") && known.contains("put") ? "put" : typed;
    return Spelling.nearest(meant, known).map(near -> ". Did you mean " + near + "?").orElse("");
  }
}
