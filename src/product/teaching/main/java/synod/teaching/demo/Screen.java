package synod.teaching.demo;

import java.io.PrintStream;
import java.util.Locale;
import synod.cli.io.Streams;

/**
 * The demo's output: lines of at most 100 columns. On a terminal, the lines have colours, and a
 * status line is shown below them. Thread-safe.
 */
final class Screen {
  private static final int WIDTH = 100;
  private static final String ESCAPE = "\033[";

  /** The kind of a line, which determines its indentation and colour. */
  enum Tone {
    INTRODUCTION("", "0"),
    HEADING("", "1"),
    PLAIN("  ", "0"),
    ELECTION("  ", "33"),
    FAILURE("  ", "31"),
    RECOVERY("  ", "32"),
    REASON("  ", "36"),
    SUCCESS("", "1;32");

    private final String indent;
    private final String colour;

    Tone(String indent, String colour) {
      this.indent = indent;
      this.colour = colour;
    }
  }

  private final PrintStream out;
  private final boolean isTerminal;
  private final boolean hasColours;
  private boolean isClosed;

  Screen(PrintStream out, boolean isTerminal, boolean hasColours) {
    this.out = out;
    this.isTerminal = isTerminal;
    this.hasColours = hasColours;
  }

  /** Returns the screen of this process. Setting {@code NO_COLOR} turns the colours off. */
  static Screen standard() {
    boolean isTerminal = Streams.standard().isForPerson() && !"dumb".equals(System.getenv("TERM"));
    return new Screen(
        System.out,
        isTerminal,
        isTerminal && System.getenv().getOrDefault("NO_COLOR", "").isEmpty());
  }

  /** Prints a line, and continues it on further lines if it is too long. */
  synchronized void line(Tone tone, String text) {
    status("");
    String rest = tone.indent + text;
    String indent = tone == Tone.REASON || tone.indent.isEmpty() ? tone.indent : "    ";
    while (rest.length() > WIDTH && rest.lastIndexOf(' ', WIDTH) > indent.length()) {
      int end = rest.lastIndexOf(' ', WIDTH);
      print(tone, rest.substring(0, end));
      rest = indent + rest.substring(end + 1);
    }
    print(tone, rest);
  }

  void line(Tone tone, String format, Object... arguments) {
    line(tone, String.format(Locale.ROOT, format, arguments));
  }

  private void print(Tone tone, String text) {
    if (!isClosed) {
      out.println(hasColours ? ESCAPE + tone.colour + "m" + text + ESCAPE + "0m" : text);
    }
  }

  /** Replaces the status line, which the next line erases. Does nothing except on a terminal. */
  synchronized void status(String text) {
    if (isTerminal && !isClosed) {
      out.print("\r" + ESCAPE + "K" + text);
      out.flush();
    }
  }

  /** Discards all further output, so that nothing follows the message about a failure. */
  synchronized void close() {
    status("");
    isClosed = true;
  }
}
