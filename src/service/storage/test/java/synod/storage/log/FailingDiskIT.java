package synod.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.DurableRecord.Accepted;
import synod.paxos.DurableRecord.Promised;
import synod.paxos.Entry;
import synod.paxos.PaxosSettings;
import synod.storage.DataDirectory;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.StorageFailure;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateStorage;
import synod.store.backend.OrderedStore.Change;
import synod.testsupport.Programs;

/** Tests a real disk write that fails partway through, in a separate process. */
@Timeout(60)
class FailingDiskIT {
  /**
   * The file size limit: larger than the unpacked native library, but smaller than the write that
   * must fail.
   */
  private static final long LIMIT = 20 << 20;

  private static final int MEBIBYTE = 1 << 20;
  private static final int TOO_MUCH = 30;

  @TempDir Path temporary;

  @Test
  void aWriteThatTheDiskRefusesIsFinalAndNeverAcknowledged() throws Exception {
    Path path = temporary.resolve("n1");
    assertThat(run(AcceptorWriter.class, path))
        .containsExactly("durable 1", "failed once", "refused again")
        .as("slot 1 is acknowledged, what came after the failure is not");
    try (DataDirectory directory = open(path);
        WriteAheadLog wal = directory.openAcceptor()) {
      assertThat(wal.lastSlot()).isEqualTo(1);
      wal.write(List.of(new Accepted(entry(2, 10))));
    }
  }

  @Test
  void aCommitThatTheDiskRefusesIsFinal() throws Exception {
    Path path = temporary.resolve("n1");
    assertThat(run(StateWriter.class, path)).containsExactly("failed", "failed");
    try (DataDirectory directory = open(path);
        StateStorage storage =
            directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE)) {
      assertThat(storage.get(key(0))).hasSize(10);
      for (int i = 1; i <= TOO_MUCH; i++) {
        assertThat(storage.get(key(i))).isNull();
      }
    }
  }

  private static List<String> run(Class<?> main, Path path) throws Exception {
    Process process = Programs.startWithFileLimit(LIMIT, main, path.toString());
    try {
      return process.inputReader().lines().toList();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  static final class AcceptorWriter {
    public static void main(String[] arguments) throws Exception {
      WriteAheadLog wal = open(Path.of(arguments[0])).openAcceptor();
      CountDownLatch failed = new CountDownLatch(1);
      WalWriter writer =
          new WalWriter(
              "log",
              wal,
              PaxosSettings.FULL_BUFFER_BYTES,
              cause -> {
                System.out.println(cause instanceof StorageFailure ? "failed once" : "" + cause);
                failed.countDown();
              },
              (writes, records, nanos) -> {});
      List<DurableRecord> large = new ArrayList<>();
      for (int slot = 2; slot < 5; slot++) {
        large.add(new Accepted(entry(slot, MEBIBYTE)));
      }
      Ballot ballot = entry(1, 0).ballot();
      CountDownLatch durable = new CountDownLatch(1);
      writer.write(
          List.of(new Promised(ballot), new Accepted(entry(1, 10))),
          () -> {
            System.out.println("durable 1");
            durable.countDown();
          });
      // Without this wait, both writes would be batched and would fail together.
      durable.await();
      // The log file is already at its full size, so the limit can be lowered now.
      limitFilesOfThisProcess(MEBIBYTE);
      writer.write(large, () -> System.out.println("durable, although it was refused"));
      writer.barrier(() -> System.out.println("behind a failed write"));
      failed.await();
      try {
        wal.write(List.of(new Accepted(entry(2, 10))));
      } catch (StorageFailure e) {
        System.out.println("refused again");
      }
      Runtime.getRuntime().halt(0);
    }
  }

  private static void limitFilesOfThisProcess(int bytes) throws Exception {
    String pid = "" + ProcessHandle.current().pid();
    Process limit = new ProcessBuilder("prlimit", "--pid", pid, "--fsize=" + bytes).start();
    assertThat(limit.waitFor()).isZero();
  }

  static final class StateWriter {
    public static void main(String[] arguments) {
      StateStorage storage =
          open(Path.of(arguments[0])).openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE);
      storage.commit(List.of(new Change(key(0), new byte[10])));
      storage.flush();
      List<Change> large = new ArrayList<>();
      for (int i = 1; i <= TOO_MUCH; i++) {
        large.add(new Change(key(i), new byte[MEBIBYTE]));
      }
      for (List<Change> changes : List.of(large, Collections.singletonList(large.get(0)))) {
        try {
          storage.commit(changes);
          storage.flush();
        } catch (StorageFailure e) {
          System.out.println("failed");
        }
      }
      Runtime.getRuntime().halt(0);
    }
  }

  private static DataDirectory open(Path path) {
    return DataDirectory.open(path, "synod", "n1");
  }

  private static byte[] key(int i) {
    return new byte[] {'k', (byte) i};
  }

  private static Entry entry(long slot, int bytes) {
    return new Entry(slot, new Ballot(1, "n1", 7), new byte[bytes]);
  }
}
