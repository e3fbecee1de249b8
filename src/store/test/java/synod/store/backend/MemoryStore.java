package synod.store.backend;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * An {@link OrderedStore} in memory that simulates crashes: commits since the last flush may be
 * lost, the newest first, each as a whole. It keeps undo records for them, so it grows until it is
 * flushed.
 */
public class MemoryStore implements OrderedStore {
  private final TreeMap<byte[], byte[]> contents = new TreeMap<>(Arrays::compareUnsigned);

  /** The changes that undo each commit since the last flush, newest first. */
  private final Deque<Deque<Change>> undo = new ArrayDeque<>();

  /** The changes that undo the staged steps, newest first; null between commits. */
  private Deque<Change> staged;

  /** The end of the list of replaced values. Only snapshots refer to its earlier links. */
  private Replaced latest = new Replaced(null);

  private long writeBytes = Long.MAX_VALUE;
  private long unwrittenBytes;

  private static final class Replaced {
    final Change before;
    Replaced next;

    Replaced(Change before) {
      this.before = before;
    }
  }

  @Override
  public synchronized byte[] get(byte[] key) {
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
    undo.push(staged);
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

  /** Discards the staged steps, as reopening a store does. */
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

  /** Makes it ask for a write whenever more than this many bytes were committed. */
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

  /** A copy of its contents, durable or not. */
  public MemoryStore copy() {
    MemoryStore copy = new MemoryStore();
    copy.contents.putAll(contents);
    return copy;
  }

  /** Replaces its contents with those of another store, durably. */
  public synchronized void become(MemoryStore other) {
    staged = null;
    List.copyOf(contents.keySet()).forEach(key -> apply(new Change(key, null)));
    other.contents.forEach((key, value) -> apply(new Change(key, value)));
    undo.clear();
  }

  /** Its contents as bytes, for {@link #read}. */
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

  /** Loses between none and all of the commits since the last flush; the others are durable now. */
  public void crash(RandomGenerator random) {
    crash(random.nextInt(undo.size() + 1));
  }

  /** Loses exactly this many of the latest commits since the last flush. */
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

  /** Returns the change that undoes this one. */
  private Change apply(Change change) {
    Change before = new Change(change.key(), apply(change, contents));
    latest.next = new Replaced(before);
    latest = latest.next;
    return before;
  }

  private static byte[] apply(Change change, Map<byte[], byte[]> map) {
    return change.value() == null
        ? map.remove(change.key())
        : map.put(change.key(), change.value());
  }

  /** Reads the current contents, except for the keys that have changed since it was taken. */
  private final class Frozen implements Snapshot {
    private final TreeMap<byte[], Change> before = new TreeMap<>(Arrays::compareUnsigned);

    /** Null once closed. */
    private Replaced seen = latest;

    private void catchUp() {
      if (seen == null) {
        throw new IllegalStateException("the snapshot is closed");
      }
      while (seen.next != null) {
        seen = seen.next;
        before.putIfAbsent(seen.before.key(), seen.before);
      }
    }

    @Override
    public byte[] get(byte[] key) {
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
      return entries.get(position).value().clone();
    }

    @Override
    public void close() {
      position = entries.size();
    }
  }
}
