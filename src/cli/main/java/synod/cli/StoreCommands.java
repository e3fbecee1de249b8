package synod.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine;
import synod.cli.admin.BackupCommand;
import synod.cli.admin.ChaosCommand;
import synod.cli.admin.CompactCommand;
import synod.cli.admin.ExportCommand;
import synod.cli.admin.ImportCommand;
import synod.cli.admin.ImportEtcdCommand;
import synod.cli.admin.LogLevelCommand;
import synod.cli.admin.MemberCommand;
import synod.cli.admin.MoveLeaderCommand;
import synod.cli.admin.SessionsCommand;
import synod.cli.admin.StatusCommand;
import synod.cli.io.Streams;
import synod.cli.kv.CasCommand;
import synod.cli.kv.DeleteCommand;
import synod.cli.kv.ElectCommand;
import synod.cli.kv.GetCommand;
import synod.cli.kv.LeaseCommand;
import synod.cli.kv.ListCommand;
import synod.cli.kv.LockCommand;
import synod.cli.kv.PutCommand;
import synod.cli.kv.TxnCommand;
import synod.cli.kv.WatchCommand;
import synod.cli.remote.ClusterAccess;
import synod.cli.remote.HttpAccess;
import synod.cli.remote.StoreCommand;

/** Registers the commands that use a running cluster. */
public final class StoreCommands {
  private static final List<BiFunction<ClusterAccess, Streams, StoreCommand>> COMMANDS =
      List.of(
          PutCommand::new,
          GetCommand::new,
          DeleteCommand::new,
          ListCommand::new,
          CasCommand::new,
          TxnCommand::new,
          LockCommand::new,
          ElectCommand::new,
          WatchCommand::new,
          CompactCommand::new,
          SessionsCommand::new,
          LogLevelCommand::new,
          MoveLeaderCommand::new,
          BackupCommand::new,
          ExportCommand::new,
          ImportCommand::new,
          ImportEtcdCommand::new,
          StatusCommand::new);

  private static final List<BiFunction<ClusterAccess, Streams, StoreCommand>> CHAOS =
      List.of(
          ChaosCommand.On::new,
          ChaosCommand.Off::new,
          ChaosCommand.Status::new,
          ChaosCommand.Kill::new);

  private static final List<BiFunction<ClusterAccess, Streams, StoreCommand>> LEASE =
      List.of(
          LeaseCommand.Grant::new,
          LeaseCommand.Listing::new,
          LeaseCommand.Show::new,
          LeaseCommand.Renew::new,
          LeaseCommand.Revoke::new);

  private static final List<BiFunction<ClusterAccess, Streams, StoreCommand>> MEMBER =
      List.of(
          MemberCommand.ListMembers::new,
          MemberCommand.Add::new,
          MemberCommand.Promote::new,
          MemberCommand.Replace::new,
          MemberCommand.Remove::new,
          MemberCommand.Update::new);

  private StoreCommands() {}

  /**
   * Adds the commands to the top-level command line, each with the options that select the nodes.
   *
   * @param wanted selects commands by class
   */
  public static void addOneShot(CommandLine parent, Streams streams, Predicate<Class<?>> wanted) {
    for (BiFunction<ClusterAccess, Streams, StoreCommand> command : COMMANDS) {
      HttpAccess access = new HttpAccess();
      StoreCommand made = command.apply(access, streams);
      if (wanted.test(made.getClass())) {
        parent.addSubcommand(oneShot(made, access));
      }
    }
    addOneShot(parent, new LeaseCommand(), LEASE, streams, wanted);
    addOneShot(parent, new ChaosCommand(), CHAOS, streams, wanted);
    addOneShot(parent, new MemberCommand(), MEMBER, streams, wanted);
  }

  private static void addOneShot(
      CommandLine parent,
      Runnable group,
      List<BiFunction<ClusterAccess, Streams, StoreCommand>> commands,
      Streams streams,
      Predicate<Class<?>> wanted) {
    if (wanted.test(group.getClass())) {
      CommandLine line = new CommandLine(group);
      for (BiFunction<ClusterAccess, Streams, StoreCommand> command : commands) {
        HttpAccess access = new HttpAccess();
        line.addSubcommand(oneShot(command.apply(access, streams), access));
      }
      parent.addSubcommand(line);
    }
  }

  private static CommandLine oneShot(StoreCommand command, HttpAccess access) {
    return new CommandLine(command).addMixin("nodes", access);
  }

  /**
   * Returns the commands for the console, which share its connection to the nodes.
   *
   * @return factories by command name; every use needs a new instance
   */
  static Map<String, Supplier<CommandLine>> forConsole(ClusterAccess access, Streams streams) {
    List<Supplier<CommandLine>> all = new ArrayList<>();
    COMMANDS.forEach(command -> all.add(() -> new CommandLine(command.apply(access, streams))));
    all.add(
        () -> {
          CommandLine lease = new CommandLine(new LeaseCommand());
          LEASE.forEach(command -> lease.addSubcommand(command.apply(access, streams)));
          return lease;
        });
    all.add(
        () -> {
          CommandLine chaos = new CommandLine(new ChaosCommand());
          CHAOS.forEach(command -> chaos.addSubcommand(command.apply(access, streams)));
          return chaos;
        });
    all.add(
        () -> {
          CommandLine member = new CommandLine(new MemberCommand());
          MEMBER.forEach(command -> member.addSubcommand(command.apply(access, streams)));
          return member;
        });
    all.add(() -> new CommandLine(new ChaosCommand.Kill(access, streams)));
    Map<String, Supplier<CommandLine>> byName = new LinkedHashMap<>();
    for (Supplier<CommandLine> command : all) {
      byName.put(command.get().getCommandName(), command);
    }
    return byName;
  }
}
