package synod.cli.console;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.HttpAddress;
import synod.paxos.Role;

/** Completes commands, their options, keys and the arguments of chaos commands. */
final class ConsoleCompleter implements Completer {
  private static final Set<String> TAKE_KEY =
      Set.of("get", "put", "delete", "cas", "list", "watch", "export", "usage");

  private final List<String> names;
  private final Map<String, Supplier<CommandLine>> commands;
  private final ClusterAccess access;
  private final KeyCompleter keys;

  ConsoleCompleter(LineRunner runner, ClusterAccess access, KeyCompleter keys) {
    this.names = runner.names();
    this.commands = runner.commands();
    this.access = access;
    this.keys = keys;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    List<String> before = StoreCommands.normalized(line.words().subList(0, line.wordIndex()));
    if (line.word().startsWith("-")) {
      options(before).map(Candidate::new).forEach(candidates::add);
    } else if (isKeyNext(before)) {
      candidates.addAll(keys.candidates(line.word().substring(0, line.wordCursor())));
    } else {
      words(before).map(Candidate::new).forEach(candidates::add);
    }
  }

  /** Whether the words are a command that takes a key, and options that take no value. */
  private boolean isKeyNext(List<String> before) {
    if (before.isEmpty() || !TAKE_KEY.contains(before.get(0))) {
      return false;
    }
    CommandSpec command = requireNonNull(commands.get(before.get(0))).get().getCommandSpec();
    return before.stream()
        .skip(1)
        .map(command.optionsMap()::get)
        .allMatch(option -> option != null && option.arity().max() == 0);
  }

  private Stream<String> words(List<String> before) {
    if (before.isEmpty()) {
      return names.stream();
    }
    int position = before.size();
    return switch (before.get(0)) {
      case "member" -> position == 1 ? subcommands("member") : Stream.of();
      case "chaos" -> chaos(before.subList(1, position));
      case "kill" -> kill(before.subList(1, position));
      case "move-leader" -> position == 1 ? nodes() : Stream.of();
      case LineRunner.HELP -> position == 1 ? commands.keySet().stream() : Stream.of();
      default -> Stream.of();
    };
  }

  private Stream<String> chaos(List<String> before) {
    if (before.isEmpty()) {
      return subcommands("chaos");
    }
    List<String> rest = before.subList(1, before.size());
    return switch (before.get(0)) {
      case "on" -> Stream.concat(roles("s"), Stream.of("all", "every", "for"));
      case "kill" -> kill(rest);
      case "restart" -> roleOnNode(rest);
      default -> Stream.of();
    };
  }

  private Stream<String> kill(List<String> before) {
    if (before.isEmpty()) {
      return Stream.concat(roles(""), Stream.of("leader"));
    } else if (before.get(0).equals("leader")) {
      return before.size() == 1 ? Stream.of("for") : Stream.of();
    }
    return before.size() == 3 ? Stream.of("for") : roleOnNode(before);
  }

  private Stream<String> roleOnNode(List<String> before) {
    return switch (before.size()) {
      case 0 -> roles("");
      case 1 -> Stream.of("on");
      case 2 -> nodes();
      default -> Stream.of();
    };
  }

  private Stream<String> subcommands(String group) {
    return requireNonNull(commands.get(group)).get().getSubcommands().keySet().stream();
  }

  private Stream<String> nodes() {
    return access.addresses().stream().map(HttpAddress::name);
  }

  private static Stream<String> roles(String ending) {
    return Stream.of(Role.values()).map(role -> role.label() + ending);
  }

  private Stream<String> options(List<String> before) {
    if (before.isEmpty() || !commands.containsKey(before.get(0))) {
      return Stream.of();
    }
    CommandLine command = commands.get(before.get(0)).get();
    if (before.size() > 1) {
      command = command.getSubcommands().getOrDefault(before.get(1), command);
    }
    return command.getCommandSpec().options().stream().map(OptionSpec::longestName);
  }
}
