package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.PaxosSettings;
import synod.paxos.Snapshot;
import synod.platform.concurrent.Poll;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.TransientStorageFailure;
import synod.storage.log.WriteAheadLog;
import synod.storage.task.MaintenanceTask;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore.Change;

class DiskStorageTest {
  static final long LOW_SPACE_BYTES = 128 << 20;

  @TempDir Path directory;

  @Test
  void aFailureToCloseOnePartStillReleasesTheDirectory() throws Exception {
    DiskStorage source = opened("a");
    new KvStateMachine(source.state()).apply(1, noOps(3));
    Snapshot snapshot = taken(source);
    byte[] part = source.snapshots().read(snapshot, 0, (int) snapshot.bytes() - 1).orElseThrow();
    source.close();
    DiskStorage target = opened("b");
    CompletableFuture<Boolean> kept = new CompletableFuture<>();
    target
        .snapshots()
        .write(snapshot, 0, part, bytes -> kept.complete(true), reason -> kept.complete(false));
    assertThat(kept.get(10, TimeUnit.SECONDS)).isTrue();

    // An interrupted thread cannot sync the incomplete file.
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(target::close).hasMessageContaining("cannot close");
    } finally {
      Thread.interrupted();
    }

    opened("b").close();
  }

  @Test
  void aSnapshotIncludesBufferedWritesAndReplacesAnOlderState() throws Exception {
    DiskStorage source = opened("a");
    DiskStorage target = opened("b");
    try {
      new KvStateMachine(source.state()).apply(1, noOps(3));
      new KvStateMachine(target.state()).apply(1, noOps(1));

      Snapshot snapshot = taken(source);
      assertThat(snapshot.slot()).isEqualTo(3);

      byte[] all = source.snapshots().read(snapshot, 0, (int) snapshot.bytes()).orElseThrow();
      CompletableFuture<Boolean> verified = new CompletableFuture<>();
      target.snapshots().write(snapshot, 0, all, kept -> {}, reason -> verified.complete(false));
      target
          .snapshots()
          .verify(snapshot, () -> verified.complete(true), reason -> verified.complete(false));
      assertThat(verified.get(10, TimeUnit.SECONDS)).isTrue();
      target.snapshots().install(snapshot);

      KvStateMachine installed = new KvStateMachine(target.state());
      assertThat(installed.applied()).isEqualTo(3);
      installed.apply(4, noOps(1));
      assertThat(target.snapshots().isDue()).isTrue();
    } finally {
      source.close();
      target.close();
    }

    DiskStorage again = opened("b");
    assertThat(new KvStateMachine(again.state()).applied()).isEqualTo(4);
    assertThat(again.snapshots().isDue()).as("it has none of its own yet").isTrue();
    assertThat(taken(again).slot()).isEqualTo(4);
    assertThat(again.snapshots().isDue()).isFalse();
    again.close();
  }

  @Test
  void aStateThatCouldNotOpenAFileIsReopenedWithAllThatWasFlushed() throws Exception {
    DiskStorage storage = opened("a");
    new KvStateMachine(storage.state()).apply(1, noOps(3));
    storage.state().flush();
    failForWantOfAFile(storage);

    KvStateMachine next = new KvStateMachine(storage.state());
    assertThat(next.applied()).isEqualTo(3);
    next.apply(4, noOps(1));
    storage.close();
    DiskStorage again = opened("a");
    assertThat(new KvStateMachine(again.state()).applied()).isEqualTo(4);
    again.close();
  }

  @Test
  void slotsThatAreFlushedToTheStateAreAlsoWrittenToTheLog() throws Exception {
    DiskStorage storage = opened("a");
    try {
      learn(storage, 1);
      assertThat(durablyChosen(storage)).as("the record waits for another write").isZero();
      storage.state().write();
      assertThat(durablyChosen(storage)).isEqualTo(1);

      learn(storage, 2);
      taken(storage);
      assertThat(durablyChosen(storage)).isEqualTo(2);

      failForWantOfAFile(storage);
      learn(storage, 3);
      storage.state().flush();
      assertThat(durablyChosen(storage)).as("after the state was reopened").isEqualTo(3);
    } finally {
      storage.close();
    }
  }

  @Test
  void whileTheLogHangsASmallFlushIsPostponedAndARequiredOneWaits() throws Exception {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    DiskStorage storage = opened("a");
    try {
      CompletableFuture<Void> flushed;
      try {
        storage.barrier(resumed::join);
        learn(storage, 1);
        storage.state().write();
        flushed = CompletableFuture.runAsync(storage.state()::flush);

        assertThat(flushed)
            .failsWithin(Duration.ofMillis(500))
            .withThrowableOfType(TimeoutException.class);
        try (Stream<Path> files = Files.walk(directory)) {
          assertThat(files).noneMatch(file -> file.toString().endsWith(".sst"));
        }
      } finally {
        resumed.complete(null);
      }
      flushed.get(10, TimeUnit.SECONDS);
    } finally {
      storage.close();
    }
  }

  private static void learn(DiskStorage storage, long slot) {
    KvStateMachine machine = new KvStateMachine(storage.state());
    storage.walAppender().append(List.of(new Entry(slot, Ballot.NONE, Entry.NO_OP)));
    machine.apply(slot, noOps(1));
  }

  private static long durablyChosen(DiskStorage storage) throws Exception {
    CompletableFuture<Void> written = new CompletableFuture<>();
    storage.barrier(() -> written.complete(null));
    written.get(10, TimeUnit.SECONDS);
    return ((WriteAheadLog) storage.acceptorLog()).chosen().upTo();
  }

  @Test
  void aStateWithAnIncompleteCommitIsReopenedWithoutIt() throws Exception {
    DiskStorage storage = opened("a");
    storage.state().stage(List.of(new Change(new byte[] {0}, new byte[0])));
    assertThat(storage.state().get(new byte[] {0})).isNull();
    storage.close();
  }

  /**
   * A database that is reopened after a failure may have lost recent writes. In-memory state from
   * before the failure must not be mixed with the reopened database.
   */
  @Test
  void aStateThatComesBackWithLessIsSoundAndGoesOnFromThere() throws Exception {
    Random random = new Random(7);
    DiskStorage storage = opened("a");
    KvStateMachine machine = new KvStateMachine(storage.state());
    for (int i = 0; i < 5; i++) {
      LongLog.apply(machine, 1 + random.nextInt(30));
      Snapshot earlier = taken(storage);
      for (int more = random.nextInt(4); more >= 0; more--) {
        LongLog.apply(machine, 1 + random.nextInt(10));
        if (random.nextInt(3) == 0) {
          storage.state().flush();
        }
      }
      failForWantOfAFile(storage);
      // Create the directory that an interrupted snapshot installation leaves behind.
      Path node = directory.resolve("a/n1");
      copy(node.resolve("checkpoints/" + earlier.slot() + "/state"), node.resolve("state.new"));

      machine = new KvStateMachine(storage.state());
      assertThat(machine.applied()).isEqualTo(earlier.slot());
      assertThat(LongLog.isIntact(machine)).isTrue();
    }
    LongLog.apply(machine, 20);
    assertThat(LongLog.isIntact(machine)).isTrue();
    KvStateMachine steady = new KvStateMachine(new MemoryStore());
    LongLog.apply(steady, (int) machine.applied());
    assertThat(machine.digest()).isEqualTo(steady.digest());
    storage.close();
  }

  @Test
  void aFailedMergeIsReportedAndRepeatedWithoutAnotherWrite() throws Exception {
    DiskStorage storage = opened("a");
    try {
      new KvStateMachine(storage.state()).apply(1, noOps(3));
      storage.state().flush();
      List<Path> inTheWay = blockNewTables();
      storage.snapshots().dropDeleted(new CompletableFuture<>());
      await(() -> storage.failures().hasFailed(MaintenanceTask.MERGE));
      for (Path file : inTheWay) {
        Files.deleteIfExists(file);
      }

      // The exception restarts the learner, which then opens the state again. A retry is
      // skipped while the log is busy.
      assertThatThrownBy(
              () ->
                  await(
                      () -> {
                        storage.retryFailedTasks();
                        return false;
                      }))
          .isInstanceOf(TransientStorageFailure.class);
      KvStateMachine machine = new KvStateMachine(storage.state());

      await(() -> !storage.failures().hasAnyFailed());
      machine.apply(4, noOps(1));
      storage.state().flush();
    } finally {
      storage.close();
    }
  }

  private static void await(BooleanSupplier condition) {
    assertThat(Poll.until(Duration.ofSeconds(10), condition::getAsBoolean)).isTrue();
  }

  /** Makes a flush fail by occupying the file names that the next SST files would use. */
  private void failForWantOfAFile(DiskStorage storage) throws IOException {
    storage.state().commit(List.of(new Change(new byte[] {0}, new byte[0])));
    List<Path> inTheWay = blockNewTables();
    assertThatThrownBy(() -> storage.state().flush())
        .isInstanceOf(TransientStorageFailure.class)
        .hasMessageFindingMatch("open a file|create a NewWritableFile");
    for (Path file : inTheWay) {
      Files.deleteIfExists(file);
    }
  }

  private List<Path> blockNewTables() throws IOException {
    Path state = directory.resolve("a/n1/state");
    List<Path> inTheWay = new ArrayList<>();
    for (int number = 1; number < 300; number++) {
      Path file = state.resolve("%06d.sst".formatted(number));
      if (!Files.exists(file)) {
        inTheWay.add(Files.createDirectory(file));
      }
    }
    return inTheWay;
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.createDirectory(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()));
      }
    }
  }

  static Snapshot taken(DiskStorage storage) throws Exception {
    CompletableFuture<Snapshot> taken = new CompletableFuture<>();
    storage
        .snapshots()
        .take(
            taken::complete,
            reason -> taken.completeExceptionally(new IllegalStateException(reason)));
    return taken.get(10, TimeUnit.SECONDS);
  }

  private static List<byte[]> noOps(int count) {
    return Collections.nCopies(count, Entry.NO_OP);
  }

  private DiskStorage opened(String data) throws IOException {
    return opened(directory, data);
  }

  static DiskStorage opened(Path directory, String data) throws IOException {
    Files.createDirectories(directory.resolve(data));
    long snapshotAfterBytes = 64 << 20;
    long snapshotFetchRate = 128 << 20;
    DiskStorage storage =
        new DiskStorage(
            new StorageSettings(
                directory.resolve(data).resolve("n1"),
                "synod",
                "n1",
                Optional.empty(),
                snapshotAfterBytes,
                snapshotFetchRate,
                LOW_SPACE_BYTES,
                PaxosSettings.FULL_BUFFER_BYTES,
                DescriptorBudget.ofProcess(100)));
    storage.save(TestRecords.formed(storage.membership(), "cluster"));
    return storage;
  }
}
