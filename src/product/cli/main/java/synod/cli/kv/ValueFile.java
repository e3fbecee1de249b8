package synod.cli.kv;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.cli.io.UsageException;
import synod.concurrent.Causes;
import synod.model.internal.RequestLimits;

/** Reads a value from a file or the standard input. */
final class ValueFile {
  private static final String STANDARD_INPUT = "-";

  private ValueFile() {}

  /**
   * Reads a value. Stops reading as soon as the input exceeds the maximum value size by one byte.
   *
   * @param file a path, or {@code -} for standard input
   * @param standardInput null if values cannot be read from standard input
   * @throws CommandFailedException if the value cannot be read or is too large
   */
  static byte[] read(String file, @Nullable InputStream standardInput) {
    if (file.equals(STANDARD_INPUT) && standardInput == null) {
      throw new UsageException("values cannot be read from the standard input here");
    }
    try (InputStream in =
        file.equals(STANDARD_INPUT)
            ? requireNonNull(standardInput)
            : Files.newInputStream(Path.of(file))) {
      byte[] value = in.readNBytes(RequestLimits.HIGHEST.maxBytes() + 1);
      if (value.length > RequestLimits.HIGHEST.maxBytes()) {
        throw new CommandFailedException(
            file + ": a value has at most " + RequestLimits.HIGHEST.maxBytes() + " bytes");
      }
      return value;
    } catch (NoSuchFileException e) {
      throw new CommandFailedException(file + ": no such file", e);
    } catch (IOException e) {
      throw new CommandFailedException(file + ": cannot be read: " + Causes.message(e), e);
    }
  }
}
