package synod.storage.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Reads a file in the log format that RocksDB uses for its write-ahead logs and its manifest, and
 * tells how far it is intact. RocksDB itself can't be asked: in most recovery modes it takes a
 * damaged length for the end of the log, and skips a run of zeros as if nothing had been there.
 *
 * <p>The format: blocks of 32 KiB; in them fragments, each with a header of CRC-32C (masked),
 * length and type; a record is one whole fragment, or a first, middle ones and a last.
 */
final class RocksDbLogFile {
  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int MIDDLE = 3;
  private static final int LAST = 4;

  /** Bytes of a record's beginning that {@link #read} hands out. */
  private static final int BEGINNING = 64;

  private final Path file;
  private final byte[] block = new byte[BLOCK];

  /** Bytes in the block, and where in the file it begins. */
  private int length;

  private long start;

  RocksDbLogFile(Path file) {
    this.file = file;
  }

  /**
   * Visits the records from the beginning up to the first that can't be read.
   *
   * @param visitor gets a record's first {@link #BEGINNING} bytes, little-endian, fewer if it is
   *     shorter; false stops here, as if the record could not be read
   * @return where that one begins; the file's size if there is none
   */
  long read(Predicate<ByteBuffer> visitor) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer prefix = ByteBuffer.allocate(BEGINNING).order(ByteOrder.LITTLE_ENDIAN);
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
            prefix.clear();
          }
          int payload = payload(at);
          prefix.put(block, at + HEADER, Math.min(payload, prefix.remaining()));
          inside = type == FIRST || type == MIDDLE;
          if (!inside && !visitor.test(prefix.flip())) {
            return recordStart;
          }
          at += HEADER + payload;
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

  /** Whether a whole fragment with the right checksum stands here. */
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
