package synod.storage.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import synod.model.internal.FeatureLevel;
import synod.paxos.Snapshot;
import synod.storage.DataDirectory;
import synod.storage.TestRecords;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.DirectorySize;
import synod.storage.file.Identity;
import synod.storage.file.Sha256;
import synod.storage.snapshot.Checkpoints;
import synod.storage.snapshot.IncomingSnapshot;
import synod.storage.task.TaskFailures;
import synod.store.KvStateMachine;
import synod.store.ReadViews;
import synod.store.StoredPosition;
import synod.store.backend.OrderedStore.Change;
import synod.store.backend.StoreReader.Cursor;

/** A node's data directory whose state is written directly by tests. */
public final class StateNode implements AutoCloseable {
  public static final Duration HOLD = Duration.ofSeconds(10);

  public final Path path;
  public final AtomicLong nanos = new AtomicLong();
  private DataDirectory directory;
  public StateStorage state;
  public Checkpoints checkpoints;
  public IncomingSnapshot incoming;

  /** Called before each step of an installation. */
  public Consumer<String> step = name -> {};

  public StateNode(Path path, String clusterId) {
    this.path = path;
    try (DataDirectory created = DataDirectory.open(path, "synod", "n1")) {
      if (created.identity().clusterId().isEmpty()) {
        created.identity().save(TestRecords.formed(created.identity().membership(), clusterId));
      }
    }
    open();
  }

  public void open() {
    directory = DataDirectory.open(path, "synod", "n1");
    state = directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE);
    Identity identity = directory.identity();
    checkpoints =
        new Checkpoints(
            path.resolve("checkpoints"), identity, HOLD, nanos::get, new TaskFailures());
    incoming = new IncomingSnapshot(path, identity::clusterId, name -> step.accept(name));
  }

  /** Closes and reopens the directory, as in a process restart. */
  public void reopen() {
    close();
    open();
  }

  /** Writes the given keys and values, and applies one more slot. */
  public void apply(String... keysAndValues) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      changes.add(new Change(key(keysAndValues[i]), keysAndValues[i + 1].getBytes(UTF_8)));
    }
    state.commit(changes);
    try (ReadViews views = new ReadViews()) {
      new KvStateMachine(state, FeatureLevel.LATEST, views)
          .apply(applied() + 1, List.of(new byte[0]));
    }
  }

  /** Writes an incompressible value of the given size, and applies one more slot. */
  public void applyBytes(String key, int bytes, int seed) {
    byte[] value = new byte[bytes];
    new java.util.Random(seed).nextBytes(value);
    state.commit(List.of(new Change(key(key), value)));
    apply();
    if (state.wantsWrite()) {
      state.write();
    }
  }

  /**
   * Requests once that deleted data be dropped, and waits until the state has shrunk to the given
   * size.
   */
  public static void awaitSize(StateStorage state, Path data, long bytes) {
    state.dropDeleted(new CompletableFuture<>());
    long deadline = System.nanoTime() + 20_000_000_000L;
    long size;
    while ((size = DirectorySize.byPart(data).get("state")) > bytes) {
      assertThat(System.nanoTime()).as("%d bytes", size).isLessThan(deadline);
      LockSupport.parkNanos(10_000_000);
    }
  }

  public long applied() {
    return StoredPosition.read(state).applied();
  }

  public Snapshot checkpoint() {
    return checkpoints.create(state.pin().get());
  }

  /**
   * Returns a map from each key to the digest of its value, excluding the state machine's own
   * records.
   */
  public Map<String, String> content() {
    Map<String, String> content = new TreeMap<>();
    try (Cursor cursor = state.scan(new byte[] {'x'}, new byte[] {'y'})) {
      while (cursor.next()) {
        content.put(new String(cursor.key(), UTF_8).substring(1), Sha256.of(cursor.value()));
      }
    }
    return content;
  }

  /**
   * Fetches another node's snapshot in parts of {@code partBytes}, up to the offset {@code until}.
   */
  public void fetch(Checkpoints source, Snapshot snapshot, int partBytes, long until) {
    long at = incoming.writtenBytes(snapshot);
    while (at < Math.min(until, snapshot.bytes())) {
      int length = (int) Math.min(partBytes, until - at);
      Optional<byte[]> part = source.read(snapshot, at, length);
      at = incoming.write(snapshot, at, part.orElseThrow());
    }
  }

  /** Installs a snapshot in the same way as a learner. */
  public void install(Snapshot snapshot) {
    incoming.verify(snapshot);
    state.close();
    try {
      incoming.install(snapshot);
    } finally {
      state = directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE);
    }
  }

  /** Returns the key with a prefix that no other code uses. */
  private static byte[] key(String key) {
    return ("x" + key).getBytes(UTF_8);
  }

  @Override
  public void close() {
    incoming.close();
    state.close();
    directory.close();
  }
}
