package synod.cli.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;
import synod.store.log.Descriptions;

/**
 * The options and the work of {@code synod cluster logs}. Only the timestamps decide the order, and
 * the lines of one file keep theirs. One line of each file is in memory at a time.
 */
public final class MergedLogs {
  /** How long a new line waits for earlier lines that other nodes have not written yet. */
  private static final Duration FOLLOW_DELAY = Duration.ofMillis(500);

  @Option(names = "--all", description = "Show every line.")
  private boolean showsAll;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "Show every line that names this key. A line about a slot names its first three writes.")
  private @Nullable String key;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep showing new lines, until Ctrl-C.")
  private boolean follows;

  @Parameters(
      paramLabel = "FILE",
      description = "One log for each node, instead of the logs in --dir.")
  private List<Path> given = List.of();

  private boolean hasSteps;
  private boolean hasShown;
  private boolean hasExplainedSlots;

  /** The highest slot that has been shown as chosen; 0 if there is none. */
  private long lastSlot;

  /**
   * Prints the selected lines. Blocks, and with {@code --follow} ends only when it is cancelled.
   *
   * @param ofCluster supplies the logs if no file is given
   * @param say receives remarks that are not part of the logs
   */
  public void print(Supplier<List<Path>> ofCluster, Consumer<String> out, Consumer<String> say) {
    List<LogFile> files = new ArrayList<>();
    try {
      try {
        for (Path path : given.isEmpty() ? ofCluster.get() : given) {
          files.add(new LogFile(path, follows, say));
        }
        if (given.size() > 1) {
          say.accept(
              "if these logs come from several machines, their order is only as exact as the machines' clocks");
        }
        merge(files, out, say);
      } finally {
        for (LogFile file : files) {
          file.close();
        }
      }
    } catch (IOException e) {
      throw new CommandFailedException("cannot read the log " + Causes.message(e), e);
    }
    if (!hasSteps) {
      say.accept(
          "the logs show writes only if the nodes start with --verbose, or after \"synod log-level synod.verbose debug\"");
    } else if (!hasShown) {
      say.accept("no line matches; --all without --key shows every line");
    }
  }

  private void merge(List<LogFile> files, Consumer<String> out, Consumer<String> say)
      throws IOException {
    Predicate<LogFile.Line> filter = filter();
    while (true) {
      LogFile source = null;
      LogFile.Line first = null;
      for (LogFile file : files) {
        LogFile.Line line = file.peek();
        if (line != null && (first == null || line.time().isBefore(first.time()))) {
          source = file;
          first = line;
        }
      }
      if (source != null && first != null && !mustWait(first)) {
        source.skip();
        hasSteps |= first.level().equals("DEBUG");
        if (filter.test(first)) {
          hasShown = true;
          explainSlots(first, say);
          out.accept(first.text());
        }
      } else if (follows) {
        CancellableWaits.pause(FOLLOW_DELAY.dividedBy(5));
      } else {
        return;
      }
    }
  }

  private void explainSlots(LogFile.Line line, Consumer<String> say) {
    if (key != null || hasExplainedSlots) {
      return;
    }
    long slot = LoggedEvent.of(line.message()).flatMap(LoggedEvent::chosenSlot).orElse(0L);
    if (lastSlot > 0 && slot > lastSlot + 1) {
      hasExplainedSlots = true;
      say.accept(
          "the slot numbers have gaps, because the slots in between hold internal commands, such as those that open a client's session");
    }
    lastSlot = Math.max(lastSlot, slot);
  }

  /** A line from a clock that is far ahead does not wait. */
  private boolean mustWait(LogFile.Line line) {
    return follows
        && Duration.between(line.time(), Instant.now()).abs().compareTo(FOLLOW_DELAY) < 0;
  }

  private Predicate<LogFile.Line> filter() {
    if (key == null) {
      return showsAll ? line -> true : new StoryFilter();
    }
    // A key always follows the name of an operation, which is in capitals.
    Pattern named =
        Pattern.compile(
            "[A-Z]{3} " + Pattern.quote(Descriptions.key(key.getBytes(UTF_8))) + "([ ,\\]]|$)");
    return line -> named.matcher(line.message()).find();
  }
}
