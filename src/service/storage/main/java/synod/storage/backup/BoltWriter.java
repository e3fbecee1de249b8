package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lays out a {@link Bolt} file from sorted records, one page at a time. Each tree is built
 * bottom-up, so only one unfinished page per level is in memory. A value is not loaded until its
 * page is rendered, so a dry run that only computes the {@link #head} is cheap.
 */
final class BoltWriter {
  static final int PAGE_BYTES = 4096;

  /** Two meta pages and an empty free list precede the trees. */
  private static final int HEAD_PAGES = 3;

  /** A leaf spans several pages, so that little space is wasted on values of a few KiB. */
  private static final int LEAF_BYTES = 16 * PAGE_BYTES;

  /** The number of children of a branch. With revisions as keys, the branch fits in one page. */
  private static final int FANOUT = 100;

  /** A key, and a value of known length that is appended to a buffer on demand. */
  record Entry(byte[] key, int valueBytes, Consumer<ByteBuffer> value) {
    static Entry of(byte[] key, byte[] value) {
      return new Entry(key, value.length, to -> to.put(value));
    }

    int bytes() {
      return Bolt.ELEMENT_BYTES + key.length + valueBytes;
    }
  }

  /**
   * One or more consecutive pages, which are rendered on demand.
   *
   * @param content fills a zeroed buffer of exactly this size
   */
  record Extent(int bytes, Consumer<ByteBuffer> content) {}

  private record Child(byte[] firstKey, long page) {}

  private final Iterator<Map.Entry<String, Supplier<Entry>>> remaining;
  private final List<Entry> finishedBuckets = new ArrayList<>();
  private final Deque<Extent> ready = new ArrayDeque<>();

  /** The pages of the current bucket that have no parent yet, by level, beginning with leaves. */
  private final List<List<Child>> levels = new ArrayList<>();

  private Map.@Nullable Entry<String, Supplier<Entry>> bucket;
  private List<Entry> leaf = new ArrayList<>();
  private int leafBytes;
  private long nextPage = HEAD_PAGES;

  /** The page that lists the buckets; 0 until the layout is complete. */
  private long root;

  /**
   * @param buckets a supplier for each bucket name, which returns the entries in key order and then
   *     null
   */
  BoltWriter(SortedMap<String, Supplier<Entry>> buckets) {
    remaining = buckets.entrySet().iterator();
  }

  /** Returns the next pages after the head; null at the end of the file. */
  @Nullable Extent next() {
    while (ready.isEmpty() && root == 0) {
      if (bucket != null) {
        add(bucket.getKey(), bucket.getValue().get());
      } else if (remaining.hasNext()) {
        bucket = remaining.next();
      } else {
        root = addLeaf(finishedBuckets, Bolt.IS_BUCKET);
      }
    }
    return ready.poll();
  }

  private void add(String bucketName, @Nullable Entry entry) {
    if (!leaf.isEmpty() && (entry == null || leafBytes + entry.bytes() > LEAF_BYTES)) {
      addChild(0, new Child(leaf.get(0).key(), addLeaf(leaf, 0)));
      leaf = new ArrayList<>();
    }
    if (entry == null) {
      byte[] value = Bolt.buffer(Bolt.BUCKET_BYTES).putLong(finishTree()).array();
      finishedBuckets.add(Entry.of(bucketName.getBytes(UTF_8), value));
      levels.clear();
      bucket = null;
    } else {
      leafBytes = (leaf.isEmpty() ? Bolt.HEADER_BYTES : leafBytes) + entry.bytes();
      leaf.add(entry);
    }
  }

  private void addChild(int level, Child child) {
    if (level == levels.size()) {
      levels.add(new ArrayList<>());
    }
    List<Child> children = levels.get(level);
    children.add(child);
    // Keep two children for the next branch: bbolt fails when it modifies a branch with one child.
    if (children.size() == FANOUT + 2) {
      List<Child> full = children.subList(0, FANOUT);
      addChild(level + 1, addBranch(List.copyOf(full)));
      full.clear();
    }
  }

  /** Adds the missing branches of the current bucket, and returns its root page. */
  private long finishTree() {
    if (levels.isEmpty()) {
      return addLeaf(List.of(), 0);
    }
    int level = 0;
    for (; levels.get(level).size() > 1; level++) {
      addChild(level + 1, addBranch(levels.get(level)));
    }
    return levels.get(level).get(0).page();
  }

  private long addLeaf(List<Entry> entries, int flags) {
    long id = nextPage;
    int bytes = allocate(entries.stream().mapToInt(Entry::bytes).sum());
    Consumer<ByteBuffer> content =
        page -> {
          putHeader(page.order(ByteOrder.LITTLE_ENDIAN), id, Bolt.LEAF, entries.size());
          int data = Bolt.HEADER_BYTES + entries.size() * Bolt.ELEMENT_BYTES;
          for (Entry entry : entries) {
            int offset = data - page.position();
            page.putInt(flags).putInt(offset).putInt(entry.key().length).putInt(entry.valueBytes());
            data += entry.key().length + entry.valueBytes();
          }
          for (Entry entry : entries) {
            entry.value().accept(page.put(entry.key()));
          }
        };
    ready.add(new Extent(bytes, content));
    return id;
  }

  private Child addBranch(List<Child> children) {
    long id = nextPage;
    int bytes =
        allocate(children.stream().mapToInt(c -> Bolt.ELEMENT_BYTES + c.firstKey().length).sum());
    ByteBuffer page = page(id, Bolt.BRANCH, children.size(), bytes);
    int data = Bolt.HEADER_BYTES + children.size() * Bolt.ELEMENT_BYTES;
    for (Child child : children) {
      page.putInt(data - page.position()).putInt(child.firstKey().length).putLong(child.page());
      page.put(data, child.firstKey());
      data += child.firstKey().length;
    }
    ready.add(new Extent(bytes, to -> to.put(page.array())));
    return new Child(children.get(0).firstKey(), id);
  }

  /** Allocates the pages for a header and the given content, and returns their size in bytes. */
  private int allocate(int contentBytes) {
    int pages = (Bolt.HEADER_BYTES + contentBytes + PAGE_BYTES - 1) / PAGE_BYTES;
    nextPage += pages;
    return pages * PAGE_BYTES;
  }

  private static ByteBuffer page(long id, short kind, int elements, int bytes) {
    return putHeader(Bolt.buffer(bytes), id, kind, elements);
  }

  private static ByteBuffer putHeader(ByteBuffer page, long id, short kind, int elements) {
    return page.putLong(id)
        .putShort(kind)
        .putShort((short) elements)
        .putInt(page.capacity() / PAGE_BYTES - 1);
  }

  /** The length of the file. Valid once {@link #next} has returned null. */
  long fileBytes() {
    return nextPage * PAGE_BYTES;
  }

  /** Returns the pages at the start of the file. Valid once {@link #next} has returned null. */
  byte[] head() {
    long freeList = HEAD_PAGES - 1;
    ByteBuffer head = Bolt.buffer(HEAD_PAGES * PAGE_BYTES);
    for (int id = 0; id < freeList; id++) {
      ByteBuffer meta = page(id, Bolt.META, 0, PAGE_BYTES);
      meta.putInt(Bolt.MAGIC).putInt(Bolt.VERSION).putInt(PAGE_BYTES).putInt(0);
      // bbolt writes even transactions to page 0 and odd transactions to page 1.
      meta.putLong(root).putLong(0).putLong(freeList).putLong(nextPage).putLong(id);
      head.put(meta.putLong(Bolt.checksum(meta)).array());
    }
    return head.put(page(freeList, Bolt.FREE_LIST, 0, PAGE_BYTES).array()).array();
  }
}
