package synod.cli.io;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Advises users who type a pattern. Keys may contain any character, so none is a wildcard. */
public final class Wildcards {
  private static final Pattern WILDCARD = Pattern.compile("[*?]");

  private Wildcards() {}

  /**
   * Returns advice for a key or prefix, or empty if it does not look like a pattern.
   *
   * @param command the words that take a prefix, such as {@code delete --prefix}
   */
  public static Optional<String> advice(String typed, String command) {
    Matcher wildcard = WILDCARD.matcher(typed);
    if (!wildcard.find()) {
      return Optional.empty();
    }
    String prefix = Text.printableWord(Text.utf8(typed.substring(0, wildcard.start())));
    String keys = wildcard.start() == 0 ? "all keys" : "all keys that begin with " + prefix;
    return Optional.of(
        "%s is not a wildcard; \"%s %s\" selects %s"
            .formatted(wildcard.group(), command, prefix, keys));
  }
}
