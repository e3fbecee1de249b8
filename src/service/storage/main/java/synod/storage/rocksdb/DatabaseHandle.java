package synod.storage.rocksdb;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;
import synod.store.backend.StoreKeys;

/**
 * The native objects of an open database. They are used only within {@link #call}, so that closing
 * the database makes other threads' calls fail instead of crashing the process. Thread-safe.
 */
final class DatabaseHandle implements AutoCloseable {
  /** The lowest key of the column family for values. All lower keys are in the default family. */
  static final byte[] FIRST_VALUE = {StoreKeys.VALUES};

  final Path directory;
  final DatabaseOptions options;
  final RocksDB rocks;
  final List<ColumnFamilyHandle> families = new ArrayList<>();

  private final Set<Resource> resources = ConcurrentHashMap.newKeySet();

  /** Held in shared mode while native memory is in use, and in exclusive mode to free it. */
  private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

  private volatile boolean closed;

  /** Whether nobody admits compactions, because the {@link SpaceReclaimer} has failed. */
  volatile boolean areCompactionsSuspended;

  /**
   * A failed merge stops RocksDB's flushes, but RocksDB does not count it as a background error.
   */
  private volatile boolean hasMergeFailed;

  /** A native object that must be freed exactly once, before the database is closed. */
  interface Resource {
    void free();
  }

  interface Call<T> {
    T run() throws RocksDBException;
  }

  interface Task {
    void run() throws RocksDBException;
  }

  /**
   * @param options closed with this handle
   */
  DatabaseHandle(Path directory, DatabaseOptions options, boolean readOnly)
      throws RocksDBException {
    this.directory = directory;
    this.options = options;
    String path = directory.toString();
    rocks =
        readOnly
            ? RocksDB.openReadOnly(options.database, path, options.families(), families)
            : RocksDB.open(options.database, path, options.families(), families);
  }

  ColumnFamilyHandle records() {
    return families.get(0);
  }

  ColumnFamilyHandle values() {
    return families.get(1);
  }

  ColumnFamilyHandle familyOf(byte[] key) {
    return isValue(key) ? values() : records();
  }

  static boolean isValue(byte[] key) {
    return key.length > 0 && Byte.toUnsignedInt(key[0]) >= StoreKeys.VALUES;
  }

  /**
   * @param action a verb for the error message
   * @throws StorageFailure if the database is closed or RocksDB fails
   * @throws TransientStorageFailure if RocksDB cannot open a file
   */
  <T> T call(String action, Call<T> call) {
    use.readLock().lock();
    try {
      if (closed) {
        throw new StorageFailure("cannot " + action + " " + directory + ": it is closed", null);
      }
      return call.run();
    } catch (RocksDBException e) {
      String message = "cannot " + action + " " + directory + ": " + e.getMessage();
      if (StorageFailure.isDamage(e)) {
        options.onDamage.accept(message);
      }
      throw TransientStorageFailure.or(message, e);
    } finally {
      use.readLock().unlock();
    }
  }

  /** Like {@link #call}, without a result. */
  void run(String action, Task task) {
    call(
        action,
        () -> {
          task.run();
          return task;
        });
  }

  /** Creates a resource that is freed by {@link #release} or when the database is closed. */
  <T extends Resource> T acquire(Call<T> create) {
    return call(
        "read",
        () -> {
          T resource = create.run();
          resources.add(resource);
          return resource;
        });
  }

  /** Frees a resource, unless it has already been freed. */
  void release(Resource resource) {
    use.readLock().lock();
    try {
      if (resources.remove(resource)) {
        resource.free();
      }
    } finally {
      use.readLock().unlock();
    }
  }

  /** The sum of a numeric RocksDB property over the column families. */
  long property(String name) {
    return call("read", () -> rocks.getAggregatedLongProperty("rocksdb." + name));
  }

  /** A numeric RocksDB property of one column family. */
  long property(ColumnFamilyHandle family, String name) {
    // Some numbers are available only as text.
    return Long.parseLong(call("read", () -> rocks.getProperty(family, "rocksdb." + name)));
  }

  /** The tables of each level. Except in level 0, they are in the order of their keys. */
  List<List<SstFileMetaData>> tables(ColumnFamilyHandle family) {
    return call("read", () -> rocks.getColumnFamilyMetaData(family)).levels().stream()
        .map(LevelMetaData::files)
        .toList();
  }

  /**
   * Replaces tables atomically by new tables in the given level. Blocks.
   *
   * @param tableBytes the size at which a new table is full
   * @return false if RocksDB's own compaction is using or has replaced one of the tables
   */
  boolean merge(
      ColumnFamilyHandle family, List<SstFileMetaData> tables, int level, long tableBytes) {
    List<String> names =
        tables.stream().map(table -> Path.of(table.fileName()).getFileName().toString()).toList();
    return call(
        "merge the tables of",
        () -> {
          try (CompactionOptions output =
                  new CompactionOptions()
                      // This constant selects the codec of the column family.
                      .setCompression(CompressionType.DISABLE_COMPRESSION_OPTION)
                      .setOutputFileSizeLimit(tableBytes);
              CompactionJobInfo unused = new CompactionJobInfo()) {
            rocks.compactFiles(output, family, names, level, -1, unused);
            return true;
          } catch (RocksDBException e) {
            Status.Code code = e.getStatus() == null ? null : e.getStatus().getCode();
            if (code == Status.Code.Aborted || code == Status.Code.InvalidArgument) {
              return false;
            }
            hasMergeFailed = true;
            throw e;
          }
        });
  }

  /** Whether a flush or compaction has failed at any time since the database was opened. */
  boolean hasBackgroundError() {
    return hasMergeFailed || property("background-errors") > 0;
  }

  boolean isClosed() {
    return closed;
  }

  /** Discards everything that has not been flushed. Must be called only once. */
  @Override
  public void close() {
    rocks.cancelAllBackgroundWork(false);
    use.writeLock().lock();
    try {
      closed = true;
      resources.forEach(Resource::free);
      resources.clear();
      families.forEach(ColumnFamilyHandle::close);
      rocks.close();
      options.close();
    } finally {
      use.writeLock().unlock();
    }
  }
}
