package synod.cli.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * One command of the console. It is one line, unless it is a row with a line break in a cell.
 *
 * @param words the command's name and its arguments; none for a comment or an empty line
 * @param quoted the indexes of the words that are never options, because they were in quotes or are
 *     the fields of a request
 */
record Statement(List<String> words, Set<Integer> quoted) {
  static final Statement EMPTY = new Statement(List.of(), Set.of());

  /** A negative number is no option. */
  private static final Pattern OPTION = Pattern.compile("--?[^\\d.]");

  /** Returns a request such as {@code PUT (key, value)}, whose fields are all data. */
  static Statement request(String command, List<String> fields, Statement options) {
    List<String> words = new ArrayList<>(List.of(command));
    words.addAll(fields);
    int first = words.size();
    words.addAll(options.words);
    return new Statement(
        words,
        IntStream.range(1, words.size())
            .filter(at -> at < first || options.quoted.contains(at - first))
            .boxed()
            .collect(Collectors.toSet()));
  }

  /** Returns this statement with the name by which its command is registered. */
  Statement normalized() {
    return new Statement(StoreCommands.normalized(words), quoted);
  }

  /** Whether a word has a dash that no quotes protect. */
  boolean mayBeOption(int index) {
    return words.get(index).startsWith("-") && !quoted.contains(index);
  }

  /**
   * Returns the arguments for picocli, which knows no quotes. If a quoted word begins with a dash,
   * the options come first, and all other words follow a {@code --}.
   */
  List<String> arguments(CommandLine top) {
    if (quoted.stream().noneMatch(at -> words.get(at).startsWith("-"))) {
      return words.subList(1, words.size());
    }
    CommandLine command = top.setAllowOptionsAsOptionParameters(true);
    List<String> options = new ArrayList<>();
    List<String> others = new ArrayList<>(List.of("--"));
    for (int at = 1; at < words.size(); at++) {
      String word = words.get(at);
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand != null) {
        command = subcommand;
        options.add(word);
      } else if (!mayBeOption(at) || !OPTION.matcher(word).lookingAt()) {
        others.add(word);
      } else if (word.equals("--")) {
        others.addAll(words.subList(at + 1, words.size()));
        break;
      } else if (!takesValue(command, word) || at + 1 == words.size()) {
        options.add(word);
      } else if (command.getCommandSpec().optionsMap().containsKey(word)
          || !words.get(at + 1).startsWith("-")) {
        options.addAll(List.of(word, words.get(++at)));
      } else {
        // After an unknown option, picocli would read a separate "-h" as an option.
        options.add(word + "=" + words.get(++at));
      }
    }
    options.addAll(others);
    return options;
  }

  private static boolean takesValue(CommandLine command, String word) {
    OptionSpec option = command.getCommandSpec().optionsMap().get(word);
    return option == null ? !word.contains("=") : option.arity().min() > 0;
  }
}
