package synod.cli.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;

/** Reads a node's log in the format {@code console}, one line at a time. Not thread-safe. */
final class LogFile implements Closeable {
  private static final Pattern STAMPED = Pattern.compile("([-0-9]{10}) (\\S+) ([A-Z]{4,5}) +(.*)");

  /**
   * A line without a timestamp, such as one of a stack trace, has the time of the line before it,
   * and an empty level.
   */
  record Line(Instant time, String level, String message, String text) {}

  private final Path path;
  private final boolean isGrowing;
  private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
  private final RotatedInput in;
  private boolean hasLines;
  private boolean hasEnded;
  private Instant time = Instant.MIN;
  private @Nullable Line next;

  /**
   * @param isGrowing whether a last line without a line break will still be completed
   * @param say receives remarks about missing lines
   */
  LogFile(Path path, boolean isGrowing, Consumer<String> say) throws IOException {
    this.path = path;
    this.isGrowing = isGrowing;
    in = new RotatedInput(path, say);
  }

  /** Returns the next line, and keeps it until {@link #skip}; null if there is none now. */
  @Nullable Line peek() throws IOException {
    while (next == null && !hasEnded) {
      int read = in.read();
      if (read == RotatedInput.GAP) {
        partial.reset();
      } else if (read == '\n' || (read < 0 && !isGrowing && partial.size() > 0)) {
        next = parse(partial.toString(UTF_8).stripTrailing());
        hasLines = true;
        partial.reset();
      } else if (read >= 0) {
        partial.write(read);
      } else if (!isGrowing && hasLines && time.equals(Instant.MIN)) {
        throw new CommandFailedException(
            path
                + " has no line with a timestamp. Name a node's log in UTF-8, or read that file directly.");
      } else {
        hasEnded = !isGrowing;
        return null;
      }
    }
    return next;
  }

  void skip() {
    next = null;
  }

  private Line parse(String text) {
    if (text.startsWith("{\"level\":")) {
      throw new CommandFailedException(
          path
              + " is a log in JSON. Sort it by its field \"ts\", or start the nodes with -Dsynod.log.format=console in SYNOD_JAVA_OPTS.");
    }
    Matcher stamped = STAMPED.matcher(text);
    try {
      if (stamped.matches()) {
        time = OffsetDateTime.parse(stamped.group(1) + "T" + stamped.group(2)).toInstant();
        return new Line(time, stamped.group(3), stamped.group(4), text);
      }
    } catch (DateTimeParseException otherFormat) {
      // The line is kept, like any other line without a timestamp.
    }
    return new Line(time, "", text, text);
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
