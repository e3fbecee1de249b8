package synod.cli.console;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.Optional;
import synod.platform.text.ByteOrderMark;

/** Reads the statements of a file or a pipe. A line break within a cell stays as it was saved. */
final class InputLines {
  private final BufferedReader in;
  private String lineBreak = "";
  private long lines;
  private long number;

  InputLines(Reader in) {
    this.in = new BufferedReader(in);
  }

  /** Returns the text of the next statement, or empty at the end of the input. */
  Optional<String> next() {
    number = lines + 1;
    // Files that were concatenated have a mark at the start of each.
    return line().map(line -> RequestRows.whole(ByteOrderMark.strip(line), this::continuation));
  }

  /** Returns the line on which the latest statement begins. */
  long number() {
    return number;
  }

  /** Whether more input has arrived already. */
  boolean isReady() throws IOException {
    return in.ready();
  }

  private Optional<String> continuation() {
    return line(new StringBuilder(lineBreak));
  }

  private Optional<String> line() {
    return line(new StringBuilder());
  }

  private Optional<String> line(StringBuilder text) {
    try {
      int next = in.read();
      if (next < 0) {
        return Optional.empty();
      }
      for (; next >= 0 && next != '\n' && next != '\r'; next = in.read()) {
        text.append((char) next);
      }
      lineBreak = next != '\r' ? "\n" : skipsLineFeed() ? "\r\n" : "\r";
      lines++;
      return Optional.of(text.toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean skipsLineFeed() throws IOException {
    in.mark(1);
    if (in.read() == '\n') {
      return true;
    }
    in.reset();
    return false;
  }
}
