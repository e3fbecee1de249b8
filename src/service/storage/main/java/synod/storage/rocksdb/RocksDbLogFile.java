package synod.storage.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Reads a file in the log format of RocksDB's manifest, and determines how much of it is intact.
 * RocksDB cannot be used for this: in most recovery modes it treats a corrupt length as the end of
 * the log, and silently skips runs of zeros.
 *
 * <p>The file consists of 32 KiB blocks that contain fragments. Each fragment has a header with a
 * masked CRC-32C, a length and a type. A record is either one full fragment, or a first fragment,
 * any number of middle fragments and a last fragment.
 */
final class RocksDbLogFile {
  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;

  private final Path file;
  private final byte[] block = new byte[BLOCK];

  /** The number of bytes in the current block, and the block's offset in the file. */
  private int length;

  private long start;

  RocksDbLogFile(Path file) {
    this.file = file;
  }

  /** The offset of the first unreadable record, or the file's size if there is none. */
  long intactBytes() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      boolean inside = false;
      long recordStart = 0;
      for (start = 0; fill(in); start += length) {
        int at = 0;
        while (length - at >= HEADER) {
          int type = intact(at) ? block[at + 6] : 0;
          boolean begins = type == FULL || type == FIRST;
          if (!begins && type != MIDDLE && type != LAST || begins == inside) {
            return inside ? recordStart : start + at;
          }
          if (begins) {
            recordStart = start + at;
          }
          inside = type == FIRST || type == MIDDLE;
          at += HEADER + payload(at);
        }
        if (length < BLOCK && at < length) {
          return inside ? recordStart : start + at;
        }
      }
      return inside ? recordStart : start;
    }
  }

  private boolean fill(InputStream in) throws IOException {
    length = in.readNBytes(block, 0, BLOCK);
    return length > 0;
  }

  private int payload(int at) {
    return (block[at + 4] & 0xff) | (block[at + 5] & 0xff) << 8;
  }

  /** Whether a complete fragment with a valid checksum starts at this position. */
  private boolean intact(int at) {
    int payload = payload(at);
    if (at + HEADER + payload > length) {
      return false;
    }
    CRC32C crc = new CRC32C();
    crc.update(block, at + 6, 1 + payload);
    int masked = Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    int stored = ByteBuffer.wrap(block, at, 4).order(ByteOrder.LITTLE_ENDIAN).getInt();
    return masked == stored;
  }
}
