package synod.cli.kv;

import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.cli.io.InputFile;
import synod.model.internal.RequestLimits;

/** Reads a value from a file or the standard input. */
final class ValueFile {
  private ValueFile() {}

  /**
   * Reads a value. Stops reading as soon as the input exceeds the maximum value size by one byte.
   *
   * @param file a path, or {@code -} for standard input
   * @param standardInput null if values cannot be read from standard input
   * @throws CommandFailedException if the value cannot be read or is too large
   */
  static byte[] read(String file, @Nullable InputStream standardInput) {
    try (InputStream in = InputFile.open(file, standardInput)) {
      byte[] value = in.readNBytes(RequestLimits.HIGHEST.maxBytes() + 1);
      if (value.length > RequestLimits.HIGHEST.maxBytes()) {
        throw new CommandFailedException(
            file + ": a value has at most " + RequestLimits.HIGHEST.maxBytes() + " bytes");
      }
      return value;
    } catch (IOException e) {
      throw InputFile.unreadable(file, e);
    }
  }
}
