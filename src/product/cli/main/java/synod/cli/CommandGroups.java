package synod.cli;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Help;
import synod.cli.admin.ChaosCommand;
import synod.cli.console.ConsoleCommand;
import synod.cli.io.AddedCommand;
import synod.cli.kv.GetCommand;
import synod.cli.node.NodeCommand;
import synod.cli.transfer.ImportCommand;

/** Groups the top-level commands by audience. Every command belongs to exactly one group. */
public final class CommandGroups {
  /** The groups, in the order in which they are listed. */
  public enum Group {
    DATA("Read and write data"),
    RUN("Run nodes"),
    OPERATE("Operate a cluster"),
    LEARN("Learn and test"),
    SHELL("Set up your shell");

    private final String title;

    Group(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }
  }

  private CommandGroups() {}

  /** Returns the visible subcommands by group and name. */
  public static Map<Group, Map<String, Help>> of(Help root) {
    Map<Group, Map<String, Help>> groups = new EnumMap<>(Group.class);
    root.subcommands()
        .forEach(
            (name, help) ->
                groups
                    .computeIfAbsent(
                        groupOf(help.commandSpec().userObject()), group -> new LinkedHashMap<>())
                    .put(name, help));
    return groups;
  }

  /** Renders the list of commands for {@code --help}. */
  static String render(Help root) {
    int names = root.subcommands().keySet().stream().mapToInt(String::length).max().orElse(0) + 4;
    int width = root.commandSpec().usageMessage().width();
    StringBuilder text = new StringBuilder();
    of(root)
        .forEach(
            (group, commands) -> {
              Help.TextTable table =
                  Help.TextTable.forColumns(
                      root.colorScheme(),
                      new Help.Column(names, 2, Help.Column.Overflow.SPAN),
                      new Help.Column(width - names, 0, Help.Column.Overflow.WRAP));
              table.indentWrappedLines = 0;
              commands.forEach((name, help) -> table.addRowValues(name, firstSentence(help)));
              text.append(root.createHeading("%n" + group.title() + ":%n")).append(table);
            });
    return text.toString();
  }

  private static String firstSentence(Help command) {
    return command.commandSpec().usageMessage().description()[0].split("(?<=\\.) ", 2)[0];
  }

  private static Group groupOf(Object command) {
    if (command instanceof AddedCommand
        || command instanceof ChaosCommand
        || command instanceof ChaosCommand.Kill) {
      return Group.LEARN;
    } else if (command instanceof CompletionCommand) {
      return Group.SHELL;
    } else if (command instanceof ConsoleCommand
        || isInPackageOf(GetCommand.class, command)
        || isInPackageOf(ImportCommand.class, command)) {
      return Group.DATA;
    } else if (command instanceof ClusterCommand || isInPackageOf(NodeCommand.class, command)) {
      return Group.RUN;
    }
    return Group.OPERATE;
  }

  private static boolean isInPackageOf(Class<?> type, Object command) {
    return command.getClass().getPackageName().equals(type.getPackageName());
  }
}
