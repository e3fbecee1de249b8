package synod.cli;

import java.util.ArrayList;
import java.util.List;
import synod.cli.io.UsageException;

/**
 * Splits a line of the console into words. Unlike a shell, it never drops a character from within a
 * word, so JSON and Windows paths are stored as typed. {@link #RULES} has the syntax.
 */
final class Words {
  static final String RULES =
      """
      Keys and values are taken exactly as typed, including backslashes and any quotes within a word.
      Put a word that has spaces or begins with a quote in quotes of the other kind, as in '{"a": 1}'.
      Only $'...' has escapes: \\n, \\t, \\' and \\\\. A line that begins with # is a comment.
      Results are shown with such escapes, so a stored backslash appears twice.\
      """;

  private static final String ESCAPING = "$'";

  /** What a decoder puts in the place of bytes that are not UTF-8. */
  private static final char REPLACEMENT = 0xFFFD;

  private final String line;
  private int at;

  private Words(String line) {
    this.line = line;
  }

  /**
   * Splits one line into words.
   *
   * @throws UsageException if the line cannot be taken as typed
   */
  static List<String> of(String line) {
    if (line.startsWith("#")) {
      return List.of();
    } else if (line.indexOf(REPLACEMENT) >= 0) {
      throw new UsageException("the line is not valid UTF-8; put --file stores any bytes");
    }
    return new Words(line).split();
  }

  /** Returns what a user must type for this word. */
  static String typed(String word) {
    if (word.matches("(?!\\$?'|\")[^ \t\n]+")) {
      return word;
    }
    String escaped = word.replace("\\", "\\\\").replace("'", "\\'");
    return ESCAPING + escaped.replace("\n", "\\n").replace("\t", "\\t") + "'";
  }

  private List<String> split() {
    List<String> words = new ArrayList<>();
    while (at < line.length()) {
      char first = line.charAt(at);
      if (isAtEndOfWord()) {
        at++;
      } else if (line.startsWith(ESCAPING, at)) {
        at += ESCAPING.length();
        words.add(quoted('\'', true));
      } else if (first == '\'' || first == '"') {
        at++;
        words.add(quoted(first, false));
      } else {
        words.add(bare());
      }
    }
    return words;
  }

  private boolean isAtEndOfWord() {
    return at == line.length() || line.charAt(at) == ' ' || line.charAt(at) == '\t';
  }

  private String bare() {
    int start = at;
    while (!isAtEndOfWord()) {
      at++;
    }
    return line.substring(start, at);
  }

  private String quoted(char quote, boolean hasEscapes) {
    StringBuilder word = new StringBuilder();
    for (char c = next(quote); c != quote; c = next(quote)) {
      word.append(hasEscapes && c == '\\' ? escaped(next(quote)) : c);
    }
    if (!isAtEndOfWord()) {
      throw new UsageException(
          "a word goes on after its closing %s in column %d; put the whole word in other quotes"
              .formatted(quote, at));
    }
    return word.toString();
  }

  private char next(char quote) {
    if (at == line.length()) {
      throw new UsageException(
          "a word begins with %s, which is not closed on this line; close it, or put the whole word in other quotes"
              .formatted(quote));
    }
    return line.charAt(at++);
  }

  private static char escaped(char c) {
    return switch (c) {
      case 'n' -> '\n';
      case 't' -> '\t';
      case '\'', '\\' -> c;
      default -> throw new UsageException("$'...' has no escape \\" + c + "; \\\\ is a backslash");
    };
  }
}
