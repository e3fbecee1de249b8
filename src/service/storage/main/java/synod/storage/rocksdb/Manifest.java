package synod.storage.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import synod.storage.file.StorageRefusedException;

/**
 * The file in which RocksDB records which files make up a database. RocksDB starts a new manifest
 * each time the database is opened, and when the current manifest has grown large.
 */
record Manifest(Path file) {
  private static final String PREFIX = "MANIFEST-";

  static boolean isName(String name) {
    return name.matches(PREFIX + "[0-9]{1,18}");
  }

  /**
   * Returns a database's current manifest.
   *
   * @throws StorageRefusedException if the database names none, or the file is missing
   */
  static Manifest current(Path database) throws IOException {
    Path current = database.resolve("CURRENT");
    // Every byte is valid in this charset, so that damage gives a wrong name and not an exception.
    String name = Files.exists(current) ? Files.readString(current, ISO_8859_1).strip() : "";
    if (!isName(name)) {
      throw StorageRefusedException.damage(
          "database " + database + ": the file CURRENT is missing or names no manifest");
    }
    Path file = database.resolve(name);
    if (!Files.exists(file)) {
      throw StorageRefusedException.damage("database " + database + " has lost the file " + name);
    }
    return new Manifest(file);
  }

  long number() {
    return Long.parseLong(file.getFileName().toString().substring(PREFIX.length()));
  }

  /**
   * Checks the manifest against its last known number and length.
   *
   * @throws StorageRefusedException if it has lost data, or the required part is corrupt
   */
  void check(Path database, long knownNumber, long knownLength) throws IOException {
    long number = number();
    if (number < knownNumber) {
      throw StorageRefusedException.damage(
          "database "
              + database
              + " uses manifest "
              + number
              + ", expected "
              + knownNumber
              + " or a later one");
    }
    long intact = new RocksDbLogFile(file).intactBytes();
    if (number == knownNumber && intact < knownLength) {
      throw StorageRefusedException.damage(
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
