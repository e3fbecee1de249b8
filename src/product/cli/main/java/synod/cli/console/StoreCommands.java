package synod.cli.console;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.UsageMessageSpec;
import synod.cli.admin.BackupCommand;
import synod.cli.admin.BootstrapCommand;
import synod.cli.admin.ChaosCommand;
import synod.cli.admin.FinalizeCommand;
import synod.cli.admin.HealthCommand;
import synod.cli.admin.LogLevelCommand;
import synod.cli.admin.MoveLeaderCommand;
import synod.cli.admin.SessionsCommand;
import synod.cli.admin.StatusCommand;
import synod.cli.admin.UsageCommand;
import synod.cli.io.FileArgument;
import synod.cli.io.Streams;
import synod.cli.kv.CasCommand;
import synod.cli.kv.DeleteCommand;
import synod.cli.kv.GetCommand;
import synod.cli.kv.ListCommand;
import synod.cli.kv.PutCommand;
import synod.cli.kv.WatchCommand;
import synod.cli.member.MemberCommand;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.StoreCommand;
import synod.cli.transfer.ExportCommand;
import synod.cli.transfer.ImportCommand;

/**
 * Registers the commands that use a running cluster.
 *
 * <p>A command such as {@code delete} must work both in a shell and in the console, with the same
 * options and errors. To add a command:
 *
 * <ol>
 *   <li>Extend {@code StoreCommand}, or {@code WriteCommand} if the command changes a key. Print
 *       through {@code streams()} and support {@code --json}. {@code DeleteCommand} is an example.
 *       Read an HTTP answer into the server's record with {@code HttpAnswer.expect}, and print its
 *       {@code json()} for {@code --json}.
 *   <li>Register the class here, which also adds it to the console.
 *   <li>Add a test that extends {@code CommandFixture}.
 *   <li>Regenerate docs/reference/commands.md with {@code scripts/test -Dtest=CommandsDocTest
 *       -Drewrite=true}.
 * </ol>
 *
 * <p>Register commands that do not contact a cluster in {@code Main}. The demo, the sandbox and the
 * benchmarks implement {@code AddedCommand} instead.
 */
public final class StoreCommands {
  /** The command classes. Each is either a {@link StoreCommand} or a group of such commands. */
  private static final List<Class<?>> COMMANDS =
      List.of(
          PutCommand.class,
          GetCommand.class,
          DeleteCommand.class,
          ListCommand.class,
          CasCommand.class,
          WatchCommand.class,
          ImportCommand.class,
          ExportCommand.class,
          SessionsCommand.class,
          LogLevelCommand.class,
          MoveLeaderCommand.class,
          BootstrapCommand.class,
          FinalizeCommand.class,
          BackupCommand.class,
          HealthCommand.class,
          StatusCommand.class,
          UsageCommand.class,
          ChaosCommand.class,
          MemberCommand.class);

  private StoreCommands() {}

  /**
   * Adds the commands to the top-level command line, each with the options that select the nodes.
   *
   * @param wanted selects commands by class
   */
  public static void addOneShot(CommandLine parent, Streams streams, Predicate<Class<?>> wanted) {
    for (Class<?> type : COMMANDS.stream().filter(wanted).toList()) {
      CommandLine top = new CommandLine(type);
      for (CommandLine line : leaves(top)) {
        ClusterAccess access = new ClusterAccess();
        line.addMixin(StoreCommand.NODE_OPTIONS, access);
        line.<StoreCommand>getCommand().bind(access, streams);
      }
      parent.addSubcommand(top);
    }
  }

  /**
   * Returns the commands for the console, which share its connection to the nodes.
   *
   * @return factories by command name; every use needs a new instance
   */
  static Map<String, Supplier<CommandLine>> forConsole(ClusterAccess access, Streams streams) {
    List<Class<?>> types = new ArrayList<>(COMMANDS);
    types.add(ChaosCommand.Kill.class);
    Map<String, Supplier<CommandLine>> byName = new LinkedHashMap<>();
    for (Class<?> type : types) {
      byName.put(
          type.getAnnotation(Command.class).name(),
          () -> {
            CommandLine top = new CommandLine(type).setSubcommandsCaseInsensitive(true);
            top.registerConverter(Path.class, new FileArgument());
            for (CommandLine line : leaves(top)) {
              StoreCommand command = line.getCommand();
              command.bind(access, streams);
              line.addMixin("node", command.nodeChoice());
              // Exit codes and the footers, which are about pipes, apply only in a shell.
              line.getHelpSectionMap()
                  .keySet()
                  .removeAll(
                      Set.of(
                          UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING,
                          UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST,
                          UsageMessageSpec.SECTION_KEY_FOOTER));
            }
            return top;
          });
    }
    return byName;
  }

  /** Returns the words of a console line, with the command in lower case and its alias resolved. */
  static List<String> normalized(List<String> words) {
    if (words.isEmpty()) {
      return words;
    }
    List<String> normalized = new ArrayList<>(words);
    String typed = words.get(0).toLowerCase(Locale.ROOT);
    normalized.set(
        0,
        COMMANDS.stream()
            .map(type -> type.getAnnotation(Command.class))
            .filter(command -> List.of(command.aliases()).contains(typed))
            .map(Command::name)
            .findFirst()
            .orElse(typed));
    return normalized;
  }

  /** Returns the subcommands of a command group, or the command itself if it is not a group. */
  private static Collection<CommandLine> leaves(CommandLine top) {
    return top.getSubcommands().isEmpty() ? List.of(top) : top.getSubcommands().values();
  }
}
