package synod.cli.io;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Causes;

/** Opens an argument that is a path, or {@code -} for standard input. */
public final class InputFile {
  private static final String STANDARD_INPUT = "-";

  private InputFile() {}

  /**
   * @param standardInput null if values cannot be read from standard input
   */
  public static InputStream open(String file, @Nullable InputStream standardInput)
      throws IOException {
    if (!file.equals(STANDARD_INPUT)) {
      return Files.newInputStream(Path.of(file));
    } else if (standardInput == null) {
      throw new UsageException("values cannot be read from the standard input here");
    }
    return standardInput;
  }

  /** Returns the name for a message. */
  public static String name(String file) {
    return file.equals(STANDARD_INPUT) ? "standard input" : file;
  }

  public static CommandFailedException unreadable(String file, IOException cause) {
    return new CommandFailedException(
        cause instanceof NoSuchFileException
            ? file + ": no such file"
            : file + ": cannot be read: " + Causes.message(cause),
        cause);
  }
}
