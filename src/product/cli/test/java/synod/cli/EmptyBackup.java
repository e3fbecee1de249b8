package synod.cli;

import java.io.ByteArrayOutputStream;
import java.time.Instant;
import synod.model.internal.FeatureLevel;
import synod.storage.backup.BackupWriter;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.Renumbering;
import synod.store.backend.MemoryStore;

/** Creates the backup of a store that has never been written. */
public final class EmptyBackup {
  /** The ID of the cluster that the backup names. */
  public static final String CLUSTER = "replaced";

  private EmptyBackup() {}

  public static byte[] bytes() {
    return of(new MemoryStore());
  }

  /** Returns the backup of an empty store that was restored when the clock had the given time. */
  public static byte[] restoredAt(Instant time) {
    MemoryStore store = new MemoryStore();
    Renumbering.require(store, Renumbering.Revisions.RAISE);
    Renumbering.applyIfPending(store, time.toEpochMilli());
    return of(store);
  }

  private static byte[] of(MemoryStore store) {
    try (ReadViews views = new ReadViews()) {
      new KvStateMachine(store, FeatureLevel.LATEST, views);
      try (ReadView view = views.pin()) {
        BackupWriter writer = new BackupWriter(view, CLUSTER, 1 << 20);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        do {
          if (writer.measure()) {
            writer.plan(1 << 16);
            file.writeBytes(writer.read());
          }
        } while (!writer.isLast());
        return file.toByteArray();
      }
    }
  }
}
