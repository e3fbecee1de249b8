package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import synod.logging.Log;
import synod.model.bytes.CodecException;
import synod.platform.concurrent.Causes;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.DirectoryLock;
import synod.storage.file.DirectorySwap;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StartupCleanup;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.NativeLibrary;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateStorage;
import synod.storage.snapshot.Checkpoints;
import synod.storage.snapshot.IncomingSnapshot;
import synod.storage.task.TaskFailures;
import synod.store.StoredPosition;

/**
 * A node's data directory, locked for this process until it is closed. It belongs to this node and
 * cluster. Only its owner has access to it. {@link Identity#FORMAT} covers all of its contents.
 *
 * <p>Invariant: the log and the state are created before the identity. In a directory with an
 * identity, a missing log or state is therefore damage, and is never created again.
 *
 * <p>Invariant: a start changes nothing but the lock file until {@link #openAcceptor} has checked
 * the log and the state. The exception is RocksDB's library, which the last of these checks needs.
 * A {@link Migration} makes the same checks before it changes any data.
 *
 * <pre>
 * LOCK         locked by the process that uses the directory; holds its process id
 * identity     the node and cluster that the data belongs to ({@link Identity})
 * acceptor/    the log: votes, chosen values and the proposer's round ({@link WriteAheadLog})
 * state/       the learner's state ({@link StateStorage})
 * checkpoints/ copies of the state for other nodes ({@link Checkpoints})
 * incoming/    the snapshot that is being fetched ({@link IncomingSnapshot})
 * native/      RocksDB's library, unpacked, except on Windows ({@link NativeLibrary})
 * migration/   the converted log and state, until a {@link Migration} has ended
 * damaged-N/   damaged data that a repair has moved aside ({@link DataQuarantine})
 * RESTORING     exists while a backup is being restored ({@link Restore}): the rest is incomplete
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {
  /** The name of the directory that holds the checkpoints. */
  public static final String CHECKPOINTS = "checkpoints";

  private static final Log LOG = Log.of(DataDirectory.class);

  /** The name of the directory that holds the log. */
  public static final String ACCEPTOR = Identity.LOG_DIRECTORY;

  private final Path path;
  private final DirectoryLock lock;
  private final Identity identity;
  private final FoundDamage damage;
  private final TaskFailures failures = new TaskFailures();

  private DataDirectory(Path path, DirectoryLock lock, Identity identity) {
    this.path = path;
    this.lock = lock;
    this.identity = identity;
    this.damage = new FoundDamage(path);
  }

  /**
   * Creates the parent of the nodes' data directories. Higher-level directories are not created,
   * because a missing one may be a mount point.
   *
   * @throws StorageRefusedException if the parent cannot be created
   */
  public static void makeParent(Path dataDirectory) {
    Path parent = DurableFiles.parent(dataDirectory);
    if (Files.isDirectory(parent)) {
      return;
    }
    try {
      DurableFiles.createSharedDirectory(parent);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "synod.data-directory: " + parent + " cannot be made: " + Causes.message(e), e);
    }
  }

  /**
   * Opens a data directory, or creates it in an existing parent directory. On return the identity
   * record is durable.
   *
   * @throws StorageRefusedException if the directory is in use, belongs to another node, is
   *     damaged, cannot be read and written, or has an unsupported format
   */
  public static DataDirectory open(Path path, String cluster, String node) {
    makeDirectory(path);
    DirectoryLock lock = DirectoryLock.acquire(path);
    try {
      Restore.requireNoneUnfinished(path);
      Migration migration = new Migration(path, step -> {});
      migration.settle();
      DataQuarantine.finish(path, step -> {});
      syncNames(path);
      if (Identity.needsMigration(path)) {
        Identity.read(path, cluster, node); // Another node's directory must not change.
        migration.run();
      }
      return new DataDirectory(path, lock, identity(path, cluster, node));
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** A process that was killed may have replaced a record without syncing the directory. */
  private static void syncNames(Path path) {
    try {
      DurableFiles.syncDirectory(path);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + path + " cannot be synced: " + Causes.message(e), e);
    }
  }

  static void makeDirectory(Path path) {
    if (Files.exists(path) && !Files.isDirectory(path)) {
      throw new StorageRefusedException("data directory " + path + " is not a directory");
    }
    try {
      if (!Files.exists(path)) {
        Path parent = path.toAbsolutePath().getParent();
        // A missing parent more likely means an unmounted disk than a new node.
        if (parent == null || !Files.isDirectory(parent)) {
          throw new StorageRefusedException(
              "data directory " + path + " cannot be created: there is no directory " + parent);
        }
        DurableFiles.createDirectory(path);
      }
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + path + " cannot be created: " + Causes.message(e), e);
    }
    Identity.requireSupportedFormat(path);
    if (!Files.isReadable(path) || !Files.isWritable(path)) {
      throw new StorageRefusedException(
          "data directory " + path + " cannot be read and written by this user");
    }
  }

  static void restrictToOwner(Path path) {
    try {
      DurableFiles.restrictToOwner(path);
    } catch (IOException e) {
      // A volume may be owned by another user but be group-writable.
      LOG.warn(
          "other users may have access to data directory {}; chmod 700 failed: {}",
          path,
          Causes.message(e));
    }
  }

  private static Identity identity(Path path, String cluster, String node) {
    if (Files.exists(path.resolve(Identity.FILE))) {
      return Identity.read(path, cluster, node);
    }
    try {
      for (String database : List.of(ACCEPTOR, StateStorage.DIRECTORY)) {
        if (!AcknowledgedMark.isUnused(path.resolve(database))) {
          throw StorageRefusedException.damage(
              "data directory "
                  + path
                  + " holds "
                  + database
                  + "/ but no identity file; expected both or none");
        }
      }
      restrictToOwner(path);
      createLogAndState(path);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + path + " cannot be written to: " + Causes.message(e), e);
    }
    return Identity.create(path, cluster, node);
  }

  /** Durably creates an empty log and an empty state, in a directory that has no data. */
  static void createLogAndState(Path path) throws IOException {
    AcknowledgedMark.createIfMissing(path.resolve(ACCEPTOR));
    AcknowledgedMark.createIfMissing(path.resolve(StateStorage.DIRECTORY));
  }

  FoundDamage damage() {
    return damage;
  }

  public Path path() {
    return path;
  }

  public Identity identity() {
    return identity;
  }

  /**
   * Checks the log and the state, and then opens the log for writing. A start calls this once,
   * before it opens anything else. The caller must close the log before closing this directory.
   *
   * @throws StorageRefusedException if the log or the state is missing, corrupt or has lost writes
   */
  public WriteAheadLog openAcceptor() {
    WriteAheadLog log = WriteAheadLog.read(path.resolve(ACCEPTOR), damage::report, failures);
    try {
      requireStateAt(log, path, appliedSlot(path));
      identity.recordBirth();
    } catch (RuntimeException e) {
      StartupCleanup.close(e, log);
      throw e;
    }
    restrictToOwner(path);
    log.resume();
    if (!identity.recognizesCopies()) {
      LOG.warn(
          "the file system of {} records no creation times, so a restored copy of this directory may go"
              + " unnoticed; see \"Old copies of a disk\" in docs/reference/guarantees.md",
          path);
    }
    return log;
  }

  /** Checks the state without changing it, and returns its last slot. */
  static long appliedSlot(Path path) {
    Path database = statePath(path);
    if (!StateStorage.hasBeenOpened(database)) {
      return 0;
    }
    NativeLibrary.load(path);
    try (StateStorage state = StateStorage.openReadOnly(database, null)) {
      return StoredPosition.read(state).applied();
    } catch (StorageFailure | CodecException e) {
      throw StorageRefusedException.unreadable("database " + database, e);
    }
  }

  /**
   * @throws StorageRefusedException if a state that ends at the given slot is older than the log
   *     requires
   */
  static void requireStateAt(WriteAheadLog log, Path path, long applied) {
    if (applied < log.stateSlot()) {
      throw StorageRefusedException.damage(
          "data directory "
              + path
              + " has lost data: its "
              + StateStorage.DIRECTORY
              + "/ ends at slot "
              + applied
              + ", expected at least "
              + log.stateSlot());
    }
  }

  /** The directory with the state, which has another name during a snapshot's installation. */
  public static Path statePath(Path path) {
    return new DirectorySwap(path.resolve(StateStorage.DIRECTORY), step -> {}).effective();
  }

  /**
   * Opens the learner's state, after completing any interrupted snapshot installation. Only one
   * state may be open at a time, and the caller must close it before closing this directory.
   *
   * @throws StorageRefusedException if the state is corrupt or has lost flushed data
   */
  public StateStorage openState(DescriptorBudget descriptors, SpaceReserve reserve) {
    NativeLibrary.load(path);
    finishSwap(path.resolve(StateStorage.DIRECTORY));
    return StateStorage.openExisting(
        path.resolve(StateStorage.DIRECTORY), descriptors, reserve, damage::report, failures);
  }

  TaskFailures failures() {
    return failures;
  }

  private static void finishSwap(Path directory) {
    try {
      new DirectorySwap(directory, step -> {}).finish();
    } catch (IOException e) {
      throw new StorageRefusedException(
          "the replacement of "
              + directory
              + ", which was interrupted, cannot be finished: "
              + Causes.message(e),
          e);
    }
  }

  /**
   * Opens the checkpoints of the state, once per process.
   *
   * @param hold how long a checkpoint is kept after its last read
   * @throws StorageRefusedException if they cannot be read
   */
  public Checkpoints openCheckpoints(Duration hold) {
    NativeLibrary.load(path);
    return new Checkpoints(path.resolve(CHECKPOINTS), identity, hold, System::nanoTime, failures);
  }

  /** Opens the storage for a snapshot fetched from this node's cluster, once per process. */
  public IncomingSnapshot openIncoming() {
    NativeLibrary.load(path);
    return new IncomingSnapshot(path, identity::clusterId, step -> {});
  }

  /**
   * Opens the state of a stopped node for reading. After a crash, the entries since the last flush
   * are only in the log and are missing from the state. The directory is locked until the result is
   * closed. A directory of the previous format is migrated first.
   *
   * @throws StorageRefusedException if the node is running, or there is no readable state
   */
  public static StateStorage openStateReadOnly(Path path) {
    if (!Files.isDirectory(statePath(path))) {
      throw new StorageRefusedException(
          "data directory " + path + " holds no " + StateStorage.DIRECTORY + "/ to read");
    }
    Identity.requireSupportedFormat(path);
    DirectoryLock lock = DirectoryLock.acquire(path);
    try {
      Restore.requireNoneUnfinished(path);
      Migration migration = new Migration(path, step -> {});
      migration.settle();
      migration.run();
      NativeLibrary.load(path);
      return StateStorage.openReadOnly(statePath(path), lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /** Unlocks the directory, so that another process can open it. */
  @Override
  public void close() {
    lock.close();
  }
}
