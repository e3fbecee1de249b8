package synod.storage.snapshot;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.paxos.Snapshot;

/** An in-memory snapshot store. Subclasses supply the state and simulate the duration of tasks. */
public abstract class MemorySnapshotStore implements SnapshotStore {
  public final MemorySnapshots disk = new MemorySnapshots();

  /** Runs an action that would take some time on a real disk. */
  protected abstract void later(Runnable action);

  @Override
  public boolean isTaking() {
    return false;
  }

  @Override
  public void dropDeleted(CompletableFuture<Void> done) {
    done.complete(null); // Deleted data is not retained in memory.
  }

  @Override
  public void discardDownloadUpTo(long applied) {
    // Nothing to do: a download takes no disk space, and the next download replaces it.
  }

  @Override
  public long oldestSlot() {
    return disk.oldestSlot();
  }

  @Override
  public Optional<Snapshot> newest() {
    return disk.newest();
  }

  @Override
  public Optional<byte[]> read(Snapshot snapshot, long offset, int length) {
    return disk.read(snapshot, offset, length);
  }

  @Override
  public long writtenBytes(Snapshot snapshot) {
    return disk.writtenBytes(snapshot);
  }

  @Override
  public void write(
      Snapshot snapshot,
      long offset,
      byte[] bytes,
      LongConsumer onWritten,
      Consumer<String> onFailed) {
    later(
        () -> {
          long writtenBytes = disk.write(snapshot, offset, bytes);
          if (writtenBytes < offset) {
            onFailed.accept("to be fetched again");
          } else {
            onWritten.accept(writtenBytes);
          }
        });
  }

  @Override
  public void verify(Snapshot snapshot, Runnable onVerified, Consumer<String> onFailed) {
    later(
        () -> {
          if (disk.verify(snapshot)) {
            onVerified.run();
          } else {
            onFailed.accept("not what its name says");
          }
        });
  }
}
