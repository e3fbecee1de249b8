package synod.storage.backup;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import synod.model.internal.Query;
import synod.storage.backup.BoltWriter.Entry;
import synod.storage.backup.BoltWriter.Extent;
import synod.storage.file.Sha256;
import synod.store.ReadView;
import synod.store.expiry.SessionRecords;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.ValueReader;
import synod.store.mvcc.VersionCursor;

/**
 * Streams a view of the store as an etcd snapshot file: a bbolt database followed by its SHA-256
 * checksum. The writer needs no disk space. The file header contains the file size, so the writer
 * first {@linkplain #measure computes the size} from the metadata of the keys. After that, each
 * part is {@linkplain #plan planned} and then {@linkplain #read read}.
 *
 * <p>The view must stay open until the last part has been read. Not thread-safe; calls block on
 * disk I/O.
 */
public final class BackupWriter {
  /** The length of the checksum at the end of the file. */
  public static final int DIGEST_BYTES = 32;

  private static final int EXTENTS_PER_STEP = 64;

  /**
   * The heap size is divided by this value to get the number of key versions in a sort batch. A
   * batch uses about 3% of the heap.
   */
  private static final int HEAP_PER_VERSION = 4096;

  private final ReadView view;
  private final String cluster;
  private final ValueReader values;
  private final BoltWriter trial;
  private final BoltWriter pages;
  private final MessageDigest digest = Sha256.digest();
  private final List<Extent> planned = new ArrayList<>();
  private int plannedBytes;

  /** The number of bytes of the database that have been planned, including earlier parts. */
  private long offset;

  /**
   * @param cluster the ID of the view's cluster; empty if the cluster has not formed
   * @param heapBytes the size of the heap, of which the writer uses a small share
   */
  public BackupWriter(ReadView view, String cluster, long heapBytes) {
    this.cluster = cluster;
    this.view = view;
    values = new ValueReader(view.keys());
    VersionCursor versions =
        new VersionCursor(view.keys(), (int) Math.max(1, heapBytes / HEAP_PER_VERSION));
    trial = new BoltWriter(buckets(versions));
    pages = new BoltWriter(buckets(versions.fromStart()));
  }

  private SortedMap<String, Supplier<Entry>> buckets(VersionCursor versions) {
    SortedMap<String, Supplier<Entry>> buckets = new TreeMap<>();
    for (String unused : List.of("alarm", "cluster", "members", "members_removed")) {
      buckets.put(unused, each(List.of()));
    }
    buckets.put(EtcdAccess.SETTINGS, each(EtcdAccess.settings(view.access())));
    buckets.put(EtcdAccess.USERS, each(EtcdAccess.users(view.access())));
    buckets.put(EtcdAccess.ROLES, each(EtcdAccess.roles(view.access())));
    buckets.put(EtcdSchema.KEYS, changes(versions));
    buckets.put(EtcdSchema.LEASES, leases());
    buckets.put(EtcdSchema.META, each(compaction()));
    buckets.put(EtcdSchema.EXTRAS, metadata());
    return buckets;
  }

  private static Supplier<Entry> each(List<Entry> entries) {
    return new ArrayDeque<>(entries)::poll;
  }

  private Supplier<Entry> changes(VersionCursor versions) {
    return () -> {
      KeyVersion version = versions.next();
      return version == null ? null : EtcdSchema.change(version, values);
    };
  }

  private Supplier<Entry> leases() {
    Deque<Query.OpenLease> page = new ArrayDeque<>(view.expiring().storedLeases(0));
    return () -> {
      Query.OpenLease lease = page.poll();
      if (lease == null) {
        return null;
      }
      if (page.isEmpty()) {
        page.addAll(view.expiring().storedLeases(lease.id()));
      }
      return EtcdSchema.lease(lease.id(), lease.ttlMillis());
    };
  }

  private Supplier<Entry> metadata() {
    Deque<Entry> page = new ArrayDeque<>();
    Consumer<byte[]> readAfter =
        key ->
            SessionRecords.page(view.expiring().store(), key)
                .forEach(
                    record -> page.add(Entry.of(record.key(), requireNonNull(record.value()))));
    Entry position =
        EtcdSchema.entry(EtcdSchema.POSITION, BackupMetadata.of(view, cluster).encode());
    page.add(position);
    return () -> {
      Entry entry = page.poll();
      if (entry != null && page.isEmpty()) {
        readAfter.accept(Arrays.equals(entry.key(), position.key()) ? null : entry.key());
      }
      return entry;
    };
  }

  /** etcd records the first revision that can be watched, not the last discarded revision. */
  private List<Entry> compaction() {
    byte[] revision = EtcdSchema.revision(view.compactedThrough() + 1, 0, false);
    return view.compactedThrough() == 0
        ? List.of()
        : List.of(
            EtcdSchema.entry(EtcdSchema.FINISHED_COMPACTION, revision),
            EtcdSchema.entry(EtcdSchema.SCHEDULED_COMPACTION, revision));
  }

  /** Performs one step of computing the file size, and returns true once the size is known. */
  public boolean measure() {
    for (int i = 0; i < EXTENTS_PER_STEP; i++) {
      if (trial.next() == null) {
        return true;
      }
    }
    return false;
  }

  /** The length of the file. Valid once {@link #measure} has returned true. */
  public long fileBytes() {
    return trial.fileBytes() + DIGEST_BYTES;
  }

  /**
   * Decides what the next part contains, without loading values, and returns its length. A part
   * ends with the first page that reaches the target size.
   */
  public int plan(int targetBytes) {
    if (offset == 0) {
      byte[] head = trial.head();
      add(new Extent(head.length, to -> to.put(head)));
    }
    while (plannedBytes < targetBytes && !isLast()) {
      add(requireNonNull(pages.next()));
    }
    return plannedBytes + (isLast() ? DIGEST_BYTES : 0);
  }

  private void add(Extent extent) {
    planned.add(extent);
    plannedBytes += extent.bytes();
    offset += extent.bytes();
  }

  /** Whether the planned part is the last part of the file. */
  public boolean isLast() {
    return offset > 0 && offset == trial.fileBytes();
  }

  /** Returns the planned part. */
  public byte[] read() {
    ByteBuffer part = ByteBuffer.allocate(plannedBytes + (isLast() ? DIGEST_BYTES : 0));
    try {
      for (Extent extent : planned) {
        extent.content().accept(part.slice(part.position(), extent.bytes()));
        part.position(part.position() + extent.bytes());
      }
    } finally {
      // The caller may abandon the backup after any part.
      values.release();
    }
    digest.update(part.array(), 0, plannedBytes);
    planned.clear();
    plannedBytes = 0;
    return (isLast() ? part.put(digest.digest()) : part).array();
  }
}
