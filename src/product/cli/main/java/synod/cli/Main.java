package synod.cli;

import java.io.File;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import synod.cli.console.ConsoleCommand;
import synod.cli.console.StoreCommands;
import synod.cli.io.AddedCommand;
import synod.cli.io.Failures;
import synod.cli.io.FileArgument;
import synod.cli.io.ProgramName;
import synod.cli.io.StandardOutput;
import synod.cli.io.Streams;
import synod.cli.io.UsageErrors;
import synod.cli.io.Version;
import synod.cli.io.WordWrap;
import synod.cli.local.NodeLauncher;
import synod.cli.local.OwnNodes;
import synod.cli.logback.Logging;
import synod.cli.node.CheckPutCommand;
import synod.cli.node.CheckReadyCommand;
import synod.cli.node.ConfigCommand;
import synod.cli.node.EtcdCommand;
import synod.cli.node.NodeCommand;
import synod.cli.node.RestoreCommand;
import synod.cli.node.StopSignals;
import synod.cli.node.TrustCopyCommand;
import synod.cli.node.UnfenceCommand;
import synod.cli.node.VerifyCommand;
import synod.cli.remote.StoreCommand;
import synod.node.Endpoint;

/**
 * The entry point and root command of Synod's command line. Exit codes follow picocli: 0 for
 * success, 1 if the command failed, 2 for wrong usage. Each subcommand lists its additional codes.
 */
@Command(
    name = "synod",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description = "A Paxos key-value store that speaks etcd's API.",
    commandListHeading = "",
    footer = {
      "%nRun \"synod help COMMAND\" for a command's options.",
      "A command exits with 74 if its output is lost, and with 141 if its reader has gone."
    },
    preprocessor = LeadingOptions.class,
    synopsisSubcommandLabel = "COMMAND")
public final class Main {
  private static final Pattern ADDRESS = Pattern.compile("([\\w.-]+)[ :](\\d{4,5})(?: .*)?");

  private Main() {}

  /** Returns a new command line with all commands, which use the standard streams. */
  public static CommandLine commandLine() {
    return commandLine(Streams.standard());
  }

