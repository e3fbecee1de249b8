package synod.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Moves options that precede a command to their place after it, so that {@code synod --http ADDRESS
 * member list} is parsed as {@code synod member list --http ADDRESS}. The word {@code help} counts
 * as the option {@code --help}.
 */
final class LeadingOptions implements IParameterPreprocessor {
  @Override
  @SuppressWarnings("JdkObsolete") // picocli passes the arguments as a Stack.
  public boolean preprocess(
      Stack<String> stack, CommandSpec root, ArgSpec argument, Map<String, Object> info) {
    List<String> ordered = new ArrayList<>();
    List<String> moved = new ArrayList<>();
    CommandSpec command = root;
    boolean wantsHelp = false;
    while (!stack.isEmpty() && !command.subcommands().isEmpty()) {
      String word = stack.peek();
      if (word.equals("help")) {
        wantsHelp = true;
        stack.pop();
        continue;
      }
      CommandLine next = subcommand(command, word);
      if (next != null) {
        // The launcher script uses the first argument to select JVM flags for nodes and benchmarks.
        if (command.parent() == null && !moved.isEmpty() && !Main.isClient(next)) {
          throw new ParameterException(next, "write " + moved.get(0) + " after " + word);
        }
        stack.pop();
        ordered.add(next.getCommandName());
        command = next.getCommandSpec();
        continue;
      }
      String name = word.split("=", 2)[0];
      OptionSpec option = optionsNamed(name, command).findFirst().orElse(null);
      if (option == null) {
        break;
      }
      List<String> target = command.optionsMap().containsKey(name) ? ordered : moved;
      target.add(stack.pop());
      if (name.equals(word) && option.arity().min() > 0 && !stack.isEmpty()) {
        target.add(stack.pop());
      }
    }
    // An error about a missing or misspelled command is more useful than "unknown option".
    if (command.subcommands().isEmpty()) {
      ordered.addAll(moved);
    }
    if (wantsHelp
        && !stack.contains("--help")
        && (stack.isEmpty() || command.subcommands().isEmpty())) {
      ordered.add("--help");
    }
    for (int i = ordered.size() - 1; i >= 0; i--) {
      stack.push(ordered.get(i));
    }
    return false;
  }

  /**
   * A client's commands may have any case, as in the console. The launcher must recognize the other
   * commands.
   */
  private static @Nullable CommandLine subcommand(CommandSpec parent, String word) {
    CommandLine anyCase = parent.subcommands().get(word.toLowerCase(Locale.ROOT));
    return anyCase != null && Main.isClient(anyCase) ? anyCase : parent.subcommands().get(word);
  }

  /** Returns the options with the given name, searching the command and all of its subcommands. */
  private static Stream<OptionSpec> optionsNamed(String name, CommandSpec command) {
    return Stream.concat(
        Stream.ofNullable(command.optionsMap().get(name)),
        command.subcommands().values().stream()
            .flatMap(each -> optionsNamed(name, each.getCommandSpec())));
  }
}
