package synod.storage.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks a database's write-ahead log before RocksDB opens it. Finds the last intact write, and
 * determines whether the data after it may be a torn tail. Writes are numbered consecutively by
 * RocksDB's sequence numbers.
 */
final class WriteAheadLog {
  private final List<Path> files;

  /** The number that the next write must have; 0 while no write was seen. */
  private long next;

  private Damage damage;

  /**
   * An unreadable part of the log.
   *
   * @param offset the file offset of the first unreadable write
   * @param inLastFile whether all later files are empty
   */
  record Damage(Path file, long offset, boolean inLastFile) {
    /** Durably truncates the log before the damage. Allowed only in the last file. */
    void cutOff() throws IOException {
      try (RandomAccessFile writable = new RandomAccessFile(file.toFile(), "rw")) {
        writable.setLength(offset);
        writable.getFD().sync();
      }
    }
  }

  private WriteAheadLog(List<Path> files) {
    this.files = files;
  }

  /**
   * Reads a database's logs without modifying them.
   *
   * @param oldest the number of the first log that is needed
   */
  static WriteAheadLog read(Path database, long oldest) throws IOException {
    try (Stream<Path> entries = Files.list(database)) {
      WriteAheadLog log =
          new WriteAheadLog(
              entries
                  .filter(file -> file.getFileName().toString().matches("[0-9]+\\.log"))
                  .filter(file -> number(file) >= oldest)
                  .sorted(Comparator.comparingLong(WriteAheadLog::number))
                  .toList());
      log.judge();
      return log;
    }
  }

  private static long number(Path file) {
    String name = file.getFileName().toString();
    return Long.parseLong(name.substring(0, name.indexOf('.')));
  }

  /** The number of the last write that is intact, as are all before it; 0 if there is none. */
  long lastSequence() {
    return Math.max(0, next - 1);
  }

  /** The first place that can't be read, null if there is none. */
  Damage damage() {
    return damage;
  }

  private void judge() throws IOException {
    for (int i = 0; i < files.size() && damage == null; i++) {
      long end = new RocksDbLogFile(files.get(i)).read(this::follows);
      if (end < Files.size(files.get(i))) {
        boolean last = true;
        for (Path file : files.subList(i + 1, files.size())) {
          last &= Files.size(file) == 0;
        }
        damage = new Damage(files.get(i), end, last);
      }
    }
  }

  /** A write starts with its sequence number (8 bytes) and its number of changes (4 bytes). */
  private boolean follows(ByteBuffer prefix) {
    if (prefix.remaining() < Long.BYTES + Integer.BYTES) {
      return false;
    }
    long sequence = prefix.getLong(0);
    int changes = prefix.getInt(8);
    if (sequence <= 0 || changes <= 0 || (next != 0 && sequence != next)) {
      return false;
    }
    next = sequence + changes;
    return true;
  }
}