  /**
   * Returns a new command line with all commands.
   *
   * @param streams input and output of the commands that use a running cluster
   */
  public static CommandLine commandLine(Streams streams) {
    CommandLine synod = own(streams, command -> true);
    ServiceLoader.load(AddedCommand.class).forEach(synod::addSubcommand);
    synod.addSubcommand(new CompletionCommand());
    synod.getCommandSpec().usageMessage().width(WordWrap.helpWidth());
    synod.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroups::render);
    return withHandlers(synod);
  }

  /**
   * Returns a command line for the given arguments. If the first argument is a built-in command,
   * only that command is registered, because registering all commands takes longer than running a
   * typical command.
   *
   * @param streams input and output of the commands that use a running cluster
   */
  public static CommandLine commandLineFor(Streams streams, String... arguments) {
    CommandLine one =
        own(
            streams,
            command ->
                arguments.length > 0
                    && command.getAnnotation(Command.class).name().equals(arguments[0]));
    return one.getSubcommands().isEmpty() ? commandLine(streams) : withHandlers(one);
  }

  /**
   * Builds the command line from the built-in commands only.
   *
   * @param wanted selects commands by class
   */
  private static CommandLine own(Streams streams, Predicate<Class<?>> wanted) {
    CommandLine synod = new CommandLine(new Main());
    Stream.of(
            new NodeCommand(Logging::addFile),
            new EtcdCommand(),
            new CdsTrainingCommand(),
            new CheckPutCommand(),
            new CheckReadyCommand(),
            new ClusterCommand(NodeLauncher.BESIDE_OTHERS, OwnNodes::startedByHand),
            new RestoreCommand(),
            new VerifyCommand(),
            new UnfenceCommand(),
            new TrustCopyCommand(),
            new ConfigCommand())
        .filter(command -> wanted.test(command.getClass()))
        .forEach(synod::addSubcommand);
    StoreCommands.addOneShot(synod, streams, wanted);
    if (wanted.test(ConsoleCommand.class)) {
      synod.addSubcommand(new ConsoleCommand(streams, CommandGroups::render));
    }
    return synod;
  }

  /**
   * Applies the settings common to all commands. Must be called after the commands have been added.
   */
  private static CommandLine withHandlers(CommandLine synod) {
    return synod
        .setCommandName(ProgramName.CURRENT.name())
        .setOut(ProgramName.CURRENT.adapting(synod.getOut()))
        .setErr(ProgramName.CURRENT.adapting(WordWrap.fittingErrors(synod.getErr())))
        .setExpandAtFiles(false)
        .registerConverter(Path.class, new FileArgument())
        .setExecutionExceptionHandler(new Failures())
        .setParameterExceptionHandler(Main::explain);
  }

  /**
   * Prints a usage error with a spelling suggestion. For a command group without a subcommand, it
   * also lists the group's commands.
   */
  private static int explain(ParameterException wrong, String[] arguments) {
    CommandLine command = wrong.getCommandLine();
    String name = command.getCommandSpec().qualifiedName();
    PrintWriter err = command.getErr();
    boolean group = !command.getSubcommands().isEmpty();
    if (wrong instanceof UnmatchedArgumentException
        || !group
        || command.getCommand() instanceof Callable) {
      err.println(UsageErrors.withHelp(name, describe(wrong), name + " --help"));
    } else {
      err.println(name + ": " + wrong.getMessage());
      command.usage(err);
    }
    err.flush();
    return ExitCode.USAGE;
  }

  private static String describe(ParameterException wrong) {
    Object command = wrong.getCommandLine().getCommand();
    if (wrong instanceof UnmatchedArgumentException unknown
        && !unknown.getUnmatched().get(0).startsWith("-")
        && (command instanceof Main || command instanceof ConsoleCommand)) {
      return consoleAdvice(unknown.getUnmatched()).orElseGet(() -> UsageErrors.describe(wrong));
    }
    return UsageErrors.describe(wrong);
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
          "there is no command %s. To run the commands in that file, run \"synod console < %s\". To load keys and values from it, run \"synod import %s\""
              .formatted(first, first, first));
    }
    return Optional.empty();
  }

  /**
   * Runs {@code synod node} as this process's only task, and then exits.
   *
   * @param args the command line, which starts with {@code node}
   * @param observer an additional endpoint, which receives all events of the node
   */
  public static void runNode(String[] args, Endpoint observer) {
    StopSignals.exitDuringStart();
    configureProcess();
    CommandLine synod =
        new CommandLine(new Main()).addSubcommand(new NodeCommand(Logging::addFile, observer));
    System.exit(withHandlers(synod).execute(args));
  }

  /** Java would otherwise replace the characters, and write into a directory of another name. */
  private static void requireUsableDirectory() {
    try {
      Path unused = Path.of(System.getProperty("user.dir"));
    } catch (InvalidPathException e) {
      System.err.println(
          "synod: Java cannot read the name of the current directory in this locale; set LC_ALL=C.UTF-8");
      System.exit(ExitCode.USAGE);
    }
  }

  private static void configureProcess() {
    requireUsableDirectory();
    // The other threads of a node whose start has failed would keep the process alive.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (thread, error) -> {
              error.printStackTrace();
              System.exit(ExitCode.SOFTWARE);
            });
    // A node may restart with a new IP address. By default, the JVM would cache the old address for
    // 30 s.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    Logging.enable();
    // Some locales format numbers with non-ASCII digits, which would corrupt addresses and files.
    Locale.setDefault(Locale.ROOT);
  }

  private static boolean runsNode(String[] args) {
    return args.length > 0
        && List.of("node", "etcd", "rehearse").contains(args[0])
        && Stream.of(args).noneMatch(word -> word.matches("--?(help|version)|-[hV]"));
  }

  public static void main(String[] args) {
    StandardOutput output = new StandardOutput();
    // A node's output is its log, without which it keeps serving. Other commands print results.
    if (!runsNode(args)) {
      output.install();
      System.getProperties().putIfAbsent("synod.log.target", "System.err");
      System.getProperties().putIfAbsent("synod.log.level", "WARN");
    } else if (!args[0].equals("rehearse")) {
      StopSignals.exitDuringStart();
    }
    configureProcess();
    if (args.length > 0 && args[0].equals("etcd")) {
      // Bypass picocli, whose classes cannot be stored in the AOT cache. The etcd command
      // parses its own flags.
      System.exit(output.exitCode(EtcdCommand.execute(List.of(args).subList(1, args.length))));
    }
    CommandLine synod = commandLineFor(Streams.standard(), args);
    System.exit(output.exitCode(synod.execute(args)));
  }

  /** Whether a command connects to a running cluster, instead of starting nodes. */
  static boolean isClient(CommandLine command) {
    return command.getCommand() instanceof StoreCommand
        || command.getCommand() instanceof ConsoleCommand
        || command.getSubcommands().values().stream().anyMatch(Main::isClient);
  }
}
