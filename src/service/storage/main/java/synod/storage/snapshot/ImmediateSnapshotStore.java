package synod.storage.snapshot;

import java.util.function.Consumer;
import synod.paxos.Snapshot;
import synod.store.backend.MemoryStore;

/**
 * In-memory snapshots of an in-memory state. All work is done immediately, on the caller's thread.
 */
public final class ImmediateSnapshotStore extends MemorySnapshotStore {
  private final MemoryStore state;

  public ImmediateSnapshotStore(MemoryStore state) {
    this.state = state;
  }

  @Override
  protected void later(Runnable action) {
    action.run();
  }

  @Override
  public void countApplied(long bytes) {}

  @Override
  public boolean isDue() {
    return false;
  }

  @Override
  public void take(Consumer<Snapshot> onTaken, Consumer<String> onFailed) {
    state.flush();
    onTaken.accept(disk.add(state.copy()));
  }

  @Override
  public void install(Snapshot snapshot) {
    state.become(disk.takeIncoming(snapshot));
  }
}
