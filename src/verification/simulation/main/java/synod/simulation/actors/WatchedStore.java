package synod.simulation.actors;

import java.util.List;
import java.util.SplittableRandom;
import synod.paxos.Snapshot;
import synod.storage.file.TransientStorageFailure;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.backend.OrderedStore;
import synod.store.mvcc.Change;

/**
 * The store that holds a learner's state. After each commit, the state is compared with the
 * expected state.
 */
final class WatchedStore implements OrderedStore {
  /** The error message of the injected commit failures. */
  static final String NO_FILE = "no file can be opened";

  private static final int COMMITS_PER_FAILURE = 100;

  private final Host host;
  private final MemoryStore store;

  WatchedStore(Host host, MemoryStore store) {
    this.host = host;
    this.store = store;
  }

  @Override
  public byte[] get(byte[] key) {
    return store.get(key);
  }

  @Override
  public void stage(List<Change> changes) {
    store.stage(changes);
  }

  @Override
  public Snapshot snapshot() {
    return store.snapshot();
  }

  @Override
  public boolean wantsWrite() {
    return store.wantsWrite();
  }

  @Override
  public void write() {
    store.write();
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    return store.scan(from, to);
  }

  /** A failed commit may or may not take effect. */
  @Override
  public void commit(List<Change> changes) {
    SplittableRandom random = host.sim().random();
    boolean fails = !host.sim().isHealed() && random.nextInt(COMMITS_PER_FAILURE) == 0;
    if (!fails || random.nextBoolean()) {
      make(changes);
    }
    if (fails) {
      store.stage(List.of()); // An unfinished commit forces the store to be reopened.
      throw new TransientStorageFailure(NO_FILE, null);
    }
  }

  private void make(List<Change> changes) {
    store.commit(changes);
    host.sim().watch().compared(host, new KvStateMachine(store));
    if (host.sim().random().nextInt(20) == 0) {
      store.flush();
    }
  }

  @Override
  public void flush() {
    store.flush();
  }
}
