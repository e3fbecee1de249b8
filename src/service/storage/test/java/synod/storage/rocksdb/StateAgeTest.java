package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import synod.platform.concurrent.Poll;
import synod.storage.task.TaskFailures;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.StoreKeys;

/** The number of files in a real database must follow the size of its data, and not its age. */
class StateAgeTest {
  private static final int OPEN_FILES = 32;

  /** The tables of level 0 and of the keys, RocksDB's own files, and the share of the data. */
  private static final int OTHER_FILES = 25;

  private Path directory;
  private StateStorage state;
  private long nanos;

  @BeforeEach
  void create(@TempDir Path temporary) {
    NativeLibrary.load(temporary);
    directory = temporary.resolve(StateStorage.DIRECTORY);
    Database.createIfMissing(directory);
    open();
  }

  @AfterEach
  void close() {
    state.close();
  }

  @Test
  void threeQuietDaysWithRestartsLeaveFewFiles() {
    int revisions = 0;
    for (int hour = 0; hour < 72; hour++) {
      for (int minute = 0; minute < 60; minute++) {
        if (minute % 10 == 0) {
          state.commit(
              List.of(
                  new Change(key(revisions), value(revisions, 4_000)),
                  new Change(StoreKeys.history(revisions, 0), new byte[20]),
                  new Change(StoreKeys.key(new byte[] {1}), new byte[20])));
          revisions++;
        }
        nanos += Duration.ofMinutes(1).toNanos();
        if (state.wantsWrite()) {
          state.write();
        }
      }
      if (hour < 24) {
        state.close();
        open();
      }
    }

    awaitAtMost(TableJoin.SPARE_TABLES + OTHER_FILES);
    assertValues(revisions, 4_000);
  }

  @Test
  void tinyTablesThatAStartFindsAreJoinedWithoutAnyWrite() throws RocksDBException {
    writeAFileForEachValue(
        150, MutableColumnFamilyOptions.builder().setEnableBlobFiles(false).build());

    open();

    awaitAtMost(TableJoin.SPARE_TABLES + OTHER_FILES);
    assertValues(150, 100);
  }

  @Test
  void tinyBlobFilesAreMergedAlthoughTheyHaveNoGarbage() throws RocksDBException {
    writeAFileForEachValue(
        150,
        MutableColumnFamilyOptions.builder().setEnableBlobFiles(true).setMinBlobSize(0).build());

    open();

    awaitAtMost(SpaceReclaimer.SPARE_BLOB_FILES + OTHER_FILES);
    assertValues(150, 100);
  }

  @EnabledOnOs(OS.LINUX)
  @Test
  void readingManyFilesKeepsFewOfThemOpen() throws RocksDBException, IOException {
    writeAFileForEachValue(
        100, MutableColumnFamilyOptions.builder().setEnableBlobFiles(false).build());
    state = StateStorage.openBriefly(directory);

    assertValues(100, 100);

    List<Path> open = new ArrayList<>();
    for (File descriptor : new File("/proc/self/fd").listFiles()) {
      open.add(descriptor.getCanonicalFile().toPath());
    }
    Path real = directory.toRealPath();
    assertThat(open).filteredOn(file -> file.startsWith(real)).hasSizeBetween(1, OPEN_FILES);
  }

  private void open() {
    DatabaseOptions options =
        DatabaseOptions.withCompaction(OPEN_FILES, SpaceReserve.NONE, reason -> {});
    state =
        new StateStorage(Database.open(directory, options, new TaskFailures()), null, () -> nanos);
  }

  /** Closes the state, and writes to its database without a {@link SpaceReclaimer}. */
  private void writeAFileForEachValue(int count, MutableColumnFamilyOptions options)
      throws RocksDBException {
    state.close();
    try (DatabaseHandle handle =
            new DatabaseHandle(directory, DatabaseOptions.withoutCompaction(reason -> {}), false);
        FlushOptions flush = new FlushOptions()) {
      handle.rocks.setOptions(handle.values(), options);
      int lastLevel = handle.tables(handle.values()).size() - 1;
      for (int revision = 0; revision < count; revision++) {
        handle.rocks.put(
            handle.values(), handle.options.write, key(revision), value(revision, 100));
        handle.rocks.flush(flush, handle.families);
        handle.merge(handle.values(), handle.tables(handle.values()).get(0), lastLevel, 1 << 20);
      }
    }
    assertThat(files()).hasSizeGreaterThan(count);
  }

  private void awaitAtMost(int count) {
    assertThat(Poll.until(Duration.ofSeconds(20), () -> files().size() <= count))
        .as(() -> "at most " + count + " files: " + files())
        .isTrue();
  }

  private List<String> files() {
    return List.of(directory.toFile().list());
  }

  private void assertValues(int count, int bytes) {
    for (int revision = 0; revision < count; revision++) {
      assertThat(state.get(key(revision))).isEqualTo(value(revision, bytes));
    }
  }

  private static byte[] key(int revision) {
    return StoreKeys.value(revision, 0);
  }

  private static byte[] value(int revision, int bytes) {
    byte[] value = new byte[bytes];
    new Random(revision).nextBytes(value);
    return value;
  }
}
