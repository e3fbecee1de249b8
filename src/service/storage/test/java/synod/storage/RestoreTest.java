package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.NodeRecord;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.storage.backup.BackupFile;
import synod.storage.backup.TestBackups;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.file.TransientStorageFailure;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateNode;
import synod.storage.rocksdb.StateStorage;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;
import synod.store.Renumbering;
import synod.store.Renumbering.Revisions;
import synod.store.StoredPosition;

class RestoreTest {
  @TempDir Path temporary;
  private Path backup;
  private KeyValue content;
  private Path data;

  @BeforeEach
  void makeABackup() {
    data = temporary.resolve("new");
    backup = temporary.resolve("backup");
    InMemoryReplica old = new InMemoryReplica();
    old.client().put("a", "1");
    content = old.get("a");
    Directories.write(backup, TestBackups.of(old.store));
  }

  @Test
  void aNewNodeGoesOnWhereTheBackupEnds() {
    String origin = BackupFile.verify(backup).summary().fingerprint();
    restore();
    try (DataDirectory directory = open();
        WriteAheadLog wal = directory.openAcceptor();
        StateStorage state =
            directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE)) {
      assertThat(directory.identity().membership().stage()).isEqualTo(NodeRecord.Stage.EMPTY);
      assertThat(directory.identity().clusterId()).isEmpty();
      assertThat(directory.identity().membership().restoredFrom()).isEqualTo(origin);
      assertThat(StoredPosition.read(state).applied()).isEqualTo(2);
      assertThat(wal.trimmedBelow()).isEqualTo(3);
      Renumbering.applyIfPending(state, 1_000);
      assertThat(StoredPosition.read(state).revision()).isEqualTo(1_000_000);
      directory.identity().save(TestRecords.formed(directory.identity().membership(), "id-2"));
    }
    try (StateNode node = new StateNode(data, "id-2")) {
      Query.Answer answer =
          new KvStateMachine(node.state).read(new Query.Get(InMemoryReplica.bytes("a")));
      assertThat(((Query.KeyAnswer) answer).found()).isEqualTo(content);
      node.apply("c", "3");
      assertThat(node.checkpoint().slot()).isEqualTo(3);
    }
    try (DataDirectory directory = open()) {
      assertThat(directory.identity().membership().restoredFrom()).isEqualTo(origin);
    }
  }

  @Test
  void aBackupIsNotRestoredWhereANodeHasRun() {
    open().close();
    assertThatThrownBy(this::restore)
        .isInstanceOf(StorageRefusedException.class)
        .hasMessageContainingAll(data.toString(), "not empty", "identity");
    open().close();
  }

  @Test
  void noNodeStartsOnARestoreThatWasInterrupted() {
    List<String> steps = new ArrayList<>();
    restore(steps::add);
    assertThat(steps).startsWith("begin", "clear", "load").endsWith("identify", "end");
    for (String at : steps) {
      Directories.delete(data);
      assertThatThrownBy(() -> restore(step -> stop(at, step))).hasMessage("stopped");
      if (at.equals("begin")) {
        continue;
      }
      assertThatThrownBy(this::open)
          .as(at)
          .isInstanceOf(StorageRefusedException.class)
          .hasMessageContainingAll(data.toString(), "interrupted", "run \"synod restore\" again");
      assertThatThrownBy(() -> DataDirectory.openStateReadOnly(data).close())
          .isInstanceOf(StorageRefusedException.class);
      restore();
      try (DataDirectory directory = open();
          StateStorage state =
              directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE)) {
        assertThat(StoredPosition.read(state).applied()).isEqualTo(2);
      }
    }
  }

  @Test
  void aRestoreThatRunsOutOfSpaceSaysSoAndNoNodeStartsOnIt() {
    RuntimeException full = new TransientStorageFailure("No space left on device", null);

    assertThatThrownBy(
            () ->
                restore(
                    step -> {
                      if (step.equals("mark")) {
                        throw full;
                      }
                    }))
        .isInstanceOf(StorageRefusedException.class)
        .hasMessageContainingAll(data.toString(), "add disk space, and restore again");
    assertThatThrownBy(this::open).hasMessageContaining("run \"synod restore\" again");
  }

  private static void stop(String at, String step) {
    if (step.equals(at)) {
      throw new IllegalArgumentException("stopped");
    }
  }

  private void restore() {
    restore(step -> {});
  }

  private void restore(java.util.function.Consumer<String> step) {
    Restore.restore(
        data,
        BackupFile.verify(backup),
        Revisions.RAISE,
        origin ->
            Identity.create(
                data.resolve(Identity.FILE),
                "synod",
                "n1",
                NodeRecord.restored("disk", origin, List.of())),
        step);
  }

  private DataDirectory open() {
    return DataDirectory.open(data, "synod", "n1");
  }
}
