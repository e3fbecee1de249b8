package synod.cli.io;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.api.http.io.PercentEncoding;

/** Converts between bytes and readable text. */
public final class Text {
  private static final Pattern ESCAPE = Pattern.compile("\\\\(x\\p{XDigit}{2}|[ntr\\\\]|)");

  private Text() {}

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Formats a count with a singular or plural noun, as in {@code 1 key} and {@code 2 keys}. */
  public static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  /**
   * Converts bytes to a single line of text that is safe to print on a terminal. Anything other
   * than printable text is escaped as {@code \n}, {@code \t}, {@code \\} or {@code \xNN}.
   */
  public static String printable(byte[] bytes) {
    String text = PercentEncoding.text(bytes);
    StringBuilder shown = new StringBuilder();
    if (text == null) {
      for (byte b : bytes) {
        appendPrintable(shown, b >= 0 ? b : 0x80, new byte[] {b});
      }
    } else {
      text.codePoints()
          .forEach(point -> appendPrintable(shown, point, utf8(Character.toString(point))));
    }
    return shown.toString();
  }

  private static void appendPrintable(StringBuilder shown, int point, byte[] encoded) {
    switch (point) {
      case '\n' -> shown.append("\\n");
      case '\t' -> shown.append("\\t");
      case '\r' -> shown.append("\\r");
      case '\\' -> shown.append("\\\\");
      default -> {
        if (Character.isISOControl(point)) {
          shown.append(HexFormat.of().withPrefix("\\x").formatHex(encoded));
        } else {
          shown.appendCodePoint(point);
        }
      }
    }
  }

  /**
   * Reverses {@link #printable}.
   *
   * @param option the source of the text, for the error message
   * @throws UsageException if a backslash begins no escape
   */
  public static byte[] unescaped(String option, String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Matcher escape = ESCAPE.matcher(text);
    int at = 0;
    for (; escape.find(); at = escape.end()) {
      bytes.writeBytes(utf8(text.substring(at, escape.start())));
      bytes.write(
          switch (escape.group(1)) {
            case "n" -> '\n';
            case "t" -> '\t';
            case "r" -> '\r';
            case "\\" -> '\\';
            case "" ->
                throw new UsageException(
                    option + " has an unknown escape. Write a backslash as \\\\");
            default -> HexFormat.fromHexDigits(escape.group(1).substring(1));
          });
    }
    bytes.writeBytes(utf8(text.substring(at)));
    return bytes.toByteArray();
  }

  /** Like {@link #printable}, but quoted as one word for both a shell and the console. */
  public static String printableWord(byte[] bytes) {
    return quoted(printable(bytes).replace("'", "\\x27").replaceFirst("^-", "\\\\x2d"));
  }

  /** Percent-encodes text for the path or query of a URL. */
  public static String percentEncoded(String text) {
    return PercentEncoding.encode(utf8(text));
  }

  /** Formats a size, as in {@code 850 B} and {@code 2.3 MiB}. */
  public static String bytes(long count) {
    int power = (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, count))) / 10;
    return power == 0
        ? count + " B"
        : String.format(
            Locale.ROOT, "%.1f %ciB", count / Math.pow(1024, power), "KMGTPE".charAt(power - 1));
  }

  /** Formats milliseconds as whole seconds, as in {@code 30 s}. */
  public static String seconds(long millis) {
    return millis / 1000 + " s";
  }

  /** Returns a path as a user must type it into a shell. */
  public static String shellWord(Path path) {
    return quoted(path.toString());
  }

  private static String quoted(String text) {
    return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
