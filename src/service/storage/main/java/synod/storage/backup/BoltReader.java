package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.GZIPInputStream;
import synod.model.internal.RequestLimits;
import synod.storage.snapshot.SnapshotException;

/**
 * Reads the buckets of an untrusted {@link Bolt} file. Every offset and length is checked before it
 * is used. A scan holds one leaf or large record and one path of the tree in memory, and reads no
 * more pages than the file has, so it ends even if pages form a cycle. All methods throw {@link
 * SnapshotException} if the file is malformed.
 */
final class BoltReader {
  /** The largest request that a node can be configured to accept, plus room for metadata. */
  private static final long MAX_RECORD_BYTES = RequestLimits.HIGHEST.maxBytes() + (64L << 10);

  private static final int MAX_KEY_BYTES = 32 << 10;
  private static final int MAX_DEPTH = 24;

  /** A leaf of up to this size is read at once, and a larger leaf record by record. */
  private static final int MAX_BUFFERED_BYTES = 256 << 10;

  private static final int META_BYTES = Bolt.CHECKSUM_AT + Long.BYTES;

  /** Random access to the bytes of a file. */
  interface Source {
    /** Fills the buffer, starting at the given offset. The range must lie within the file. */
    void read(long offset, ByteBuffer into);
  }

  private interface Visitor {
    void visit(byte[] key, boolean isBucket, long valueAt, long valueBytes);
  }

  private final Source source;
  private final long length;
  private final int pageBytes;
  private final long pages;
  private final long root;
  private final long transaction;

  /** The leaf that was buffered last, and its offset in the file. */
  private byte[] leaf = {};

  private long leafAt;

  BoltReader(Source source, long length) {
    this.source = source;
    this.length = length;
    ByteBuffer first = meta(0);
    pageBytes = first.getInt(24);
    require(Integer.bitCount(pageBytes) == 1 && pageBytes >= 128, "its page size is invalid");
    ByteBuffer second = meta(pageBytes);
    ByteBuffer meta = second.getLong(64) > first.getLong(64) ? second : first;
    root = meta.getLong(32);
    pages = meta.getLong(56);
    transaction = meta.getLong(64);
    if (pages < 0 || pages > length / pageBytes) {
      throw new SnapshotException(
          "it is truncated: it has " + length / pageBytes + " of " + pages + " pages");
    }
  }

  private ByteBuffer meta(long offset) {
    if (length - offset < META_BYTES) {
      throw new SnapshotException("it is truncated: it has only " + length + " bytes");
    }
    ByteBuffer meta = read(offset, META_BYTES);
    if (offset == 0 && meta.getInt(16) != Bolt.MAGIC) {
      throw new SnapshotException(
          meta.getChar(0) == GZIPInputStream.GZIP_MAGIC
              ? "it is compressed with gzip; decompress it first"
              : "it is not a snapshot file; create one with \"synod backup\" or \"etcdctl snapshot save\"");
    }
    require(meta.getLong(Bolt.CHECKSUM_AT) == Bolt.checksum(meta), "a meta page is invalid");
    require(meta.getInt(20) == Bolt.VERSION, "its bbolt version is unknown");
    return meta;
  }

  /** Whether the file is unchanged since {@link BoltWriter} created it. */
  boolean isOriginal() {
    return transaction == Bolt.FIRST_TRANSACTION;
  }

  /**
   * Visits the keys and values of a bucket, in order.
   *
   * @return false if there is no such bucket
   */
  boolean scan(String bucket, BiConsumer<byte[], byte[]> visitor) {
    byte[] name = bucket.getBytes(UTF_8);
    Scan records =
        new Scan(
            (key, isBucket, at, bytes) -> {
              require(!isBucket, "bucket " + bucket + " contains another bucket");
              if (bytes > MAX_RECORD_BYTES) {
                throw new SnapshotException(
                    "it has a record of " + bytes + " bytes, but the limit is 32 MiB");
              }
              visitor.accept(key, read(at, (int) bytes).array());
            });
    new Scan(
            (key, isBucket, at, bytes) -> {
              if (Arrays.equals(key, name)) {
                require(isBucket && bytes >= Bolt.BUCKET_BYTES, bucket + " is not a bucket");
                records.bucket(at, bytes);
              }
            })
        .page(root, 0);
    return records.hasBegun;
  }

