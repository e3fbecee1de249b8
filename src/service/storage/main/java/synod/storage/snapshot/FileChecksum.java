package synod.storage.snapshot;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * The CRC-32C of a snapshot's file, in lower-case hexadecimal. It detects accidental damage. The
 * checksum has to be cheap, because checkpoints compute it over every byte that a node writes to
 * its state.
 */
final class FileChecksum {
  private static final Pattern HEX = Pattern.compile("[0-9a-f]{8}");
  private static final int BUFFER = 1 << 16;

  private FileChecksum() {}

  static boolean isWellFormed(String text) {
    return HEX.matcher(text).matches();
  }

  static String of(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return of(in, Files.size(file));
    }
  }

  /**
   * The checksum of the next {@code bytes} bytes of a stream.
   *
   * @throws EOFException if the stream ends earlier
   */
  static String of(InputStream in, long bytes) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] buffer = new byte[BUFFER];
    long left = bytes;
    while (left > 0) {
      int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
      if (read < 0) {
        throw new EOFException("the file ends " + left + " bytes too early");
      }
      crc.update(buffer, 0, read);
      left -= read;
    }
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }
}
