package synod.cli.io;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Lays out an error for a terminal. The first line says what is wrong, and the details and the
 * advice follow on indented lines. The messages themselves are single lines, because logs and JSON
 * carry them too.
 */
public final class ErrorText {
  private static final String NEXT_LINE = System.lineSeparator() + "  ";

  /**
   * The length above which a parenthesis at the end of the first sentence gets a line of its own.
   */
  private static final int LEAD_MAX = 100;

  /**
   * Matches the space after a sentence or a semicolon, and the quotations and parentheses in which
   * it does not count.
   */
  private static final Pattern BREAK =
      Pattern.compile("\"[^\"]*\"|\\([^()]*\\)|((?<=;) |(?<=[.?]) (?=[A-Z\"]))");

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^ \\t\\n]]");

  private ErrorText() {}

  /** Returns the lines of an error, without a trailing line break. */
  public static String of(String message) {
    return of("synod", message);
  }

  /** Like {@link #of(String)}, but begins with the name of a command. */
  public static String of(String command, String message) {
    // Any further lines are already laid out, such as the end of a log.
    List<String> lines = new ArrayList<>(List.of(message.split(System.lineSeparator(), -1)));
    lines.replaceAll(ErrorText::visible);
    String[] sentences =
        BREAK
            .matcher(lines.get(0))
            .replaceAll(found -> found.group(1) == null ? "$0" : "\n")
            .split("\n", -1);
    if (sentences[0].length() > LEAD_MAX) {
      sentences[0] = sentences[0].replaceFirst("^(.{20,}?) (?=\\(.*\\)[.;]?$)", "$1" + NEXT_LINE);
    }
    lines.set(0, command + ": " + String.join(NEXT_LINE, sentences));
    return String.join(System.lineSeparator(), lines);
  }

  /**
   * Shows each invisible character by its number, such as {@code <U+00A0>} for a no-break space.
   */
  public static String visible(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(found -> "<U+%04X>".formatted(found.group().codePointAt(0)));
  }
}
