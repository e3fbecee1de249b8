package synod.store.backend;

import java.util.List;

/**
 * A write buffer in front of another store. Reads see the buffered commits; once they reach a size,
 * the owner is asked to have them written to the other store together, so that values that are
 * overwritten or deleted meanwhile never reach the disk. They are written as a single commit: a
 * crash of the process loses only the latest commits, as a crash of the machine does with any
 * store.
 *
 * <p>After a failed write it refuses every call: the other store has to be opened anew, may then
 * hold less than it had taken, and needs a new buffer.
 *
 * <p>For one thread at a time.
 */
public final class WriteBuffer implements OrderedStore, AutoCloseable {
  private final OrderedStore store;
  private final long commitBytes;
  private final Changes buffered;
  private boolean failed;

  /**
   * @param store stays open when this is closed
   * @param commitBytes approximate size at which the buffer wants to be written; 0: after every
   *     commit
   */
  public WriteBuffer(OrderedStore store, long commitBytes) {
    this.store = store;
    this.commitBytes = commitBytes;
    this.buffered = new Changes(store);
  }

  /** Whether a write failed, so that this can't be used any more. */
  public boolean hasFailed() {
    return failed;
  }

  @Override
  public byte[] get(byte[] key) {
    requireUsable();
    return buffered.get(key);
  }

  @Override
  public boolean isInMemory(byte[] key) {
    return buffered.isInMemory(key);
  }

  @Override
  public Cursor scan(byte[] from, byte[] to) {
    requireUsable();
    return buffered.scan(from, to);
  }

  @Override
  public void commit(List<Change> changes) {
    requireUsable();
    changes.forEach(buffered::add);
  }

  @Override
  public boolean wantsWrite() {
    return buffered.bytes() > 0 && buffered.bytes() >= commitBytes;
  }

  @Override
  public void write() {
    write(buffered::commit);
  }

  /** Goes straight to the other store: keys whose puts are durable aren't in the buffer. */
  @Override
  public void deleteRange(byte[] from, byte[] to) {
    write(() -> store.deleteRange(from, to));
  }

  @Override
  public void flush() {
    write();
    write(store::flush);
  }

  private void write(Runnable write) {
    requireUsable();
    failed = true;
    write.run();
    failed = false;
  }

  private void requireUsable() {
    if (failed) {
      throw new IllegalStateException("an earlier write failed: open the store anew");
    }
  }

  /** Writes what is buffered, unless an earlier write failed. */
  @Override
  public void close() {
    if (!failed && buffered.bytes() > 0) {
      write();
    }
  }
}
