package synod.cli.io;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A command's input and output. These are byte streams, because stored values may be binary. Text
 * is printed in UTF-8.
 *
 * @param in the input; null if values cannot be read from standard input
 */
public record Streams(@Nullable InputStream in, OutputStream out, Format format) {
  /** Format of printed values. */
  public enum Format {
    /** Values are printed unchanged, for use by other programs. */
    RAW,
    /** Values are printed unchanged and followed by a line break, for programs that read lines. */
    LINES,
    /** Each value is printed on one line with control characters escaped, for a terminal. */
    TERMINAL
  }

  /** The standard input and output of this process. */
  public static Streams standard() {
    return new Streams(System.in, System.out, isTerminal() ? Format.TERMINAL : Format.RAW);
  }

  public boolean isForPerson() {
    return format == Format.TERMINAL;
  }

  public void line(String text) {
    text(text + System.lineSeparator());
  }

  /** Prints text without a line break. */
  public void text(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  public void value(byte[] value) {
    if (format == Format.TERMINAL) {
      line(Text.printable(value));
      return;
    }
    bytes(value);
    if (format == Format.LINES) {
      line("");
    }
  }

  private void bytes(byte[] bytes) {
    try {
      out.write(bytes);
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether both input and output are a terminal. */
  static boolean isTerminal() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
