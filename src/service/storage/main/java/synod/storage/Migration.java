package synod.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import synod.logging.Log;
import synod.model.bytes.CodecException;
import synod.platform.concurrent.Causes;
import synod.storage.file.DirectorySize;
import synod.storage.file.DirectorySwap;
import synod.storage.file.DiskSpace;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.format8.Format8;
import synod.storage.log.LogCopy;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.NativeLibrary;
import synod.storage.rocksdb.StateCopy;
import synod.storage.rocksdb.StateStorage;
import synod.storage.task.TaskFailures;

/**
 * Migrates a data directory of {@linkplain Format8 the previous format}. The caller must hold the
 * directory's lock. The directory may be a mount point, so all work happens inside it:
 *
 * <ol>
 *   <li>A converted log and state are written to {@code migration/}. The old data stays whole.
 *   <li>The identity file is replaced atomically. This is the switch.
 *   <li>The converted log and state replace the old ones. Snapshots are deleted, because the node
 *       can take or fetch them again.
 * </ol>
 *
 * <p>Invariant: {@code migration/} is worthless while the identity has the old format. With the new
 * format, its contents are complete and durable.
 */
final class Migration {
  static final String DIRECTORY = "migration";

  /** Covers the unused ends of the log's files, and the files that the state does not share. */
  private static final long MARGIN_BYTES = 32 << 20;

  private static final Log LOG = Log.of(Migration.class);

  private final Path data;
  private final Path converted;
  private final Consumer<String> step;

  /**
   * @param step called with each step's name before it runs, so that tests can inject failures
   */
  Migration(Path data, Consumer<String> step) {
    this.data = data;
    this.converted = data.resolve(DIRECTORY);
    this.step = step;
  }

  /**
   * Completes a migration that has passed its switch, and discards any other. Call this before the
   * directory's data is read or moved.
   *
   * @throws StorageRefusedException if the directory cannot be written
   */
  void settle() {
    if (!Files.exists(converted)) {
      return;
    }
    try {
      if (hasSwitched()) {
        // After a kill, the new identity's name may have been only in the page cache.
        DurableFiles.syncDirectory(data);
        install();
      }
      step.accept("clean up");
      DurableFiles.deleteTree(converted);
      DurableFiles.syncDirectory(data);
    } catch (IOException e) {
      throw new StorageRefusedException(
          "data directory " + data + ": its migration cannot continue: " + Causes.message(e), e);
    }
  }

  private boolean hasSwitched() {
    try {
      return Identity.read(data).isCurrent();
    } catch (StorageRefusedException e) {
      if (e.isDamage()) {
        return false; // The start reports the damage, and uses none of the data.
      }
      throw e;
    }
  }

  private void install() throws IOException {
    for (String name : List.of(DataDirectory.ACCEPTOR, StateStorage.DIRECTORY)) {
      DirectorySwap swap = new DirectorySwap(data.resolve(name), step);
      if (Files.exists(converted.resolve(name))) {
        swap.replace(converted.resolve(name));
      } else {
        swap.finish();
      }
    }
    for (String snapshots : List.of(DataDirectory.CHECKPOINTS, "incoming")) {
      step.accept("delete " + snapshots);
      DurableFiles.deleteTree(data.resolve(snapshots));
    }
    DurableFiles.syncDirectory(data);
  }

  /**
   * Migrates the directory if it has the previous format. Call {@link #settle} first. Blocks.
   *
   * @throws StorageRefusedException if the data is damaged, or the disk lacks space or fails
   */
  void run() {
    if (!Identity.needsMigration(data)) {
      return;
    }
    Identity old = Identity.read(data);
    Optional<String> obstacle = old.whyUnusable();
    if (obstacle.isPresent()) {
      throw StorageRefusedException.damage("data directory " + data + " " + obstacle.get());
    }
    try {
      requireSpace(DiskSpace.usableBytes(data));
      LOG.info("migrating data directory {} to format {}", data, Identity.FORMAT);
      convert();
      step.accept("switch");
      Identity.create(data.resolve(Identity.FILE), old.cluster(), old.node(), old.membership());
    } catch (CodecException e) {
      throw StorageRefusedException.unreadable("data directory " + data, e);
    } catch (IOException | StorageFailure | TransientStorageFailure e) {
      throw StorageFailure.isDamage(e)
          ? StorageRefusedException.unreadable("data directory " + data, e)
          : new StorageRefusedException(notMigrated(Causes.message(e)), e);
    } finally {
      settle();
    }
  }

  /**
   * @throws StorageRefusedException if the free bytes do not suffice for a copy of the log
   */
  void requireSpace(long free) {
    long needed =
        DirectorySize.byPart(data).getOrDefault(DataDirectory.ACCEPTOR, 0L) + MARGIN_BYTES;
    if (free < needed) {
      throw new StorageRefusedException(
          notMigrated(
              "that needs "
                  + ((needed >> 20) + 1)
                  + " MiB of free disk space, but only "
                  + (free >> 20)
                  + " MiB are free. Free or add space, and try again"));
    }
  }

  private String notMigrated(String reason) {
    return "data directory " + data + " was not migrated to the current format: " + reason;
  }

  private void convert() throws IOException {
    Path state = data.resolve(StateStorage.DIRECTORY);
    // A snapshot that was being installed would otherwise take the place of the converted state.
    new DirectorySwap(state, step).finish();
    try (WriteAheadLog log =
        WriteAheadLog.read(
            data.resolve(DataDirectory.ACCEPTOR), reason -> {}, new TaskFailures())) {
      DataDirectory.requireStateAt(log, data, DataDirectory.appliedSlot(data));
      DurableFiles.createDirectory(converted);
      step.accept("convert the log");
      LogCopy.create(log, converted.resolve(DataDirectory.ACCEPTOR), Format8::entry);
    }
    step.accept("copy the state");
    Path copy = StateCopy.create(state, converted.resolve(StateStorage.DIRECTORY));
    if (StateStorage.hasBeenOpened(copy)) {
      step.accept("convert the state");
      NativeLibrary.load(data);
      try (StateStorage opened = StateStorage.openBriefly(copy)) {
        Format8.state(opened);
        opened.flush();
      }
    }
  }
}
