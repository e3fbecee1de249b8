package synod.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.storage.file.StorageRefusedException;

/**
 * The file in which RocksDB records which files make up a database. RocksDB starts a new one each
 * time the database is opened.
 */
record Manifest(Path file, long number) {
  // The tags that can precede the number of the oldest log in a manifest record. Tags from the last
  // of these on are designed so that older readers can skip their data.
  private static final int COMPARATOR = 1;
  private static final int OLDEST_LOG = 2;
  private static final int SKIPPABLE = 1 << 13;

  /**
   * Returns a database's current manifest.
   *
   * @throws StorageRefusedException if the database names none, or the file is missing
   */
  static Manifest current(Path database) throws IOException {
    Path current = database.resolve("CURRENT");
    String name = Files.exists(current) ? Files.readString(current).strip() : "";
    if (!name.matches("MANIFEST-[0-9]{1,18}")) {
      throw new StorageRefusedException(
          "database " + database + ": the file CURRENT is missing or names no manifest");
    }
    Path file = database.resolve(name);
    if (!Files.exists(file)) {
      throw new StorageRefusedException("database " + database + " has lost the file " + name);
    }
    return new Manifest(file, Long.parseLong(name.substring(name.indexOf('-') + 1)));
  }

  long length() {
    return file.toFile().length();
  }

  /**
   * The number of the oldest log that is still needed; the contents of older logs are in the
   * tables. RocksDB leaves older logs behind if it cannot list the directory, for example for lack
   * of file descriptors.
   */
  long oldestLog() throws IOException {
    long[] oldest = new long[1];
    new RocksDbLogFile(file)
        .read(
            change -> {
              oldest[0] = Math.max(oldest[0], oldestLog(change));
              return true;
            });
    return oldest[0];
  }

  /** 0 if the change doesn't name it. */
  private static long oldestLog(ByteBuffer change) {
    while (change.hasRemaining()) {
      long tag = varint(change);
      if (tag == OLDEST_LOG) {
        return varint(change);
      }
      long length = tag == COMPARATOR || tag >= SKIPPABLE ? varint(change) : Long.MAX_VALUE;
      if (length > change.remaining()) {
        return 0;
      }
      change.position(change.position() + (int) length);
    }
    return 0;
  }

  private static long varint(ByteBuffer from) {
    long value = 0;
    for (int shift = 0; from.hasRemaining() && shift < 63; shift += 7) {
      byte part = from.get();
      value |= (long) (part & 0x7f) << shift;
      if (part >= 0) {
        break;
      }
    }
    return value;
  }

  /**
   * Checks the manifest against its last known number and length.
   *
   * @throws StorageRefusedException if it has lost data, or the required part is corrupt
   */
  void check(Path database, long knownNumber, long knownLength) throws IOException {
    if (number < knownNumber) {
      throw new StorageRefusedException(
          "database "
              + database
              + " uses manifest "
              + number
              + ", expected "
              + knownNumber
              + " or a later one");
    }
    long intact = new RocksDbLogFile(file).read(prefix -> true);
    if (number == knownNumber && intact < knownLength) {
      throw new StorageRefusedException(
          "database "
              + database
              + ": the file "
              + file.getFileName()
              + " is damaged or cut off at byte "
              + intact
              + "; expected at least "
              + knownLength
              + " bytes");
    }
  }
}
