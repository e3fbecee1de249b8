package synod.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.DiskHistory;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.storage.file.DirectorySwap;
import synod.storage.file.DurableFiles;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.Database;
import synod.storage.rocksdb.DatabaseOptions;
import synod.store.backend.OrderedStore.Cursor;

/**
 * Takes over what an acceptor of an earlier program had in a RocksDB database: data directories of
 * format 2.
 *
 * <p>Keys: {@code m} and a name, {@code e} and a slot (8 bytes, big-endian). A ballot is its round,
 * its incarnation, the length of the proposer's name and the name; an entry its ballot and value; a
 * mark its number and process.
 */
public final class AcceptorDatabase {
  private static final long MEMORY = 4L << 20;

  /** Bytes of values that are written at a time. */
  private static final int WRITE = 1 << 20;

  static final byte[] PROMISED = "m:promised".getBytes(StandardCharsets.US_ASCII);
  static final byte[] ROUND = "m:round".getBytes(StandardCharsets.US_ASCII);
  static final byte[] TRIMMED = "m:trimmed".getBytes(StandardCharsets.US_ASCII);
  static final byte[] HISTORIES = "m:disk:".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] AFTER_HISTORIES = "m:disk;".getBytes(StandardCharsets.US_ASCII);
  static final byte ENTRY = 'e';

  private AcceptorDatabase() {}

  /** Whether a directory holds a database, not a log. */
  public static boolean isOne(Path directory) {
    return Files.exists(directory.resolve("CURRENT"));
  }

  /**
   * Puts a log in the place of the database. A crash leaves the one or the other. Blocks.
   *
   * @throws StorageRefusedException if the database is damaged, or can't be replaced
   */
  public static void convert(Path directory) {
    Path converted = directory.resolveSibling(directory.getFileName() + ".converted");
    try {
      DurableFiles.deleteTree(converted);
      try (Database database = Database.open(directory, new DatabaseOptions(MEMORY, MEMORY));
          AcceptorStorage log = AcceptorStorage.open(converted)) {
        copy(database, log);
      }
      new DirectorySwap(directory, step -> {}).replace(converted);
    } catch (IOException | StorageFailure | TransientStorageFailure e) {
      throw new StorageRefusedException(
          "the acceptor's log " + directory + " can't be brought to the present format: " + e, e);
    }
  }

  private static void copy(Database from, AcceptorStorage to) {
    byte[] trimmed = from.get(TRIMMED);
    if (trimmed != null) {
      to.write(List.of(new DurableRecord.Trimmed(ByteBuffer.wrap(trimmed).getLong())));
    }
    // A log takes nothing below its promise, so the entries come in the order of their ballots.
    NavigableMap<Ballot, List<byte[]>> keys = new TreeMap<>();
    try (Cursor cursor = from.scan(new byte[] {ENTRY}, new byte[] {ENTRY + 1})) {
      while (cursor.next()) {
        Ballot ballot = ballot(ByteBuffer.wrap(cursor.value()));
        keys.computeIfAbsent(ballot, none -> new ArrayList<>()).add(cursor.key());
      }
    }
    keys.forEach((ballot, entries) -> copy(from, ballot, entries, to));
    List<DurableRecord> rest = new ArrayList<>();
    byte[] promised = from.get(PROMISED);
    if (promised != null) {
      rest.add(new DurableRecord.Promised(ballot(ByteBuffer.wrap(promised))));
    }
    byte[] round = from.get(ROUND);
    if (round != null) {
      rest.add(new DurableRecord.Round(ByteBuffer.wrap(round).getLong()));
    }
    try (Cursor cursor = from.scan(HISTORIES, AFTER_HISTORIES)) {
      while (cursor.next()) {
        rest.add(marked(cursor.key(), ByteBuffer.wrap(cursor.value())));
      }
    }
    to.write(rest);
  }

  private static void copy(Database from, Ballot ballot, List<byte[]> entries, AcceptorStorage to) {
    List<DurableRecord> records = new ArrayList<>(List.of(new DurableRecord.Promised(ballot)));
    long bytes = 0;
    for (byte[] key : entries) {
      Entry entry = entry(key, from.get(key));
      records.add(new DurableRecord.Accepted(entry));
      bytes += entry.value().length;
      if (bytes > WRITE) {
        to.write(records);
        records.clear();
        bytes = 0;
      }
    }
    to.write(records);
  }

  private static Entry entry(byte[] key, byte[] stored) {
    ByteBuffer buffer = ByteBuffer.wrap(stored);
    Ballot ballot = ballot(buffer);
    byte[] value = new byte[buffer.remaining()];
    buffer.get(value);
    return new Entry(ByteBuffer.wrap(key).getLong(1), ballot, value);
  }

  private static Ballot ballot(ByteBuffer buffer) {
    long round = buffer.getLong();
    long incarnation = buffer.getLong();
    byte[] name = new byte[Short.toUnsignedInt(buffer.getShort())];
    buffer.get(name);
    return new Ballot(round, new String(name, StandardCharsets.UTF_8), incarnation);
  }

  private static DurableRecord marked(byte[] key, ByteBuffer value) {
    String acceptor = new String(key, StandardCharsets.UTF_8).substring(HISTORIES.length);
    List<DiskHistory.Mark> marks = new ArrayList<>();
    while (value.hasRemaining()) {
      marks.add(new DiskHistory.Mark(value.getLong(), value.getLong()));
    }
    return new DurableRecord.Marked(acceptor, new DiskHistory(marks));
  }
}
