package synod.storage.backup;

import java.io.ByteArrayOutputStream;
import synod.model.internal.FeatureLevel;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;

/** Creates backups in memory. */
public final class TestBackups {
  /** A heap so small that a few keys need several batches to be sorted. */
  private static final int HEAP_BYTES = 200_000;

  private TestBackups() {}

  public static byte[] empty() {
    return of(new MemoryStore());
  }

  public static byte[] of(OrderedStore store) {
    try (ReadViews views = new ReadViews()) {
      new KvStateMachine(store, FeatureLevel.LATEST, views);
      try (ReadView view = views.pin()) {
        return of(view);
      }
    }
  }

  public static byte[] of(ReadView view) {
    BackupWriter writer = new BackupWriter(view, "", HEAP_BYTES);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    do {
      if (writer.measure()) {
        writer.plan(50_000);
        file.writeBytes(writer.read());
      }
    } while (!writer.isLast());
    return file.toByteArray();
  }
}
