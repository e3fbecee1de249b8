package synod.checker.history;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads a line-oriented file whose writer may have been killed. An invalid last line without a line
 * break is skipped. Any other invalid line is an error.
 */
public final class Lines {
  private Lines() {}

  /** The parser of one file format. */
  public interface Parser {
    /** Parses a line, or throws an {@link IllegalArgumentException} that describes the error. */
    void line(String text, long number);
  }

  /**
   * Passes every non-blank line to the parser.
   *
   * @return a note if the last line was skipped
   * @throws HistoryFormatException if a line is invalid; the message identifies the line
   */
  public static Optional<String> read(Path file, Parser parser) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      long number = 1;
      int next;
      while ((next = in.read()) >= 0) {
        if (next == '\n') {
          Optional<String> problem = parse(line.toByteArray(), number, parser);
          if (problem.isPresent()) {
            throw new HistoryFormatException(file, number, problem.get());
          }
          number++;
          line.reset();
        } else {
          line.write(next);
        }
      }
      String where = file + ":" + number + ": ";
      return parse(line.toByteArray(), number, parser)
          .map(problem -> where + "the last line is truncated and was skipped (" + problem + ")");
    }
  }

  private static Optional<String> parse(byte[] bytes, long number, Parser parser) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      if (!text.isBlank()) {
        // An editor may have added a byte order mark.
        parser.line(text.startsWith("\uFEFF") ? text.substring(1) : text, number);
      }
      return Optional.empty();
    } catch (CharacterCodingException notText) {
      return Optional.of("not UTF-8");
    } catch (IllegalArgumentException problem) {
      return Optional.of(String.valueOf(problem.getMessage()));
    }
  }
}
