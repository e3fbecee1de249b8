package synod.cli.io;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Describes mistakes in a command's arguments, for both the command line and the console. */
public final class UsageErrors {
  /** The names that redis-cli, etcdctl and shells have for Synod's commands. */
  private static final Map<String, List<String>> OTHER_NAMES =
      Map.ofEntries(
          Map.entry("put", List.of("set", "mset", "setnx")),
          Map.entry("get", List.of("cat", "mget", "exists")),
          Map.entry("delete", List.of("rm", "remove", "unlink")),
          Map.entry("list", List.of("keys", "scan", "dir", "find", "dbsize")),
          Map.entry("watch", List.of("subscribe", "psubscribe", "monitor", "tail")),
          Map.entry("import", List.of("load")),
          Map.entry("export", List.of("dump")),
          Map.entry("status", List.of("info", "ping", "endpoint")),
          Map.entry("backup", List.of("snapshot", "save")),
          Map.entry("help", List.of("?", "man")),
          Map.entry("clear", List.of("cls")),
          Map.entry("exit", List.of("q", "bye", "logout")));

  /** The commands of etcdctl that work with Synod, and that Synod's own client does not have. */
  private static final Set<String> ONLY_IN_ETCDCTL =
      Set.of("txn", "lease", "lock", "elect", "compaction", "alarm", "auth", "user", "role");

  private UsageErrors() {}

  /** Lays out a usage error, and ends it with a line that names the help. */
  public static String withHelp(String command, String fault, String help) {
    return ErrorText.of(command, fault) + System.lineSeparator() + "  See \"" + help + "\".";
  }

  /** Returns what is wrong, with a likely correction if there is one. */
  public static String describe(ParameterException wrong) {
    if (!(wrong instanceof UnmatchedArgumentException unknown)) {
      return String.valueOf(wrong.getMessage());
    }
    CommandSpec command = wrong.getCommandLine().getCommandSpec();
    String typed = unknown.getUnmatched().get(0);
    if (typed.equals("--prefix")
        && Set.of("get", "list", "watch", "export", "usage").contains(command.name())) {
      // This is how etcdctl selects keys.
      String meant = command.name().equals("get") ? "list" : command.name();
      return "unknown option --prefix. \"%s PREFIX\" selects all keys with a prefix"
          .formatted(meant);
    } else if (typed.startsWith("-")) {
      return "unknown option " + typed + suggestion(typed, command.optionsMap().keySet());
    }

    if (!command.subcommands().isEmpty()) {
      return "there is no command " + typed + suggestion(typed, command.subcommands().keySet());
    }
    String hint =
        command.positionalParameters().isEmpty() ? "" : ". Quote an argument that contains spaces";
    return "unexpected argument " + typed + hint;
  }

  /** Returns the end of a message that names the closest known word, or "" if none is close. */
  public static String suggestion(String typed, Collection<String> known) {
    if (ONLY_IN_ETCDCTL.contains(typed) && known.contains("put")) {
      return ". Use etcdctl for that; docs/reference/etcd.md shows how";
    }
    // Another program's name comes first, because "set" is spelled almost like its opposite.
    return known.stream()
        .filter(word -> OTHER_NAMES.getOrDefault(word, List.of()).contains(typed))
        .findFirst()
        .or(() -> Spelling.nearest(typed, known))
        .map(near -> ". Did you mean " + near + "?")
        .orElse("");
  }
}
