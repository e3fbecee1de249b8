package synod.cli.console;

import static java.util.Objects.requireNonNull;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jline.reader.EndOfFileException;
import org.jline.reader.History;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStyle;
import org.jline.utils.InfoCmp.Capability;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IHelpSectionRenderer;
import synod.cli.io.Streams;
import synod.cli.io.WordWrap;
import synod.cli.remote.ClusterAccess;
import synod.storage.file.DurableFiles;

/**
 * The interactive console: line editing, history, completion, and colours if the terminal supports
 * them. Ctrl-C cancels the running command, or clears the line; Ctrl-D exits.
 */
final class Console {
  static final String PROMPT = "synod> ";

  private final Terminal terminal;
  private final boolean coloured;
  private final Path historyFile;
  private volatile @Nullable LineReader reader;

  /** The thread that is running a command; null between commands. */
  private @Nullable Thread running;

  /**
   * @param coloured false to disable colours even if the terminal supports them
   * @param historyFile file that stores the command history between runs
   */
  Console(Terminal terminal, boolean coloured, Path historyFile) {
    this.terminal = terminal;
    this.coloured = coloured && !terminal.getType().startsWith(Terminal.TYPE_DUMB);
    this.historyFile = historyFile;
  }

  /** Returns the input and output streams for the console's commands. */
  Streams streams() {
    return new Streams(null, terminal.output(), Streams.Format.TERMINAL);
  }

  /** Reads and runs commands until the user exits. */
  int run(ClusterAccess access, IHelpSectionRenderer commandList) {
    LineRunner runner =
        new LineRunner(access, streams(), this::complain, this::history, this::clear, commandList);
    LineReader lines =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("synod")
            .parser(new VerbatimParser())
            .completer(
                new ConsoleCompleter(
                    runner, access, new KeyCompleter(access::sharedClient, this::notice)))
            .variable(LineReader.HISTORY_FILE, usableHistoryFile())
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .build();
    reader = lines;
    terminal.handle(Signal.INT, signal -> interrupt());
    String prompt = styled(PROMPT, AttributedStyle.BOLD);
    while (!runner.hasExited()) {
      try {
        runTyped(runner, lines, prompt);
      } catch (UserInterruptException e) {
        continue;
      } catch (EndOfFileException e) {
        break;
      }
    }
    return ExitCode.OK;
  }

  /** Runs the next input, which has several lines if it was pasted. */
  private void runTyped(LineRunner runner, LineReader lines, String prompt) {
    Iterator<String> typed = lines.readLine(prompt).lines().iterator();
    Supplier<Optional<String>> more =
        () -> Optional.of("\n" + (typed.hasNext() ? typed.next() : lines.readLine("> ")));
    while (typed.hasNext() && !runner.hasExited()) {
      String line = RequestRows.whole(typed.next(), more);
      int exitCode =
          runner
              .split(line)
              .map(statement -> interruptibly(() -> runner.run(statement)))
              .orElse(ExitCode.USAGE);
      if (typed.hasNext() && runner.stopsAfter(line, exitCode)) {
        return;
      }
    }
  }

  /** Returns null if the file cannot be saved, which JLine would report with a stack trace. */
  private @Nullable Path usableHistoryFile() {
    Path directory = DurableFiles.parent(historyFile);
    boolean isUsable =
        Files.isDirectory(directory)
            && Files.isWritable(directory)
            && (Files.notExists(historyFile)
                || (Files.isReadable(historyFile)
                    && Files.isWritable(historyFile)
                    && !Files.isDirectory(historyFile)));
    if (!isUsable) {
      notice(
          "the history is not saved, because "
              + historyFile
              + " cannot be written; --history names another file");
    }
    return isUsable ? historyFile : null;
  }

  /** Prints a message above the current line; may be called from any thread at any time. */
  void notice(String text) {
    String shown =
        styled(WordWrap.fit(text), AttributedStyle.DEFAULT.foreground(AttributedStyle.YELLOW));
    LineReader lines = reader;
    if (lines == null) {
      print(shown);
    } else {
      lines.printAbove(shown);
    }
  }

  private void clear() {
    terminal.puts(Capability.clear_screen);
    terminal.flush();
  }

  private void complain(String text) {
    print(styled(WordWrap.fit(text), AttributedStyle.DEFAULT.foreground(AttributedStyle.RED)));
  }

  private void print(String text) {
    PrintWriter writer = terminal.writer();
    writer.println(text);
    writer.flush();
  }

  private String styled(String text, AttributedStyle style) {
    return coloured ? new AttributedString(text, style).toAnsi(terminal) : text;
  }

  private List<String> history() {
    List<String> lines = new ArrayList<>();
    for (History.Entry entry : requireNonNull(reader).getHistory()) {
      lines.add("%4d  %s".formatted(entry.index() + 1, entry.line()));
    }
    return lines;
  }

  private int interruptibly(IntSupplier command) {
    synchronized (this) {
      running = Thread.currentThread();
    }
    try {
      return command.getAsInt();
    } finally {
      synchronized (this) {
        running = null;
        // Clear the interrupt, so that a late Ctrl-C does not cancel the next command.
        Thread.interrupted();
      }
    }
  }

  private synchronized void interrupt() {
    if (running != null) {
      // The terminal echoes ^C without starting a new line.
      print("");
      running.interrupt();
    }
  }

  /** Finds the word to complete. The candidates are already quoted as {@link Words} needs it. */
  private static final class VerbatimParser extends DefaultParser {
    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
      ParsedLine parsed = super.parse(line, cursor, context);
      int length = parsed.word().length();
      return new ArgumentList(
          line,
          parsed.words(),
          parsed.wordIndex(),
          parsed.wordCursor(),
          cursor,
          null,
          parsed.wordCursor(),
          length) {
        @Override
        public CharSequence escape(CharSequence candidate, boolean complete) {
          return candidate;
        }
      };
    }

    @Override
    public boolean isQuoteChar(CharSequence buffer, int position) {
      return false;
    }

    @Override
    public boolean isEscapeChar(char c) {
      return false;
    }
  }
}
