package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.paxos.Entry;
import synod.paxos.Snapshot;
import synod.store.KvStateMachine;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;

/** Deleted data is reclaimed on a disk that has no room for a copy of the remaining data. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ReclaimOnFullDiskIT {
  private static final long MIB = 1 << 20;

  @TempDir Path temporary;
  private SmallDisk disk;
  private DiskStorage storage;

  @BeforeEach
  void open() throws IOException {
    disk = SmallDisk.mountIn(temporary);
    disk.leaveFree(2_000 * MIB);
    storage = DiskStorageTest.opened(disk.path(), "a");
    new KvStateMachine(storage.state()).apply(1, List.of(Entry.NO_OP));
  }

  @AfterEach
  void close() throws IOException {
    if (storage != null) {
      storage.close();
      disk.close();
    }
  }

  /** Small values are stored in tables, and large values in blob files. */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 100_000})
  void mergesStayAboveTheReserveAndNeedNoLaterSlot(int valueBytes) throws IOException {
    int count = fill(600 * MIB, valueBytes);
    disk.leaveFree(300 * MIB);

    CompletableFuture<Void> merged = deleteEveryThird(count);
    long least = Long.MAX_VALUE;
    while (!merged.isDone()) {
      least = Math.min(least, disk.freeBytes());
      LockSupport.parkNanos(1_000_000);
    }

    merged.join();
    assertThat(least).isGreaterThan(DiskStorageTest.LOW_SPACE_BYTES);
    assertThat(disk.freeBytes()).isGreaterThan(480 * MIB);
    assertThat(storage.snapshots().newest()).map(Snapshot::slot).contains(1L);
    for (int i = 0; i < count; i += 7) {
      assertThat(storage.state().get(StoreKeys.value(i, 0)) == null).isEqualTo(i % 3 == 0);
    }
  }

  @Test
  void aMergeWithoutRoomSaysWhatItNeedsAndWritesContinue() throws IOException {
    int count = fill(100 * MIB, 2_000);
    disk.leaveFree(DiskStorageTest.LOW_SPACE_BYTES + 30 * MIB);

    assertThatThrownBy(deleteEveryThird(count)::join).hasMessageContaining("the disk must have");
    // This leaves more unmerged tables than a writer normally tolerates.
    for (int i = 0; i < 70; i++) {
      storage.state().commit(List.of(new OrderedStore.Change(StoreKeys.value(1, 0), null)));
      storage.state().flush();
    }
    assertThat(disk.freeBytes()).isGreaterThan(DiskStorageTest.LOW_SPACE_BYTES);

    disk.leaveFree(300 * MIB);
    merge().join();
    assertThat(disk.freeBytes()).isGreaterThan(325 * MIB);
  }

  /** Writes random values, merges them, and takes a snapshot. Returns the number of values. */
  private int fill(long bytes, int valueBytes) {
    SplittableRandom random = new SplittableRandom(1);
    int count = (int) (bytes / valueBytes);
    for (int i = 0; i < count; i++) {
      byte[] value = new byte[valueBytes];
      random.nextBytes(value);
      storage.state().commit(List.of(new OrderedStore.Change(StoreKeys.value(i, 0), value)));
      if (storage.state().wantsWrite()) {
        storage.state().write();
      }
    }
    merge().join();
    CompletableFuture<Snapshot> taken = new CompletableFuture<>();
    storage
        .snapshots()
        .take(taken::complete, reason -> taken.completeExceptionally(new IOException(reason)));
    taken.join();
    return count;
  }

  private CompletableFuture<Void> deleteEveryThird(int count) {
    for (int i = 0; i < count; i += 3) {
      storage.state().commit(List.of(new OrderedStore.Change(StoreKeys.value(i, 0), null)));
    }
    return merge();
  }

  private CompletableFuture<Void> merge() {
    CompletableFuture<Void> merged = new CompletableFuture<>();
    storage.snapshots().dropDeleted(merged);
    return merged;
  }
}
