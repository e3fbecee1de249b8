package synod.cli.io;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * A command's input and output, as bytes, since values are bytes. Text is printed in UTF-8.
 *
 * @param in null if values can't be read from the standard input
 */
public record Streams(InputStream in, OutputStream out, Format format) {
  /** Format of printed values. */
  public enum Format {
    /** For programs: unchanged. */
    RAW,
    /** For programs that read lines: unchanged, each followed by a line break. */
    LINES,
    /** For a terminal: on one line, with control characters escaped. */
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
    bytes((text + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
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
  private static boolean isTerminal() {
    Console console = System.console();
    if (console == null) {
      return false;
    }
    try {
      // Since JDK 22 a Console always exists, and isTerminal says whether it is a terminal.
      return (boolean) Console.class.getMethod("isTerminal").invoke(console);
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }
}
