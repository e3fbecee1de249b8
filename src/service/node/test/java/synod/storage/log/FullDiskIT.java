package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.TestCluster;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Snapshot;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.rocksdb.StateNode;
import synod.storage.rocksdb.StateStorage;
import synod.store.StoredPosition;
import synod.testsupport.Background;

/**
 * Tests snapshots and an acceptor's log on a small RAM disk that fills up. Creating the disk
 * requires root.
 */
class FullDiskIT {
  private static final int MEBIBYTE = 1 << 20;

  @TempDir Path temporary;
  private Path disk;
  private boolean mounted;
  private StateNode node;

  @BeforeEach
  void mount() throws Exception {
    disk = Files.createDirectory(temporary.resolve("disk"));
    String problem = run("mount", "-t", "tmpfs", "-o", "size=96m", "synod-test", disk.toString());
    if (!problem.isEmpty()) {
      abort("no small disk can be made here, so full ones are not tested: " + problem);
    }
    mounted = true;
    node = new StateNode(disk.resolve("n1"), "id-1");
  }

  @AfterEach
  void unmount() throws Exception {
    if (mounted) {
      node.close();
      assertThat(run("umount", "--lazy", disk.toString())).isEmpty();
    }
  }

  /**
   * @return the command's output if the command failed
   */
  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    return process.waitFor() == 0 ? "" : said + " (exit code " + process.exitValue() + ")";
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
    try (AcceptorStorage log = AcceptorStorage.open(directory)) {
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
    try (AcceptorStorage log = AcceptorStorage.open(directory)) {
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

  @Test
  void aNodeThatStartsOnAFullDiskServesOnceThereIsRoom() throws Exception {
    Path data = Files.createDirectory(disk.resolve("cluster"));
    Command put = new Command.Put(new byte[] {1}, new byte[0], Command.Condition.NONE, false);
    try (TestCluster cluster =
        new TestCluster(data, 1, "synod.limits.low-space-bytes = 0").startAll()) {
      assertThat(cluster.send("n1", put).join()).isInstanceOf(Outcome.Written.class);
      cluster.stop("n1");
      Path filler = disk.resolve("filler");
      assertThatThrownBy(() -> Files.write(filler, new byte[96 * MEBIBYTE]))
          .isInstanceOf(IOException.class);

      CompletableFuture<?> started = Background.supply(() -> cluster.start("n1"));
      assertThatThrownBy(() -> started.get(1500, TimeUnit.MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      Files.delete(filler);

      started.join();
      TestCluster.await(() -> cluster.status("n1").ready(), "the node is ready");
      assertThat(((Outcome.Written) cluster.send("n1", put).join()).result())
          .isEqualTo(new Result.Applied(3, 2, null));
    }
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
