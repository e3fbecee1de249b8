package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.platform.concurrent.Poll;
import synod.storage.DataDirectory;
import synod.storage.Directories;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.DirectorySize;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.task.TaskFailures;
import synod.store.backend.OrderedStore;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.StoreReader.Cursor;

class StateStorageIT {
  @TempDir Path temporary;
  private DataDirectory directory;
  private StateStorage storage;

  @BeforeEach
  void open() {
    directory = DataDirectory.open(path(), "synod", "n1");
    storage = directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE);
  }

  @AfterEach
  void close() {
    storage.close();
    directory.close();
  }

  @Test
  void commitsAreReadAtOnceAndAfterReopening() {
    commit("a", "1", "b", "2", "c", "3");
    commit("b", null, "a", "4", "d", "");
    for (int i = 0; i < 2; i++) {
      assertThat(get("a")).isEqualTo("4");
      assertThat(get("b")).isNull();
      assertThat(get("d")).isEmpty();
      assertThat(scan("", "z")).containsExactly("a=4", "c=3", "d=");
      close();
      open();
    }
  }

  @Test
  void aCopyDoesNotReadTheManifestIntoTheHeap() throws IOException {
    // The manifest contains the first and the last key of each table.
    String key = "k".repeat(2 << 20);
    commit(key + "1", "1", key + "2", "2");
    Path copy = Files.createDirectory(temporary.resolve("copy"));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    try (PinnedFiles pinned = storage.pin().get()) {
      long before = threads.getCurrentThreadAllocatedBytes();
      pinned.copyTo(copy);
      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(key.length());
    }

    assertThat(Files.size(Manifest.current(copy).file())).isGreaterThan(2L * key.length());
    try (StateStorage copied = StateStorage.openBriefly(copy)) {
      assertThat(copied.get((key + "2").getBytes(StandardCharsets.UTF_8))).containsExactly('2');
    }
  }

  @Test
  void aScanIsInTheOrderOfUnsignedBytesAndEndsBeforeItsEnd() {
    storage.commit(
        List.of(
            new Change(new byte[] {(byte) 0xff}, new byte[0]),
            new Change(new byte[] {0x7f}, new byte[0]),
            new Change(new byte[] {(byte) 0x80, 0}, new byte[0]),
            new Change(new byte[] {(byte) 0x80}, new byte[0])));
    List<String> keys = new ArrayList<>();
    try (Cursor cursor = storage.scan(new byte[0], new byte[] {(byte) 0xff})) {
      while (cursor.next()) {
        keys.add(java.util.HexFormat.of().formatHex(cursor.key()));
      }
      assertThat(cursor.next()).isFalse();
      assertThatThrownBy(cursor::key).isInstanceOf(IllegalStateException.class);
      cursor.seek(new byte[] {0x7f, 1});
      assertThat(cursor.next()).isTrue();
      assertThat(cursor.key()).containsExactly(0x80);
    }
    assertThat(keys).containsExactly("7f", "80", "8000");
  }

  /**
   * Every blob file still contains a live value, so deleting only whole files would free no space.
   */
  @Test
  void theSpaceOfDeletedValuesIsFreed() {
    String value = incompressible(100_000);
    for (int i = 0; i < 700; i++) {
      commit(name("v", i), value);
    }
    storage.flush();
    assertThat(Directories.files(database(), ".*\\.blob")).hasSizeGreaterThan(3);
    for (int i = 0; i < 700; i++) {
      if (i % 20 != 0) {
        commit(name("v", i), null);
      }
    }
    StateNode.awaitSize(storage, path(), 25_000_000);
    close();
    open();
    assertThat(scan("", "z")).hasSize(35).allMatch(entry -> entry.endsWith(value));
  }

  /** Each value is incompressible on its own, so only blocks of several values can shrink. */
  @Test
  void similarValuesAreCompressedTogetherAlsoByAMerge() {
    String shared = incompressible(5_000);
    for (int i = 0; i < 1_000; i++) {
      commit(name("v", i), i + shared);
    }
    storage.flush();
    assertThat(stateBytes()).isLessThan(1_500_000);

    for (int i = 0; i < 1_000; i += 2) {
      commit(name("v", i), null);
    }
    StateNode.awaitSize(storage, path(), 750_000);
    assertThat(get(name("v", 7))).isEqualTo(7 + shared);
  }

  @Test
  void base64ShrinksInTheLastLevelAndADamagedBlockIsFound() {
    commit("v", incompressible(1_000_000));
    storage.flush();
    StateNode.awaitSize(storage, path(), 900_000);
    close();
    Path table = Directories.only(database(), ".*\\.sst");
    byte[] content = Directories.read(table);
    content[1_000] ^= 1;
    Directories.write(table, content);
    open();

    assertThatThrownBy(() -> get("v")).matches(StorageFailure::isDamage);
  }

  @Test
  void largeValuesAreCompressed() {
    commit("v", "v".repeat(5 << 20));
    storage.flush();

    assertThat(Directories.only(database(), ".*\\.blob").toFile().length()).isLessThan(1 << 20);
  }

  @Test
  void mediumValuesThatLookRandomAreStoredInBlobFiles() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      byte[] value = new byte[5_000];
      random.nextBytes(value);
      storage.commit(List.of(new Change(bytes(name("v", i)), value)));
    }
    storage.flush();

    assertThat(Directories.only(database(), ".*\\.blob").toFile().length())
        .isGreaterThan(5_000_000);
  }

  /** Two small tables do not start a compaction of RocksDB's own. */
  @Test
  void theSpaceOfDeletedLargeValuesIsFreedWithoutBeingAskedFor() {
    commit("v", incompressible(5 << 20));
    storage.flush();
    commit("v", null);
    storage.flush();

    assertThat(Poll.until(Duration.ofSeconds(20), () -> stateBytes() < 1 << 20))
        .as("the blob file is deleted")
        .isTrue();
  }

  private long stateBytes() {
    return DirectorySize.byPart(path()).get("state");
  }

  private static String incompressible(int length) {
    byte[] random = new byte[length];
    new Random(1).nextBytes(random);
    return Base64.getEncoder().encodeToString(random).substring(0, length);
  }

  @Test
  void aSlowWriterLeavesNoSmallBlobFiles() {
    for (int i = 0; i < 10; i++) {
      commit(name("v", i), "v".repeat(UnflushedValues.LARGE_BYTES));
      storage.flush();
    }
    assertThat(Directories.files(database(), ".*\\.blob")).isEmpty();
  }

  @Test
  void aSnapshotKeepsItsContentsUntilItOrTheStateIsClosed() {
    commit("a", "1", "v", "1");
    OrderedStore.Snapshot snapshot = storage.snapshot();
    commit("a", null, "v", "2");
    storage.dropDeleted(new CompletableFuture<>());
    storage.flush();
    assertThat(snapshot.get(bytes("v"))).isEqualTo(bytes("1"));
    assertThat(rest(snapshot.scan(bytes(""), bytes("z")))).containsExactly("a=1", "v=1");
    snapshot.close();
    snapshot.close();
    assertThatThrownBy(() -> snapshot.get(bytes("v"))).isInstanceOf(IllegalStateException.class);

    OrderedStore.Snapshot left = storage.snapshot();
    storage.close();
    assertThatThrownBy(() -> left.get(bytes("v"))).isInstanceOf(StorageFailure.class);
    left.close();
  }

  @Test
  void aSnapshotContainsExactlyTheEarlierCommitsWhetherOrNotTheyWereWritten() {
    List<OrderedStore.Snapshot> snapshots = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      commit("a", "" + i, "k" + i, "x", "k" + (i - 1), null);
      snapshots.add(storage.snapshot());
    }
    snapshots.get(1).close();

    for (int i : new int[] {2, 0, 5, 3, 4}) {
      assertThat(rest(snapshots.get(i).scan(bytes(""), bytes("z"))))
          .containsExactly("a=" + i, "k" + i + "=x");
      commit("a", "later");
    }
    assertThatThrownBy(() -> snapshots.get(1).get(bytes("a")))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void readersSeeTheirOwnCommitWhileTheOwnerCommitsAndFlushes() {
    ExecutorService readers = Executors.newFixedThreadPool(3);
    List<Future<?>> reads = new ArrayList<>();
    for (int i = 0; i < 5_000; i++) {
      byte[] value = bytes("" + i);
      storage.commit(List.of(new Change(bytes("a"), value), new Change(bytes("v"), value)));
      OrderedStore.Snapshot snapshot = storage.snapshot();
      Runnable read =
          () -> {
            try (snapshot) {
              assertThat(snapshot.get(bytes("a"))).isEqualTo(value);
              assertThat(snapshot.get(bytes("v"))).isEqualTo(value);
            }
          };
      reads.add(readers.submit(i % 3 == 0 ? snapshot::close : read));
      if (i % 1_000 == 0) {
        storage.write();
      }
    }
    readers.shutdown();

    reads.forEach(read -> assertThat(read).succeedsWithin(Duration.ofSeconds(30)));
    close();
    open();
    assertThat(get("a")).isEqualTo("4999");
  }

  /** The log is trimmed up to a checkpoint, so a checkpoint must not lack any earlier commit. */
  @Test
  void theFilesOfACheckpointContainTheCommitsThatWereStillQueued() {
    commit("a", "1", "v", "1");
    Supplier<PinnedFiles> pinned = storage.pin();
    commit("a", "2");
    pinned.get().close();

    try (StateStorage crashed = StateStorage.open(Directories.copy(database(), copied()))) {
      assertThat(rest(crashed.scan(bytes(""), bytes("z")))).containsExactly("a=1", "v=1");
    }
  }

  @Test
  void theCommitAfterABacklogEmptiesTheQueue() {
    int commits = 0;
    while (!storage.isBacklogged()) {
      commit("v" + commits++, "v".repeat(1_000));
    }
    assertThat(commits * 1_000L).isBetween(500_000L, StateStorage.MAX_QUEUED_BYTES);

    commit("a", "1");
    assertThat(storage.isBacklogged()).isFalse();
  }

  @Test
  void aWriteIsDueByBytesAndByTime() {
    AtomicLong nanos = new AtomicLong();
    Database.createIfMissing(copied());
    try (StateStorage timed =
        new StateStorage(
            Database.open(
                copied(),
                DatabaseOptions.withCompaction(100, SpaceReserve.NONE, reason -> {}),
                new TaskFailures()),
            null,
            nanos::get)) {
      timed.commit(List.of(new Change(bytes("a"), bytes("1"))));
      assertThat(timed.wantsWrite()).isFalse();
      nanos.addAndGet(StateStorage.WRITE_AGE.toNanos());
      assertThat(timed.wantsWrite()).isTrue();
      timed.write();
      nanos.addAndGet(StateStorage.WRITE_AGE.toNanos());
      assertThat(timed.wantsWrite()).isFalse();
      timed.commit(List.of(new Change(bytes("v"), new byte[(int) StateStorage.WRITE_BYTES])));
      assertThat(timed.wantsWrite()).isTrue();
    }
  }

  /** Mimics the history of changes, where new keys are appended and the oldest keys are deleted. */
  @Test
  void shortLivedKeysDoNotPileUp() {
    String change = "v".repeat(60_000);
    String value = "v".repeat(1000);
    for (int i = 0; i < 9000; i++) {
      commit(name("change", i), change, name("change", i - 1500), null);
      String[] keys = new String[120];
      for (int k = 0; k < keys.length; k += 2) {
        keys[k] = name("key", (i * 60 + k) % 10_000);
        keys[k + 1] = value;
      }
      commit(keys);
    }
    long deadline = System.nanoTime() + 20_000_000_000L;
    while (DirectorySize.byPart(path()).get("state") > 300_000_000) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      LockSupport.parkNanos(10_000_000);
    }
    assertThat(scan("change", "d")).hasSize(1500);
  }

  private static String name(String prefix, int number) {
    return String.format("%s%05d", prefix, number);
  }

  @Test
  void writesDuringAMergeAreKept() {
    for (int i = 100; i < 200; i++) {
      commit("k" + i, "v".repeat(100_000));
      commit("k" + (i - 50), null);
      storage.dropDeleted(new CompletableFuture<>());
    }
    close();
    open();
    assertThat(scan("", "z")).hasSize(50);
  }

  @Test
  void aCursorSeesTheStateAsItWas() {
    commit("a", "1", "b", "1");
    try (Cursor cursor = storage.scan(bytes(""), bytes("z"))) {
      commit("a", "2", "b", null, "c", "2");
      storage.flush();
      assertThat(rest(cursor)).containsExactly("a=1", "b=1");
    }
    assertThat(scan("", "z")).containsExactly("a=2", "c=2");
  }

  @Test
  void closingInvalidatesOpenCursorsWithoutHarm() {
    commit("a", "1");
    Cursor cursor = storage.scan(bytes(""), bytes("z"));
    assertThat(cursor.next()).isTrue();
    storage.close();
    assertThatThrownBy(cursor::next).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(cursor::value).isInstanceOf(StorageFailure.class);
    cursor.close();
    assertThatThrownBy(() -> get("a")).isInstanceOf(StorageFailure.class);
    assertThatThrownBy(() -> commit("a", "2")).isInstanceOf(StorageFailure.class);
  }

  @Test
  void aCursorOnceClosedFailsWithoutHarm() {
    Cursor cursor = storage.scan(bytes(""), bytes("z"));
    cursor.close();
    cursor.close();
    assertThatThrownBy(cursor::next).isInstanceOf(IllegalStateException.class);
  }

  /**
   * The commit's steps are larger than RocksDB's default memtable, and are written while a flush is
   * in progress.
   */
  @Test
  void anIncompleteCommitSurvivesNeitherACrashNorClosing() {
    commit("a", "1", "v", "1");
    Supplier<PinnedFiles> pinned = storage.pin();
    for (int i = 0; i < 80; i++) {
      storage.stage(
          List.of(new Change(bytes("a"), null), new Change(bytes("v" + i), new byte[1 << 20])));
    }
    pinned.get().close();
    assertThat(get("a")).isNull();
    assertThat(storage.mustBeReopened()).isTrue();
    assertThatThrownBy(storage::flush).isInstanceOf(IllegalStateException.class);
    try (StateStorage crashed = StateStorage.open(Directories.copy(database(), copied()))) {
      assertThat(rest(crashed.scan(bytes(""), bytes("z")))).containsExactly("a=1", "v=1");
    }
    close();
    open();
    assertThat(scan("", "z")).containsExactly("a=1", "v=1");
  }

  @Test
  void closingOnAnotherThreadWaitsForAChangeInProgress() throws InterruptedException {
    Thread closer = new Thread(() -> storage.close());
    LongSupplier closesMeanwhile =
        () -> {
          closer.start();
          while (closer.isAlive() && closer.getState() != Thread.State.BLOCKED) {
            Thread.yield();
          }
          return 0;
        };
    storage.close();
    storage =
        new StateStorage(
            Database.open(
                database(),
                DatabaseOptions.withCompaction(100, SpaceReserve.NONE, reason -> {}),
                new TaskFailures()),
            null,
            closesMeanwhile);

    storage.commit(List.of(new Change(bytes("a"), bytes("1"))));

    closer.join();
    storage = directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE);
    assertThat(get("a")).isEqualTo("1");
  }

  /** Writes enough data to cause several flushes. */
  @Test
  void muchStateIsKept() {
    byte[] value = new byte[1 << 20];
    for (int i = 0; i < 60; i++) {
      value[0] = (byte) i;
      storage.commit(List.of(new Change(bytes("k" + i), value)));
      commit("applied", String.valueOf(i));
    }
    close();
    open();
    assertThat(get("applied")).isEqualTo("59");
    for (int i = 0; i < 60; i++) {
      assertThat(storage.get(bytes("k" + i))[0]).isEqualTo((byte) i);
    }
  }

  /**
   * A flush takes effect when its records are written to the manifest. A power failure may tear
   * that write.
   */
  @Test
  void aFlushThatWasCutShortLosesBothColumnFamilies() {
    commit("a", "1", "v", "1");
    storage.flush();
    byte[] mark = Directories.read(database().resolve(AcknowledgedMark.FILE));
    long durable = Directories.only(database(), "MANIFEST-.*").toFile().length();
    commit("a", "2", "v", "2");
    storage.flush();
    byte[] intact = Directories.read(Directories.only(database(), "MANIFEST-.*"));
    for (int at = (int) durable; at < intact.length; at += 61) {
      Path copy = Directories.copy(database(), copied());
      Directories.write(copy.resolve(AcknowledgedMark.FILE), mark);
      Directories.write(Directories.only(copy, "MANIFEST-.*"), java.util.Arrays.copyOf(intact, at));
      try (StateStorage after = StateStorage.open(copy)) {
        assertThat(read(after, "a")).isIn("1", "2").isEqualTo(read(after, "v"));
      }
    }
  }

  @Test
  void flushedCommitsAreNotLostSilently() throws IOException {
    commit("a", "1", "v", "v".repeat(5 << 20));
    storage.flush();
    Path manifest = Directories.only(Directories.copy(database(), copied()), "MANIFEST-.*");
    byte[] intact = Directories.read(manifest);
    Directories.write(manifest, java.util.Arrays.copyOf(intact, intact.length - 1));
    assertThatThrownBy(() -> StateStorage.open(copied()))
        .isInstanceOf(StorageRefusedException.class)
        .hasMessageContainingAll(copied().toString(), "damaged or cut off");
    for (String kind : List.of(".*\\.sst", ".*\\.blob")) {
      Path lost = Directories.files(Directories.copy(database(), copied()), kind).get(0);
      Files.delete(lost);
      assertThatThrownBy(() -> StateStorage.open(copied()))
          .isInstanceOf(StorageRefusedException.class)
          .hasMessageContaining(lost.getFileName().toString());
    }
  }

  @Test
  void aStoppedNodesStateCanBeReadButNotWritten() {
    commits(1, 5);
    close();
    try (StateStorage stopped = DataDirectory.openStateReadOnly(path())) {
      assertThat(read(stopped, "applied")).isEqualTo("5");
      assertThatThrownBy(() -> stopped.commit(List.of(new Change(bytes("a"), bytes("b")))))
          .isInstanceOf(StorageFailure.class);
    }
    open();
    assertThat(get("applied")).isEqualTo("5");
    assertThatThrownBy(() -> DataDirectory.openStateReadOnly(temporary.resolve("missing")))
        .isInstanceOf(StorageRefusedException.class);
  }

  private void commits(int from, int to) {
    for (int i = from; i <= to; i++) {
      commit("k" + i, "v" + i, "applied", String.valueOf(i));
    }
  }

  private Path path() {
    return temporary.resolve("n1");
  }

  private Path database() {
    return path().resolve("state");
  }

  private Path copied() {
    return temporary.resolve("copy");
  }

  private void commit(String... keysAndValues) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      String value = keysAndValues[i + 1];
      changes.add(new Change(bytes(keysAndValues[i]), value == null ? null : bytes(value)));
    }
    storage.commit(changes);
    if (storage.wantsWrite()) {
      storage.write();
    }
  }

  private String get(String key) {
    return read(storage, key);
  }

  private static String read(OrderedStore store, String key) {
    byte[] value = store.get(bytes(key));
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  private List<String> scan(String from, String to) {
    try (Cursor cursor = storage.scan(bytes(from), bytes(to))) {
      return rest(cursor);
    }
  }

  private static List<String> rest(Cursor cursor) {
    List<String> entries = new ArrayList<>();
    while (cursor.next()) {
      String key = new String(cursor.key(), StandardCharsets.UTF_8);
      entries.add(key + "=" + new String(cursor.value(), StandardCharsets.UTF_8));
    }
    return entries;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
