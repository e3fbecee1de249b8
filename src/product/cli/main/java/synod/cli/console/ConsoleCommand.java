package synod.cli.console;

import static java.util.Objects.requireNonNull;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.admin.status.HealthJson;
import synod.cli.io.CommandFailedException;
import synod.cli.io.ErrorText;
import synod.cli.io.ExitCodes;
import synod.cli.io.ProgramName;
import synod.cli.io.Streams;
import synod.cli.io.UsageException;
import synod.cli.io.WordWrap;
import synod.cli.remote.ClusterAccess;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.config.ClientSettings.Failover;
import synod.client.exception.RefusedException;
import synod.platform.concurrent.Causes;

/** {@code console}: reads and runs commands from a terminal, a file or a pipe. */
@Command(
    name = "console",
    sortOptions = false,
    description = {
      "Run commands interactively until Ctrl-D. Type help to list the commands. Tab completes commands and keys. Command names are not case-sensitive.",
      "In a file or in piped input, each line is a command, and consecutive puts may be batched into one revision.",
      Words.RULES
    },
    exitCodeListHeading = ExitCodes.HEADING,
    exitCodeList = {
      "0:done; from a file or a pipe: every command succeeded",
      "2:wrong usage",
      "other:from a file or a pipe: the exit code of the first command that failed"
    })
public final class ConsoleCommand implements Callable<Integer> {
  private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(3);

  @Spec private CommandSpec spec;

  @Mixin private ClusterAccess access;

  @Option(
      names = "--history",
      paramLabel = "FILE",
      description = "File for the command history (~/.synod_history).")
  private Path history =
      Path.of(
          System.getenv().getOrDefault("HOME", System.getProperty("user.home")), ".synod_history");

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  @SuppressWarnings("UnusedVariable") // This field is read by picocli.
  private boolean help;

  @Option(
      names = "--echo",
      description =
          "Show each line of a file or of piped input before its answer, with the time and the replica that answered. Do not batch puts.")
  private boolean echo;

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "Run the commands in this file, instead of reading standard input.")
  private @Nullable Path file;

  private final Streams streams;
  private final IHelpSectionRenderer commandList;

  public ConsoleCommand(Streams streams, IHelpSectionRenderer commandList) {
    this.streams = streams;
    this.commandList = commandList;
  }

  @Override
  public Integer call() {
    try {
      if (file != null) {
        try (InputStream commands = open(file)) {
          return runLines(commands);
        }
      }
      return streams.isForPerson() ? runInteractive() : runLines(requireNonNull(streams.in()));
    } catch (UsageException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    } catch (RefusedException e) {
      throw new CommandFailedException(Causes.message(e), e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      access.close();
    }
  }

  /** Unlike {@code Files.newInputStream}, this refuses a directory, and works with a named pipe. */
  private static InputStream open(Path file) {
    try {
      return new FileInputStream(file.toFile());
    } catch (FileNotFoundException e) {
      throw new UsageException("cannot read " + e.getMessage());
    }
  }

  private int runInteractive() throws IOException {
    // Disable the grapheme cluster probe, which would consume input that the user has already typed
    // or pasted.
    TerminalBuilder builder = TerminalBuilder.builder().name("synod").graphemeCluster(false);
    try (Terminal terminal = builder.dumb(true).build()) {
      Console console = new Console(terminal, System.getenv("NO_COLOR") == null, history);
      connect(console::notice);
      console.streams().line(WordWrap.fit(clusterState()));
      console
          .streams()
          .line(
              WordWrap.fit(
                  "Try \"put greeting hello\" and \"get greeting\". Type help for more, or exit."));
      return console.run(access, commandList);
    }
  }

  private String clusterState() {
    try {
      return access
          .nodes()
          .sendAny("GET", "/v1/health", GREETING_TIMEOUT)
          .expect(HealthJson.class)
          .summary();
    } catch (RefusedException e) {
      return ProgramName.CURRENT.adapt(
          ErrorText.of("The cluster's state is unknown", access.explain(e)));
    }
  }

  /** Runs the commands line by line, and continues after a failure. */
  private int runLines(InputStream commands) throws IOException {
    EchoOutput transcript = new EchoOutput(streams.out());
    if (echo) {
      access.onAnswer(transcript::answeredBy);
    }
    // A transcript has its errors beside their commands, even in a file.
    PrintWriter err =
        echo
            ? new PrintWriter(transcript, false, StandardCharsets.UTF_8)
            : spec.commandLine().getErr();
    Consumer<String> complain =
        line -> {
          err.println(line);
          err.flush();
        };
    Streams printed = new Streams(null, echo ? transcript : streams.out(), Streams.Format.LINES);
    connect(notice -> complain.accept("synod: " + notice));
    return new Script(access, printed, complain, echo ? transcript : null, commandList)
        .run(new InputLines(new InputStreamReader(commands, StandardCharsets.UTF_8)));
  }

  /**
   * Starts the client actor that the commands share.
   *
   * @param notices called from another thread when the client fails over to another node
   */
  private void connect(Consumer<String> notices) {
    // Log in now, so that a wrong password is reported before the first command.
    access.nodes();
    ClientSettings settings =
        access.settings().failoverListener(to -> notices.accept(text(to))).build();
    access.use(InternalClient.create(new ActorWorker(settings)));
  }

  private static String text(Failover failover) {
    return "failed over from %s to %s: %s"
        .formatted(failover.from(), failover.to(), failover.reason());
  }
}
