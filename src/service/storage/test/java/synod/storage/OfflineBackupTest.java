package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.storage.backup.BackupFile;
import synod.storage.file.DescriptorBudget;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateStorage;
import synod.store.InMemoryReplica;
import synod.store.StoredPosition;
import synod.store.backend.MemoryStore;

class OfflineBackupTest {
  private static final Ballot BALLOT = new Ballot(1, "n1", 1);

  @TempDir Path temporary;

  @Test
  void theBackupHasTheAcceptedEntriesUpToTheFirstGapAndTheNodeIsUnchanged() throws IOException {
    InMemoryReplica cluster = new InMemoryReplica();
    InMemoryReplica.Client client = cluster.client();
    List<DurableRecord> records = new ArrayList<>();
    records.add(new DurableRecord.Promised(BALLOT));
    records.add(accepted(cluster));
    client.put("chosen", "1");
    records.add(accepted(cluster));
    records.add(new DurableRecord.Chosen(1, 2));
    client.put("accepted", "1");
    records.add(accepted(cluster));
    client.put("missed", "1");
    client.put("after the gap", "1");
    records.add(accepted(cluster));
    Path data = temporary.resolve("n1");
    Path scratch = Files.createDirectory(temporary.resolve("scratch"));
    try (DataDirectory directory = DataDirectory.open(data, "synod", "n1");
        WriteAheadLog log = directory.openAcceptor()) {
      directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE).close();
      log.write(records);
      assertThatThrownBy(() -> OfflineBackup.backUp(data, scratch)).hasMessageContaining("in use");
    }

    MemoryStore restored = new MemoryStore();
    BackupFile.verify(OfflineBackup.backUp(data, scratch)).loadInto(restored);

    assertThat(new InMemoryReplica(restored).keys())
        .containsExactly(cluster.get("accepted"), cluster.get("chosen"));
    try (StateStorage state = DataDirectory.openStateReadOnly(data)) {
      assertThat(StoredPosition.read(state).applied()).isZero();
    }
  }

  private static DurableRecord accepted(InMemoryReplica cluster) {
    return new DurableRecord.Accepted(
        new Entry(cluster.machine.applied(), BALLOT, cluster.lastEntry));
  }
}
