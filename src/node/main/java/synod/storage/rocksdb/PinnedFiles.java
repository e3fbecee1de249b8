package synod.storage.rocksdb;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

/**
 * The files that made up a database at one moment, retained while the database continues to change.
 * Tables are immutable, and the manifest and logs only grow. Cut to their lengths at that moment,
 * the files are what a crash would have left, so RocksDB's recovery turns a copy of them into a
 * consistent database.
 *
 * <p>A log that disappears despite being pinned was already being deleted. Either its contents are
 * in the tables, or RocksDB refuses to open the copy, because the manifest lists the required logs.
 *
 * <p>May be passed to another thread. Closing is idempotent.
 */
public final class PinnedFiles implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PinnedFiles.class);

  private final Path database;
  private final List<Path> tables;
  private final List<Growing> logs;
  private final long sequence;
  private final Growing manifest;
  private final Runnable release;
  private boolean closed;

  /** An append-only file and its length when it was pinned. */
  private record Growing(Path file, long length) {}

  private PinnedFiles(
      Path database,
      List<Path> tables,
      List<Growing> logs,
      Growing manifest,
      long sequence,
      Runnable release) {
    this.database = database;
    this.tables = tables;
    this.logs = logs;
    this.manifest = manifest;
    this.sequence = sequence;
    this.release = release;
  }

  /**
   * @param live the tables and the manifest; file deletion must be disabled, and no write may be in
   *     progress
   * @param sequence the number of the last write
   * @param release enables file deletion again
   */
  static PinnedFiles of(Path database, RocksDB.LiveFiles live, long sequence, Runnable release) {
    List<Path> tables = new ArrayList<>();
    List<Growing> logs = new ArrayList<>();
    Growing manifest = null;
    for (String file : live.files) {
      Path path = database.resolve(file.substring(file.lastIndexOf('/') + 1));
      if (file.endsWith(".sst")) {
        tables.add(path);
      } else if (path.getFileName().toString().startsWith("MANIFEST-")) {
        manifest = new Growing(path, live.manifestFileSize);
      }
    }
    if (manifest == null) {
      throw new StorageFailure("database " + database + " names no manifest: " + live.files, null);
    }
    try (Stream<Path> files = Files.list(database)) {
      for (Path log : files.filter(PinnedFiles::isLog).toList()) {
        addLog(log, logs);
      }
    } catch (IOException e) {
      throw TransientStorageFailure.or("can't list the files of " + database, e);
    }
    return new PinnedFiles(database, tables, logs, manifest, sequence, release);
  }

  private static void addLog(Path log, List<Growing> logs) throws IOException {
    try {
      logs.add(new Growing(log, Files.size(log)));
    } catch (NoSuchFileException e) {
      LOG.debug("{} isn't needed any more", log);
    }
  }

  private static boolean isLog(Path file) {
    return file.getFileName().toString().endsWith(".log");
  }

  /**
   * Creates a separate database in an empty directory, by hard-linking the tables and copying the
   * other files. The copy is durable only after {@link Database#open} has recovered it.
   */
  public void copyTo(Path target) throws IOException {
    for (Path table : tables) {
      Files.createLink(target.resolve(table.getFileName()), table);
    }
    copy(manifest, target);
    for (Growing log : logs) {
      try {
        copy(log, target);
      } catch (NoSuchFileException e) {
        LOG.debug("{} isn't needed any more", log.file);
      }
    }
    String current = manifest.file.getFileName() + "\n";
    Files.write(target.resolve("CURRENT"), current.getBytes(StandardCharsets.US_ASCII));
    long number = Manifest.current(target).number();
    AcknowledgedMark.create(target, sequence, number, manifest.length);
  }

  private static void copy(Growing source, Path directory) throws IOException {
    Path target = directory.resolve(source.file.getFileName());
    try (FileChannel from = FileChannel.open(source.file, StandardOpenOption.READ);
        FileChannel to =
            FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long copied = 0;
      while (copied < source.length) {
        long now = from.transferTo(copied, source.length - copied, to);
        if (now == 0) {
          throw new IOException(source.file + " is cut off after byte " + copied);
        }
        copied += now;
      }
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      release.run();
    }
  }

  @Override
  public String toString() {
    return "the files of " + database + " up to write " + sequence;
  }
}
