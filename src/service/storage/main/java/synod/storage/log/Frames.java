package synod.storage.log;

import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The layout of the frames in one log file, which distinguishes a torn write from a complete write
 * that was damaged later. It assumes that a disk writes each sector of 512 bytes completely or not
 * at all, and the sectors in any order.
 *
 * <pre>
 * | header  records | stamp  records | stamp  records  zeros | next header ...
 *                   ^ sector         ^ sector
 * </pre>
 *
 * <p>The header consists of the file's random mark (8 bytes), the frame's number (8), the length of
 * the records with their padding (4), their checksum (4) and the header's own checksum (8). Frames
 * are aligned to the header's size, so a header lies within one sector. Every further sector starts
 * with a stamp, which is the inverted mark.
 *
 * <p>Invariant: before a frame is written, its place contains neither the mark nor the stamp. An
 * unwritten sector therefore differs from the expected 64 bits in about half of them, whatever it
 * held before, while a written sector with flipped bits differs in few. A frame is torn only if a
 * sector is unwritten or the file is too short. Any other mismatch is damage.
 *
 * @param mark a random number that is drawn for each use of a file
 */
record Frames(long mark) {
  static final int HEADER = 4 * Long.BYTES;
  static final int SECTOR = 512;

  private static final int STAMP = Long.BYTES;
  private static final int CHECKED_HEADER = HEADER - Long.BYTES;

  /**
   * A mark or stamp with at most this many wrong bits counts as written. Unrelated bytes come this
   * close with a probability of 3 in 10^10, and are then reported as damage, which is safe.
   */
  private static final int MAX_FLIPPED_BITS = 8;

  /** What was found at the place of a frame. */
  sealed interface ReadResult {}

  /**
   * @param records the encoded records, followed by zeros
   * @param end the offset of the next frame
   */
  record Intact(long number, byte[] records, int end) implements ReadResult {}

  enum Unreadable implements ReadResult {
    /** No frame was written here, or only a part of it. */
    UNWRITTEN,
    /** A frame was written here, and has changed since. */
    DAMAGED
  }

  /** Receives the bytes of a frame in order. */
  interface Sink {
    /** Called before each sector that the frame starts; returns a buffer with room for it. */
    ByteBuffer nextSector() throws IOException;
  }

  long stamp() {
    return ~mark;
  }

  /** Returns the offset after a frame that starts at {@code place} and has records of this size. */
  static long end(int offset, int recordBytes) {
    return (endOfRecords(offset, recordBytes) + HEADER - 1) & -HEADER;
  }

  private static long endOfRecords(int offset, int recordBytes) {
    long start = (long) offset + HEADER;
    long inLaterSectors = Math.max(0, recordBytes - leftInSector(start));
    long stamps = (inLaterSectors + SECTOR - STAMP - 1) / (SECTOR - STAMP);
    return start + recordBytes + stamps * STAMP;
  }

  /** The number of bytes up to the next sector boundary; 0 at a boundary. */
  private static int leftInSector(long offset) {
    return (int) (-offset & (SECTOR - 1));
  }

  /**
   * Lays out a frame.
   *
   * @param records the encoded pieces of the frame's records
   */
  void write(int offset, long number, List<byte[]> records, Sink sink) throws IOException {
    int size = RecordCodec.size(records);
    byte[] padding = new byte[(int) (end(offset, size) - endOfRecords(offset, size))];
    CRC32C crc = new CRC32C();
    records.forEach(crc::update);
    crc.update(padding);
    ByteBuffer header = ByteBuffer.allocate(HEADER).putLong(mark).putLong(number);
    header.putInt(size + padding.length).putInt((int) crc.getValue());
    header.putLong(checksum(header.array(), CHECKED_HEADER));

    ByteBuffer to = sink.nextSector().put(header.array());
    int left = leftInSector((long) offset + HEADER);
    for (byte[] piece : records) {
      for (int from = 0; from < piece.length; ) {
        if (left == 0) {
          to = sink.nextSector().putLong(stamp());
          left = SECTOR - STAMP;
        }
        int length = Math.min(left, piece.length - from);
        to.put(piece, from, length);
        from += length;
        left -= length;
      }
    }
    to.put(padding);
  }

  /**
   * Reads a frame.
   *
   * @param in positioned at {@code place}
   */
  ReadResult read(DataInput in, int offset, long fileLength) throws IOException {
    if (fileLength - offset < HEADER) {
      return Unreadable.UNWRITTEN;
    }
    ByteBuffer header = ByteBuffer.allocate(HEADER);
    in.readFully(header.array());
    if (!resembles(header.getLong(0), mark)) {
      return Unreadable.UNWRITTEN;
    }
    if (header.getLong(CHECKED_HEADER) != checksum(header.array(), CHECKED_HEADER)) {
      return Unreadable.DAMAGED;
    }
    int length = header.getInt(16);
    long end = end(offset, length);
    if (end > fileLength) {
      return Unreadable.UNWRITTEN;
    }
    byte[] body = new byte[(int) (end - offset - HEADER)];
    in.readFully(body);
    boolean hasExactStamps = true;
    ByteBuffer stamps = ByteBuffer.wrap(body);
    int kept = leftInSector((long) offset + HEADER);
    for (int at = kept; at < body.length; at += SECTOR) {
      if (!resembles(stamps.getLong(at), stamp())) {
        return Unreadable.UNWRITTEN;
      }
      hasExactStamps &= stamps.getLong(at) == stamp();
      int bytes = Math.min(SECTOR, body.length - at) - STAMP;
      System.arraycopy(body, at + STAMP, body, kept, bytes);
      kept += bytes;
    }
    Arrays.fill(body, length, body.length, (byte) 0);
    return hasExactStamps && header.getInt(20) == (int) checksum(body, length)
        ? new Intact(header.getLong(8), body, (int) end)
        : Unreadable.DAMAGED;
  }

  private static boolean resembles(long found, long expected) {
    return Long.bitCount(found ^ expected) <= MAX_FLIPPED_BITS;
  }

  /** The CRC-32C of the first bytes of an array. */
  static long checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return crc.getValue();
  }
}
