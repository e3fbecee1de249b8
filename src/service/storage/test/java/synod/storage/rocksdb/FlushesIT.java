package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.StorageFailure;
import synod.storage.file.TransientStorageFailure;

class FlushesIT {
  @TempDir Path temporary;

  /** The compaction's output is a link to a device that is always full. */
  @EnabledOnOs(OS.LINUX)
  @Test
  void afterACompactionHasFoundTheDiskFullTheNextFlushRequiresReopening() throws Exception {
    NativeLibrary.load(temporary);
    Path directory = Files.createDirectory(temporary.resolve(StateStorage.DIRECTORY));
    StateStorage.open(directory).close();
    try (AcknowledgedMark mark = AcknowledgedMark.open(directory);
        DatabaseHandle handle =
            new DatabaseHandle(directory, DatabaseOptions.withoutCompaction(reason -> {}), false)) {
      Flushes flushes = new Flushes(handle, mark);
      flushTwoTables(handle, flushes);
      List<Path> full = fillFutureTables(directory);
      compactUntilItFails(handle);
      for (Path link : full) {
        Files.deleteIfExists(link);
      }

      assertThatThrownBy(() -> write(handle)).isInstanceOf(TransientStorageFailure.class);
      assertThatThrownBy(flushes::start).isInstanceOf(TransientStorageFailure.class);
    }
  }

  /** RocksDB cannot call a listener if its classes have their own class loader. */
  @Test
  void corruptionThatACompactionFindsIsReportedWithoutAListener() throws Exception {
    NativeLibrary.load(temporary);
    Path directory = Files.createDirectory(temporary.resolve(StateStorage.DIRECTORY));
    StateStorage.open(directory).close();
    List<String> damage = new ArrayList<>();
    try (AcknowledgedMark mark = AcknowledgedMark.open(directory);
        DatabaseHandle handle =
            new DatabaseHandle(directory, DatabaseOptions.withoutCompaction(damage::add), false)) {
      flushTwoTables(handle, new Flushes(handle, mark));
      String table = handle.rocks.getLiveFilesMetaData().get(0).fileName();
      Files.write(Path.of(directory + table), new byte[8], StandardOpenOption.WRITE);
      compactUntilItFails(handle);

      assertThatThrownBy(() -> write(handle)).isInstanceOf(StorageFailure.class);
      assertThat(damage).singleElement().asString().contains("checksum mismatch");
      assertThat(handle.options.database.listeners()).isEmpty();
    }
  }

  /** RocksDB runs no flush after a failed merge, so nobody may wait for one. */
  @EnabledOnOs(OS.LINUX)
  @Test
  void aMergeThatFindsTheDiskFullIsABackgroundErrorAndLosesNothing() throws Exception {
    NativeLibrary.load(temporary);
    Path directory = Files.createDirectory(temporary.resolve(StateStorage.DIRECTORY));
    StateStorage.open(directory).close();
    try (AcknowledgedMark mark = AcknowledgedMark.open(directory);
        DatabaseHandle handle =
            new DatabaseHandle(directory, DatabaseOptions.withoutCompaction(reason -> {}), false)) {
      Flushes flushes = new Flushes(handle, mark);
      flushTwoTables(handle, flushes);
      List<Path> full = fillFutureTables(directory);

      assertThatThrownBy(
              () ->
                  handle.merge(
                      handle.records(), handle.tables(handle.records()).get(0), 1, 1 << 20))
          .isInstanceOf(TransientStorageFailure.class);

      assertThat(handle.hasBackgroundError()).isTrue();
      assertThatThrownBy(flushes::awaitStarted).isInstanceOf(TransientStorageFailure.class);
      for (Path link : full) {
        Files.deleteIfExists(link);
      }
    }
    try (StateStorage reopened = StateStorage.open(directory)) {
      assertThat(reopened.get(new byte[] {2})).containsExactly(1);
    }
  }

  /** An automatic recovery could flush at any moment, even in the middle of a commit. */
  @EnabledOnOs(OS.LINUX)
  @Tag("nightly")
  @Test
  void rocksDbDoesNotRecoverFromAFullDiskByItself() throws Exception {
    NativeLibrary.load(temporary);
    Path directory = Files.createDirectory(temporary.resolve(StateStorage.DIRECTORY));
    StateStorage.open(directory).close();
    try (DatabaseHandle handle =
            new DatabaseHandle(
                directory,
                DatabaseOptions.withCompaction(100, SpaceReserve.NONE, reason -> {}),
                false);
        FlushOptions flush = new FlushOptions()) {
      handle.rocks.put(handle.options.write, new byte[] {1}, new byte[0]);
      List<Path> full = fillFutureTables(directory);
      assertThatThrownBy(() -> handle.rocks.flush(flush, handle.families))
          .hasMessageContaining("No space");
      for (Path link : full) {
        Files.deleteIfExists(link);
      }

      Thread.sleep(7_000); // RocksDB would check for free space every five seconds.

      assertThat(directory).isDirectoryNotContaining("glob:**.sst");
      assertThatThrownBy(() -> handle.rocks.put(handle.options.write, new byte[] {2}, new byte[0]))
          .isInstanceOf(RocksDBException.class);
    }
    assertThat(directory.resolve("LOG"))
        .content()
        .as("a larger disk would not start the recovery either")
        .contains("required disk buffer [" + (1L << 62) + " bytes]");
  }

  private static void write(DatabaseHandle handle) {
    handle.run("write", () -> handle.rocks.put(handle.options.write, new byte[] {3}, new byte[0]));
  }

  private static void flushTwoTables(DatabaseHandle handle, Flushes flushes)
      throws RocksDBException {
    for (byte value = 0; value < 2; value++) {
      handle.rocks.put(handle.options.write, new byte[] {1}, new byte[] {value});
      handle.rocks.put(handle.options.write, new byte[] {2}, new byte[] {value});
      flushes.start();
      flushes.awaitStarted();
    }
  }

  private static void compactUntilItFails(DatabaseHandle handle) throws Exception {
    handle.options.compactions.resetMaxOutstandingTask();
    handle.rocks.setOptions(
        handle.records(),
        MutableColumnFamilyOptions.builder()
            .setDisableAutoCompactions(false)
            .setLevel0FileNumCompactionTrigger(2)
            .build());
    long deadline = System.nanoTime() + 10_000_000_000L;
    while (!handle.hasBackgroundError()) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      Thread.sleep(1);
    }
  }

  /** Creates links from the file names of the next tables to a device that is always full. */
  private static List<Path> fillFutureTables(Path directory) throws IOException {
    List<Path> full = new ArrayList<>();
    for (int number = 1; number < 100; number++) {
      Path table = directory.resolve(String.format(Locale.ROOT, "%06d.sst", number));
      if (!Files.exists(table)) {
        full.add(Files.createSymbolicLink(table, Path.of("/dev/full")));
      }
    }
    return full;
  }
}
