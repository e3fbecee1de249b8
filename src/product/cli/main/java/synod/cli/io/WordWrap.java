package synod.cli.io;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.terminal.TerminalBuilder;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/**
 * Breaks the lines of messages between words, because a terminal would break them inside a word.
 * Output for a pipe or a file keeps its lines. Never pass stored values or JSON. Thread-safe.
 */
public final class WordWrap {
  private static final int UNLIMITED = Integer.MAX_VALUE;

  /** Text of this length fits any terminal, so it is not worth loading JLine's native library. */
  private static final int ALWAYS_FITS = 40;

  private static final Pattern LINE = Pattern.compile(".+");
  private static final Pattern WORD = Pattern.compile("( *)([^ ]+)");

  /** Treats a quotation as part of a word, so that a quoted command can be copied in one piece. */
  private static final Pattern PHRASE = Pattern.compile("( *)((?:\"[^\"]*\"|[^ ])++)");

  private WordWrap() {}

  /** Returns the current width of the terminal, or {@link Integer#MAX_VALUE} if there is none. */
  static int columns() {
    return columns(SystemStream.Output);
  }

  private static int columns(SystemStream stream) {
    if (!Streams.isTerminal()) {
      return UNLIMITED;
    }
    try {
      int columns =
          TerminalProvider.load(TerminalBuilder.PROP_PROVIDER_JNI).systemStreamWidth(stream);
      return columns > 0 ? columns : UNLIMITED;
    } catch (IOException | LinkageError noNativeLibrary) {
      return UNLIMITED;
    }
  }

  /** Returns the width of a list of commands. Picocli refuses fewer than 55 columns. */
  public static int helpWidth() {
    return Math.max(55, Math.min(100, columns()));
  }

  /** Fits a message for standard output to the terminal. */
  public static String fit(String text) {
    return fit(text, SystemStream.Output);
  }

  private static String fit(String text, SystemStream stream) {
    return text.length() <= ALWAYS_FITS ? text : fit(text, columns(stream));
  }

  /** Fits a message to a width. Continued lines are indented, and a longer word stays whole. */
  public static String fit(String text, int columns) {
    return LINE.matcher(text)
        .replaceAll(line -> Matcher.quoteReplacement(fitLine(line.group(), columns)));
  }

  /** Returns a writer for standard error that fits each string that is printed. */
  public static PrintWriter fittingErrors(Writer target) {
    return new PrintWriter(target, true) {
      @Override
      public void write(String text, int offset, int length) {
        String fitted = fit(text.substring(offset, offset + length), SystemStream.Error);
        super.write(fitted, 0, fitted.length());
      }
    };
  }

  private static String fitLine(String line, int columns) {
    if (line.length() <= columns) {
      return line;
    }
    String indent = " ".repeat(Math.max(2, line.length() - line.stripLeading().length()));
    StringBuilder text = new StringBuilder();
    int lineStart = 0;
    Matcher phrase = PHRASE.matcher(line);
    while (phrase.find()) {
      boolean fitsOneLine = indent.length() + phrase.group(2).length() <= columns;
      Matcher part = (fitsOneLine ? PHRASE : WORD).matcher(phrase.group());
      while (part.find()) {
        if (!text.isEmpty() && text.length() - lineStart + part.group().length() > columns) {
          lineStart = text.append(System.lineSeparator()).length();
          text.append(indent).append(part.group(2));
        } else {
          text.append(part.group());
        }
      }
    }
    return text.toString();
  }
}
