package synod.cli.console;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
      Only $'...' has escapes: \\n, \\t, \\' and \\\\. A quoted word is never an option.
      A line that begins with # is a comment.
      Results are shown with such escapes, so a stored backslash appears twice.
      PUT, GET and DELETE also take the form PUT (key, value), so quote a key that begins with a \
      parenthesis. They also take rows of CSV, such as PUT,key,value. GET,key and DELETE,key ignore a \
      third column.\
      """;

  private static final String ESCAPING = "$'";

  /** What a decoder puts in the place of bytes that are not UTF-8. */
  private static final char REPLACEMENT = 0xFFFD;

  private static final String REQUEST = "(?is)\\s*(put|get|delete|del)";

  /** Matches a comment, and a spreadsheet's empty row. */
  private static final Pattern NOTHING = Pattern.compile("(?s)[ \\t]*+#.*|[,;]++");

  private static final Pattern OPENING_QUOTE = Pattern.compile("(^|[,;\\s])\"");

  /** Matches the start of a call, but not a key in parentheses, as in {@code put (1,2) value}. */
  private static final Pattern CALL_START =
      Pattern.compile(REQUEST + "(?!\\s+\\([^\\s()]*\\)\\s+(?!--)\\S)\\s*\\(");

  /** Matches {@code PUT (key, value)}, which options may follow. */
  private static final Pattern CALL = Pattern.compile(REQUEST + "\\s*\\((.*)\\);?(\\s+--.*|\\s*)");

  /** Matches a request up to its key, or up to its value. */
  private static final String BEFORE_FIELD = "(?:(?:[ \\t]*+\"[^\"]*+\"[ \\t]*+|[^\",]*+),)?";

  /**
   * Matches a row with a word in single quotes that no spreadsheet has saved, because the row is
   * padded, or the word contains a double quote.
   */
  private static final Pattern TYPED_ROW =
      Pattern.compile(
          REQUEST
              + ",(?:(?=[ \\t])%1$s[ \\t]*+\\$?'|%1$s[ \\t]*+\\$?'[^',]*\")"
                  .formatted(BEFORE_FIELD));

  /** Matches a line with a quoted cell that is no row, because of a # or a blank after PUT. */
  private static final Pattern NEARLY_ROW =
      Pattern.compile(
          "\\s*#[^\"]*[,;]\"(?!\\s)|(?:\\s*#\\s*\"?%1$s\"?|%1$s\\s)\\s*+(?=[,;]).*[,;]\\s*+\""
              .formatted(REQUEST));

  private static final String BLANKS = " \t";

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
  static Statement of(String line) {
    if (hasOddQuotes(line) && NEARLY_ROW.matcher(line).lookingAt()) {
      throw new UsageException(
          "a quoted cell is not closed on this line. Only a row such as PUT,key,value may have"
              + " several lines, with no # before its command and no blank after it");
    } else if (NOTHING.matcher(line).matches()) {
      return Statement.EMPTY;
    } else if (line.indexOf(REPLACEMENT) >= 0) {
      throw new UsageException("the line is not valid UTF-8; put --file stores any bytes");
    } else if (RequestRows.isRow(line)) {
      return RequestRows.parse(line);
    } else if (isTypedRow(line)) {
      return RequestRows.request(new Words(line).callArguments());
    } else if (!CALL_START.matcher(line).lookingAt()) {
      return new Words(line).split();
    }
    Matcher call = CALL.matcher(line);
    if (!call.matches()) {
      throw malformedRequest();
    }
    List<String> arguments = new Words(call.group(2)).callArguments();
    if (arguments.size() != fieldsOf(call.group(1))) {
      throw malformedRequest();
    }
    return Statement.request(call.group(1), arguments, new Words(call.group(3)).split());
  }

  /** Whether a row has the console's own quotes, instead of those of CSV. */
  static boolean isTypedRow(String line) {
    return TYPED_ROW.matcher(line).lookingAt();
  }

  /** Returns the number of fields that a request has after its command. */
  static int fieldsOf(String command) {
    return command.equalsIgnoreCase("put") ? 2 : 1;
  }

  /**
   * Whether a line that was not understood may end within double quotes. The following lines may
   * then be the rest of a value, so they must not run.
   */
  static boolean leavesQuoteOpen(String line) {
    return hasOddQuotes(line) && OPENING_QUOTE.matcher(line).find();
  }

  static boolean hasOddQuotes(String line) {
    return line.chars().filter(c -> c == '"').count() % 2 == 1;
  }

  static UsageException malformedRequest() {
    return new UsageException(
        "expected a request such as PUT (key, value), GET (key) or PUT,key,value."
            + " Quote a key or value that has commas or parentheses");
  }

  /** Returns what a user must type for this word. */
  static String typed(String word) {
    if (word.matches("(?!\\$?'|\"|\\(|-)[^ \t\n]+")) {
      return word;
    }
    String escaped = word.replace("\\", "\\\\").replace("'", "\\'");
    return ESCAPING + escaped.replace("\n", "\\n").replace("\t", "\\t") + "'";
  }

  private Statement split() {
    List<String> words = new ArrayList<>();
    Set<Integer> quoted = new HashSet<>();
    for (skipBlanks(); at < line.length(); skipBlanks()) {
      if (line.startsWith(ESCAPING, at) || isAtQuote()) {
        quoted.add(words.size());
      }
      words.add(word(BLANKS));
    }
    return new Statement(words, quoted);
  }

  private boolean isAtQuote() {
    return line.startsWith("'", at) || line.startsWith("\"", at);
  }

  private List<String> callArguments() {
    List<String> fields = new ArrayList<>();
    for (; at <= line.length(); at++) {
      skipBlanks();
      fields.add(word(","));
      skipBlanks();
      if (!isAtEndOr(",")) {
        throw malformedRequest();
      }
    }
    return fields;
  }

  private void skipBlanks() {
    while (at < line.length() && isAtEndOr(BLANKS)) {
      at++;
    }
  }

  private boolean isAtEndOr(String separators) {
    return at == line.length() || separators.indexOf(line.charAt(at)) >= 0;
  }

  private String word(String separators) {
    if (line.startsWith(ESCAPING, at)) {
      at += ESCAPING.length();
      return quoted('\'', true, separators);
    } else if (isAtQuote()) {
      return quoted(line.charAt(at++), false, separators);
    }
    int start = at;
    int end = at;
    for (; !isAtEndOr(separators); at++) {
      if (!isAtEndOr(BLANKS)) {
        end = at + 1;
      }
    }
    return line.substring(start, end);
  }

  private String quoted(char quote, boolean hasEscapes, String separators) {
    StringBuilder word = new StringBuilder();
    for (char c = next(quote); c != quote; c = next(quote)) {
      word.append(hasEscapes && c == '\\' ? escaped(next(quote)) : c);
    }
    if (!isAtEndOr(BLANKS + separators)) {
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
