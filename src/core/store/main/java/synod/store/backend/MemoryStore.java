package synod.store.backend;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory {@link OrderedStore} that simulates crashes. A crash may lose whole commits made
 * since the last flush, newest first. The store keeps undo records for these commits, so its memory
 * use grows until it is flushed.
 */
public class MemoryStore implements OrderedStore {
  private final TreeMap<byte[], byte[]> contents = new TreeMap<>(Arrays::compareUnsigned);

  /** The changes that undo each commit since the last flush, newest first. */
  private final Deque<Deque<Change>> undo = new ArrayDeque<>();

  /** The changes that undo the staged changes, newest first; null between commits. */
  private @Nullable Deque<Change> staged;

  /**
   * The tail of the linked list of replaced values. Only snapshots reference the earlier elements.
   */
  private Replaced latest = new Replaced(null);

  private long writeBytes = Long.MAX_VALUE;
  private long unwrittenBytes;

  private static final class Replaced {
    final @Nullable Change before;
    @Nullable Replaced next;

    Replaced(@Nullable Change before) {
      this.before = before;
    }
  }

  @Override
  public synchronized byte @Nullable [] get(byte[] key) {
    byte[] value = contents.get(key);
    return value == null ? null : value.clone();
  }

  @Override
  public synchronized Cursor scan(byte[] from, byte[] to) {
    return new ListCursor(contents.subMap(from, to));
  }

  @Override
  public void stage(List<Change> changes) {
    add(changes);
  }

  @Override
  public synchronized void commit(List<Change> changes) {
    add(changes);
    undo.push(requireNonNull(staged));
    staged = null;
  }

  private synchronized void add(List<Change> changes) {
    if (staged == null) {
      staged = new ArrayDeque<>(changes.size());
    }
    for (Change change : changes) {
      staged.push(apply(change));
      unwrittenBytes += change.key().length + (change.value() == null ? 0 : change.value().length);
    }
  }

  /** Whether a commit was begun and not completed. */
  public synchronized boolean hasStaged() {
    return staged != null;
  }

  /** Discards the staged changes, as reopening a store does. */
  public synchronized void rollBack() {
    if (staged != null) {
      staged.forEach(this::apply);
      staged = null;
    }
  }

  private void requireCommitted() {
    if (staged != null) {
      throw new IllegalStateException("a commit is incomplete");
    }
  }

  @Override
  public synchronized Snapshot snapshot() {
    requireCommitted();
    return new Frozen();
  }

  /**
   * Makes the store request a write whenever more than the given number of bytes have been
   * committed.
   */
  public void wantWriteAfter(long bytes) {
    writeBytes = bytes;
  }

  @Override
  public synchronized boolean wantsWrite() {
    return unwrittenBytes > writeBytes;
  }

  @Override
  public synchronized void write() {
    requireCommitted();
    unwrittenBytes = 0;
  }

  @Override
  public synchronized void flush() {
    write();
    undo.clear();
  }

  /** Returns a copy of the store's contents, including commits that are not durable. */
  public MemoryStore copy() {
    MemoryStore copy = new MemoryStore();
    copy.contents.putAll(contents);
    return copy;
  }

  /** Durably replaces this store's contents with those of another store. */
  public synchronized void become(MemoryStore other) {
    staged = null;
    List.copyOf(contents.keySet()).forEach(key -> apply(new Change(key, null)));
    other.contents.forEach((key, value) -> apply(new Change(key, value)));
    undo.clear();
  }

  /** Serializes the store's contents in the format that {@link #read} accepts. */
  public byte[] toBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    contents.forEach(
        (key, value) -> {
          bytes.writeBytes(ByteBuffer.allocate(8).putInt(key.length).putInt(value.length).array());
          bytes.writeBytes(key);
          bytes.writeBytes(value);
        });
    return bytes.toByteArray();
  }

  public static MemoryStore read(byte[] bytes) {
    MemoryStore store = new MemoryStore();
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      byte[] key = new byte[buffer.getInt()];
      byte[] value = new byte[buffer.getInt()];
      buffer.get(key).get(value);
      store.contents.put(key, value);
    }
    return store;
  }

  /**
   * Simulates a crash that loses a random number of the latest unflushed commits. The remaining
   * commits become durable.
   *
   * @param random returns a number from 0 up to, but not including, its argument
   */
  public void crash(IntUnaryOperator random) {
    crash(random.applyAsInt(undo.size() + 1));
  }

  /** Simulates a crash that loses exactly the given number of the latest unflushed commits. */
  public synchronized void crash(int lostCommits) {
    rollBack();
    for (int i = 0; i < lostCommits; i++) {
      undo.pop().forEach(this::apply);
    }
    undo.clear();
  }

  /** The number of commits that a crash may lose. */
  public int unflushedCommits() {
    return undo.size();
  }

  /** Applies a change and returns the change that undoes it. */
  private Change apply(Change change) {
    Change before = new Change(change.key(), apply(change, contents));
    latest.next = new Replaced(before);
    latest = latest.next;
    return before;
  }

  private static byte @Nullable [] apply(Change change, Map<byte[], byte[]> map) {
    return change.value() == null
        ? map.remove(change.key())
        : map.put(change.key(), change.value());
  }

  /**
   * A snapshot that reads the store's current contents, but uses the saved values for keys that
   * have changed since the snapshot was taken.
   */
  private final class Frozen implements Snapshot {
    private final TreeMap<byte[], Change> before = new TreeMap<>(Arrays::compareUnsigned);

    /**
     * The last replaced value that this snapshot has processed; null once the snapshot is closed.
     */
    private @Nullable Replaced seen = latest;

    private void catchUp() {
      if (seen == null) {
        throw new IllegalStateException("the snapshot is closed");
      }
      while (seen.next != null) {
        seen = seen.next;
        Change replaced = requireNonNull(seen.before);
        before.putIfAbsent(replaced.key(), replaced);
      }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
      synchronized (MemoryStore.this) {
        catchUp();
        byte[] value = before.containsKey(key) ? before.get(key).value() : contents.get(key);
        return value == null ? null : value.clone();
      }
    }

    @Override
    public Cursor scan(byte[] from, byte[] to) {
      synchronized (MemoryStore.this) {
        catchUp();
        TreeMap<byte[], byte[]> found = new TreeMap<>(contents.subMap(from, to));
        before.subMap(from, to).values().forEach(change -> apply(change, found));
        return new ListCursor(found);
      }
    }

    @Override
    public void close() {
      synchronized (MemoryStore.this) {
        seen = null;
      }
    }
  }

  private static final class ListCursor implements Cursor {
    private final List<Change> entries = new ArrayList<>();
    private int position = -1;

    ListCursor(Map<byte[], byte[]> found) {
      found.forEach((key, value) -> entries.add(new Change(key, value)));
    }

    @Override
    public boolean next() {
      return ++position < entries.size();
    }

    @Override
    public void seek(byte[] key) {
      position = -1;
      while (position + 1 < entries.size()
          && Arrays.compareUnsigned(entries.get(position + 1).key(), key) < 0) {
        position++;
      }
    }

    @Override
    public byte[] key() {
      return entries.get(position).key().clone();
    }

    @Override
    public byte[] value() {
      return requireNonNull(entries.get(position).value()).clone();
    }

    @Override
    public void close() {
      position = entries.size();
    }
  }
}
