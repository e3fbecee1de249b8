package synod.storage;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import synod.model.internal.FeatureLevel;
import synod.paxos.Entry;
import synod.storage.backup.BackupWriter;
import synod.storage.file.ClusterId;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.StorageRefusedException;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.StateCopy;
import synod.storage.rocksdb.StateStorage;
import synod.storage.task.TaskFailures;
import synod.store.DamageMark;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.Renumbering;
import synod.store.StoredPosition;

/**
 * Takes a backup from the data directory of a stopped node whose cluster has permanently lost its
 * quorum. The backup includes entries that the node accepted but does not know to be chosen,
 * because those writes may have been acknowledged to clients. These entries are applied to a copy
 * of the state, so the node can still rejoin its cluster.
 */
public final class OfflineBackup {
  private static final int PART_BYTES = 1 << 20;

  private OfflineBackup() {}

  /**
   * Writes the backup. Blocks.
   *
   * @param scratch an empty directory on the same file system, which the caller must delete
   * @return the backup file, which is in {@code scratch}
   * @throws StorageRefusedException if the node is running or its data is damaged
   */
  public static Path backUp(Path data, Path scratch) throws IOException {
    Path file = scratch.resolve("snapshot.db");
    // Keeping the state storage open holds the lock on the data directory.
    try (StateStorage original = DataDirectory.openStateReadOnly(data)) {
      Optional<String> damage = FoundDamage.recordedIn(data).or(() -> DamageMark.read(original));
      if (damage.isPresent()) {
        throw new StorageRefusedException(
            "data directory " + data + " is damaged; use another member: " + damage.get());
      }
      Path copy = scratch.resolve(StateStorage.DIRECTORY);
      try (StateStorage state =
              StateStorage.open(StateCopy.create(DataDirectory.statePath(data), copy));
          WriteAheadLog log =
              WriteAheadLog.read(
                  data.resolve(DataDirectory.ACCEPTOR), reason -> {}, new TaskFailures());
          ReadViews views = new ReadViews()) {
        DataDirectory.requireStateAt(log, data, StoredPosition.read(state).applied());
        Optional<String> cluster = Identity.read(data).clusterId();
        cluster.ifPresent(id -> Renumbering.applyIfPending(state, ClusterId.formedAtMillis(id)));
        replay(log, new KvStateMachine(state, FeatureLevel.LATEST, views));
        try (ReadView view = requireNonNull(views.pin())) {
          write(view, cluster.orElse(""), file);
        }
      }
    }
    return file;
  }

  /** Applies the log up to its first gap. */
  private static void replay(WriteAheadLog log, KvStateMachine machine) {
    while (true) {
      long next = machine.applied() + 1;
      List<byte[]> values = log.values(next, PART_BYTES);
      if (values.isEmpty()) {
        values = log.entry(next).map(Entry::value).stream().toList();
      }
      if (values.isEmpty()) {
        return;
      }
      machine.apply(next, values);
      if (machine.wantsWrite()) {
        machine.write();
      }
    }
  }

  private static void write(ReadView view, String cluster, Path file) throws IOException {
    BackupWriter writer = new BackupWriter(view, cluster, Runtime.getRuntime().maxMemory());
    try (OutputStream out = DurableFiles.create(file)) {
      while (!writer.isLast()) {
        if (writer.measure()) {
          writer.plan(PART_BYTES);
          out.write(writer.read());
        }
      }
    }
  }
}