  /** Visits the names of all buckets. */
  void buckets(Consumer<String> visitor) {
    new Scan((key, isBucket, at, bytes) -> visitor.accept(new String(key, UTF_8))).page(root, 0);
  }

  /** One traversal of a tree. */
  private final class Scan {
    private final Visitor visitor;
    private long pagesLeft = pages;
    private byte[] lastKey = {};
    private boolean hasBegun;

    Scan(Visitor visitor) {
      this.visitor = visitor;
    }

    void bucket(long at, long bytes) {
      hasBegun = true;
      long rootPage = read(at, Long.BYTES).getLong(0);
      if (rootPage != 0) {
        page(rootPage, 0);
        return;
      }
      require(bytes >= Bolt.BUCKET_BYTES + Bolt.HEADER_BYTES, "an inline bucket is incomplete");
      long start = at + Bolt.BUCKET_BYTES;
      node(read(start, Bolt.HEADER_BYTES), start, bytes - Bolt.BUCKET_BYTES, 0);
    }

    void page(long id, int depth) {
      require(id >= 2 && id < pages, "it refers to a page that does not exist");
      ByteBuffer header = read(id * pageBytes, Bolt.HEADER_BYTES);
      long count = Integer.toUnsignedLong(header.getInt(12)) + 1;
      require(header.getLong(0) == id && id + count <= pages, "a page header is invalid");
      pagesLeft -= count;
      require(pagesLeft >= 0 && depth < MAX_DEPTH, "its pages do not form a tree");
      if (header.getShort(8) == Bolt.LEAF && count * pageBytes <= MAX_BUFFERED_BYTES) {
        leaf = read(id * pageBytes, (int) (count * pageBytes)).array();
        leafAt = id * pageBytes;
      }
      node(header, id * pageBytes, count * pageBytes, depth);
    }

    private void node(ByteBuffer header, long start, long bytes, int depth) {
      short kind = header.getShort(8);
      int tableBytes = Short.toUnsignedInt(header.getShort(10)) * Bolt.ELEMENT_BYTES;
      require(kind == Bolt.LEAF || kind == Bolt.BRANCH, "a page has the wrong type");
      require(Bolt.HEADER_BYTES + tableBytes <= bytes, "a page has too many elements");
      ByteBuffer table = read(start + Bolt.HEADER_BYTES, tableBytes);
      long used = Bolt.HEADER_BYTES + tableBytes;
      for (int at = 0; at < tableBytes; at += Bolt.ELEMENT_BYTES) {
        if (kind == Bolt.BRANCH) {
          page(table.getLong(at + 8), depth + 1);
          continue;
        }
        long keyAt = Bolt.HEADER_BYTES + at + Integer.toUnsignedLong(table.getInt(at + 4));
        long keyBytes = Integer.toUnsignedLong(table.getInt(at + 8));
        long valueBytes = Integer.toUnsignedLong(table.getInt(at + 12));
        // Overlapping records would let a small file expand to any size.
        require(keyAt >= used, "records overlap");
        used = keyAt + keyBytes + valueBytes;
        require(used <= bytes && keyBytes <= MAX_KEY_BYTES, "a record exceeds its page");
        byte[] key = read(start + keyAt, (int) keyBytes).array();
        require(Arrays.compareUnsigned(lastKey, key) < 0, "its records are out of order");
        lastKey = key;
        boolean isBucket = (table.getInt(at) & Bolt.IS_BUCKET) != 0;
        visitor.visit(key, isBucket, start + keyAt + keyBytes, valueBytes);
      }
    }
  }

  private ByteBuffer read(long offset, int bytes) {
    if (offset >= leafAt && offset + bytes <= leafAt + leaf.length) {
      int from = (int) (offset - leafAt);
      return ByteBuffer.wrap(Arrays.copyOfRange(leaf, from, from + bytes))
          .order(ByteOrder.LITTLE_ENDIAN);
    }
    ByteBuffer buffer = Bolt.buffer(bytes);
    source.read(offset, buffer);
    return buffer;
  }

  /** Rejects the file as damaged unless the condition holds. */
  static void require(boolean condition, String problem) {
    if (!condition) {
      throw new SnapshotException("it is damaged: " + problem);
    }
  }
}
