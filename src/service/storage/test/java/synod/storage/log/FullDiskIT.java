package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Snapshot;
import synod.storage.SmallDisk;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.StateNode;
import synod.storage.rocksdb.StateStorage;
import synod.store.StoredPosition;

/**
 * Tests snapshots and an acceptor's log on a small RAM disk that fills up. Creating the disk
 * requires root.
 */
class FullDiskIT {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path temporary;
  private SmallDisk mounted;
  private Path disk;
  private StateNode node;

  @BeforeEach
  void mount() throws Exception {
    mounted = SmallDisk.mountIn(temporary);
    disk = mounted.path();
    node = new StateNode(disk.resolve("n1"), "id-1");
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted != null) {
      node.close();
      mounted.close();
    }
  }

  /** Fills the disk until only the given number of bytes is free. */
  private Path fill(int left) throws IOException {
    Path filler = disk.resolve("filler");
    try (OutputStream out = Files.newOutputStream(filler)) {
      byte[] block = new byte[64 << 10];
      while (Files.getFileStore(disk).getUsableSpace() > left) {
        out.write(block);
      }
    }
    return filler;
  }

  @Test
  void aDiskThatIsFullInTheMiddleOfASnapshotLosesNothing() throws Exception {
    for (int i = 0; i < 6; i++) {
      node.applyBytes("k" + i, MEBIBYTE, i);
    }
    Snapshot first = node.checkpoint();
    Map<String, String> flushed = node.content();
    applyMore();
    Map<String, String> content = node.content();
    Path filler = fill(MEBIBYTE);

    assertThatThrownBy(node::checkpoint).isInstanceOf(TransientStorageFailure.class);
    assertThatThrownBy(node.state::flush)
        .isInstanceOf(TransientStorageFailure.class)
        .hasMessageContaining("No space left on device");
    assertThat(node.state.mustBeReopened()).isTrue();
    assertThat(disk.resolve("n1/checkpoints/next.tmp")).doesNotExist();
    assertThat(node.checkpoints.newest()).contains(first);
    assertThat(node.checkpoints.read(first, 0, 1000)).isPresent();
    assertThat(node.content()).isEqualTo(content);

    Files.delete(filler);
    node.reopen();
    assertThat(node.content()).isEqualTo(flushed);
    applyMore(); // The learner replays these entries from the log.
    Snapshot second = node.checkpoint();
    assertThat(second.slot()).isEqualTo(12);
    node.reopen();
    assertThat(node.content()).isEqualTo(content);
    assertThat(node.checkpoints.newest()).contains(second);
  }

  @Test
  void anAcceptorsLogThatFindsNoRoomForAnotherFileGoesOnOnceThereIsSome() throws Exception {
    Path directory = disk.resolve("log");
    Ballot ballot = new Ballot(1, "n1", 7);
    Path filler;
    int written = 0;
    try (WriteAheadLog log = WriteAheadLog.open(directory)) {
      log.write(List.of(new DurableRecord.Promised(ballot)));
      filler = fill(MEBIBYTE);
      List<DurableRecord> next = accepted(ballot, written + 1);
      for (boolean isFull = false; !isFull; ) {
        try {
          log.write(next);
          next = accepted(ballot, ++written + 1);
        } catch (TransientStorageFailure full) {
          assertThat(full).hasMessageContaining("No space left on device");
          isFull = true;
        }
      }
      assertThat(log.entries(1, Integer.MAX_VALUE)).hasSize(written);
      Files.delete(filler);
      log.write(next);
    }
    try (WriteAheadLog log = WriteAheadLog.open(directory)) {
      assertThat(log.entries(1, Integer.MAX_VALUE)).hasSize(written + 1);
    }
  }

  @Test
  void aStateThatCannotBeOpenedOnAFullDiskIsOpenedOnceThereIsRoom() throws Exception {
    applyMore();
    node.state.close();
    Path filler = fill(64 << 10);
    assertThatThrownBy(() -> Files.write(disk.resolve("rest"), new byte[MEBIBYTE]))
        .isInstanceOf(IOException.class);
    Path state = node.path.resolve(StateStorage.DIRECTORY);

    StorageRefusedException refusal =
        assertThrows(StorageRefusedException.class, () -> StateStorage.open(state));
    assertThat(TransientStorageFailure.or("", refusal)).isInstanceOf(TransientStorageFailure.class);
    // With slightly more free space, RocksDB fails at a later step, when it writes its options
    // file.
    for (int free = 4 << 10; free <= 16 << 10; free += 4 << 10) {
      try (RandomAccessFile file = new RandomAccessFile(filler.toFile(), "rw")) {
        file.setLength(file.length() - (4 << 10));
      }
      try (StateStorage opened = StateStorage.open(state)) {
        assertThat(StoredPosition.read(opened).applied()).isEqualTo(6);
      } catch (StorageRefusedException e) {
        assertThat(TransientStorageFailure.or("", e))
            .as(e.getMessage())
            .isInstanceOf(TransientStorageFailure.class);
      }
    }

    Files.delete(filler);
    node.reopen();
    assertThat(node.applied()).isEqualTo(6);
  }

  private void applyMore() {
    for (int i = 0; i < 6; i++) {
      node.applyBytes("l" + i, MEBIBYTE, i);
    }
  }

  private static List<DurableRecord> accepted(Ballot ballot, long slot) {
    return List.of(new DurableRecord.Accepted(new Entry(slot, ballot, new byte[MEBIBYTE])));
  }
}
