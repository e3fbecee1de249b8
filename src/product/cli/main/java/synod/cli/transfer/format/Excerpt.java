package synod.cli.transfer.format;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.stream.Collectors;
import synod.cli.io.Text;

/** Shows the user's data in a message: escaped, on one line, and shortened. */
public final class Excerpt {
  private static final int CHARACTERS_MAX = 80;
  private static final int ITEMS_MAX = 12;

  private Excerpt() {}

  /** Returns the beginning of a key or value, without quotes. */
  public static String of(byte[] bytes) {
    String text = Text.printable(bytes);
    return text.codePointCount(0, text.length()) <= CHARACTERS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, CHARACTERS_MAX)) + "...";
  }

  public static String quoted(byte[] bytes) {
    return '"' + of(bytes) + '"';
  }

  static String quoted(String text) {
    return quoted(text.getBytes(StandardCharsets.UTF_8));
  }

  static String quoted(Collection<String> items) {
    return items.stream().limit(ITEMS_MAX).map(Excerpt::quoted).collect(Collectors.joining(", "))
        + (items.size() > ITEMS_MAX ? ", ..." : "");
  }
}
