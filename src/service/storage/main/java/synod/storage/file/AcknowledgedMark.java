package synod.storage.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A small file that records what the adjacent database or log must contain at a minimum: the last
 * acknowledged write, and the number of one file, and an {@linkplain #extent extent}. Without this
 * mark, a truncated or deleted log would look like a log that was never written.
 *
 * <p>For a RocksDB database, the recorded file is the manifest. For an {@linkplain
 * synod.storage.log.WriteAheadLog acceptor's log}, it is the first segment.
 *
 * <p>A database or log is created by writing an initial mark, which requires no data. From then on,
 * a missing mark is damage.
 *
 * <p>The mark is advanced only after a write is durable, and is not synced with each write. It
 * survives a process crash and may fall behind after a power failure, but is never ahead of the
 * data.
 */
public final class AcknowledgedMark implements AutoCloseable {
  public static final String FILE = "ACKNOWLEDGED";
  private static final int SIZE = 3 * Long.BYTES + Integer.BYTES;

  private final Path database;
  private final RandomAccessFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(SIZE);

  private AcknowledgedMark(Path database, RandomAccessFile file) {
    this.database = database;
    this.file = file;
  }

  /**
   * Durably creates an initial mark, unless there is a mark.
   *
   * @param database the database directory, created if it is missing; its parent must exist
   * @throws StorageRefusedException if the mark is missing although the directory contains data
   */
  public static void createIfMissing(Path database) throws IOException {
    if (Files.exists(database.resolve(FILE))) {
      return;
    }
    if (!isUnused(database)) {
      throw missing(database);
    }
    DurableFiles.createDirectories(database);
    create(database, 0, 0, 0);
  }

  /**
   * Whether a directory is missing or holds at most an initial mark, so that it has lost nothing.
   */
  public static boolean isUnused(Path database) throws IOException {
    if (!Files.exists(database)) {
      return true;
    }
    byte[] initial = encode(ByteBuffer.allocate(SIZE), 0, 0, 0);
    try (Stream<Path> files = Files.list(database)) {
      for (Path file : files.toList()) {
        boolean isInitial = file.endsWith(FILE) && Arrays.equals(Files.readAllBytes(file), initial);
        if (!isInitial && !file.endsWith(FILE + ".tmp")) {
          return false;
        }
      }
    }
    return true;
  }

  private static StorageRefusedException missing(Path database) {
    return StorageRefusedException.damage(
        database + " has lost data: its file " + FILE + " is missing");
  }

  /** Durably creates a database's mark with the given minimum contents. */
  public static void create(Path database, long sequence, long fileNumber, long extent)
      throws IOException {
    byte[] content = encode(ByteBuffer.allocate(SIZE), sequence, fileNumber, extent);
    DurableFiles.replace(database.resolve(FILE), content);
  }

  /**
   * Opens the mark without changing it.
   *
   * @throws StorageRefusedException if the mark is missing or damaged
   */
  public static AcknowledgedMark open(Path database) throws IOException {
    if (Files.notExists(database.resolve(FILE))) {
      throw missing(database);
    }
    RandomAccessFile file = new RandomAccessFile(database.resolve(FILE).toFile(), "rw");
    AcknowledgedMark mark = new AcknowledgedMark(database, file);
    if (!mark.read()) {
      file.close();
      throw StorageRefusedException.damage(
          "database " + database + ": the file " + FILE + " is damaged");
    }
    return mark;
  }

  private boolean read() throws IOException {
    byte[] content = new byte[SIZE];
    if (file.length() != SIZE) {
      return false;
    }
    file.readFully(content);
    buffer.put(content).flip();
    return buffer.getInt(SIZE - Integer.BYTES) == checksum(content);
  }

  private static byte[] encode(ByteBuffer buffer, long sequence, long fileNumber, long extent) {
    buffer.clear();
    buffer.putLong(sequence).putLong(fileNumber).putLong(extent);
    buffer.putInt(checksum(buffer.array()));
    return buffer.array();
  }

  private static int checksum(byte[] content) {
    CRC32C crc = new CRC32C();
    crc.update(content, 0, SIZE - Integer.BYTES);
    return (int) crc.getValue();
  }

  /** The number of the last write that was acknowledged. */
  public long sequence() {
    return buffer.getLong(0);
  }

  /** The number of the file that must exist; 0 if there is none. */
  public long fileNumber() {
    return buffer.getLong(Long.BYTES);
  }

  /**
   * For a database, the length of the manifest {@link #fileNumber} when the mark was last advanced.
   * For a log, the {@linkplain synod.storage.log.WriteAheadLog#stateSlot slot} that the learner's
   * state must have reached.
   */
  public long extent() {
    return buffer.getLong(2 * Long.BYTES);
  }

  /**
   * Records that all writes up to {@code sequence} are durable. The update survives a process
   * crash, but survives a power failure only after {@link #sync}.
   */
  public void raise(long sequence, long fileNumber, long extent) {
    try {
      encode(buffer, sequence, fileNumber, extent);
      file.seek(0);
      file.write(buffer.array());
    } catch (IOException e) {
      throw new StorageFailure("cannot write " + database.resolve(FILE), e);
    }
  }

  /** Makes the mark durable. */
  public void sync() {
    try {
      file.getFD().sync();
    } catch (IOException e) {
      throw new StorageFailure("cannot sync " + database.resolve(FILE), e);
    }
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new StorageFailure("cannot close " + database.resolve(FILE), e);
    }
  }
}
