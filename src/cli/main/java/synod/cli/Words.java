package synod.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Splits a line into words as a shell does: at whitespace, except within quotes. Within single
 * quotes, every character is literal. Within double quotes, {@code \"}, {@code \\}, {@code \n} and
 * {@code \t} are escape sequences. Outside quotes, a backslash makes the next character literal. A
 * quoted string may span lines, and a trailing backslash continues the line. A line that begins
 * with {@code #} is a comment.
 */
final class Words {
  private final String line;
  private final List<String> words = new ArrayList<>();
  private @Nullable StringBuilder word;
  private int at;

  private Words(String line) {
    this.line = line;
  }

  /**
   * Splits a line into words. Returns empty if the line has an unclosed quote or ends with a line
   * continuation.
   */
  static Optional<List<String>> of(String line) {
    Words words = new Words(line);
    return line.startsWith("#") || words.split() ? Optional.of(words.words) : Optional.empty();
  }

  /** Splits the line into words. Returns false if the line is incomplete. */
  private boolean split() {
    while (at < line.length()) {
      char c = line.charAt(at++);
      if (Character.isWhitespace(c)) {
        end();
        continue;
      }
      if (c == '\\' && at == line.length()) {
        return false;
      }
      if (c == '\\' && line.charAt(at) == '\n') {
        at++;
        continue;
      }
      if (word == null) {
        word = new StringBuilder();
      }
      if (c == '\'' || c == '"') {
        if (!quoted(word, c)) {
          return false;
        }
      } else {
        word.append(c == '\\' ? line.charAt(at++) : c);
      }
    }
    end();
    return true;
  }

  /** Reads a quoted string. Returns false if the closing quote is missing. */
  private boolean quoted(StringBuilder word, char quote) {
    while (at < line.length()) {
      char c = line.charAt(at++);
      if (c == quote) {
        return true;
      }
      boolean escapes = c == '\\' && quote == '"' && at < line.length();
      word.append(escapes ? escaped(line.charAt(at++)) : String.valueOf(c));
    }
    return false;
  }

  private static String escaped(char c) {
    return switch (c) {
      case 'n' -> "\n";
      case 't' -> "\t";
      case '"', '\\' -> String.valueOf(c);
      default -> "\\" + c;
    };
  }

  private void end() {
    if (word != null) {
      words.add(word.toString());
      word = null;
    }
  }
}
