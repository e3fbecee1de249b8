package synod.store.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.MemoryStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;
import synod.store.backend.WriteBuffer;
import synod.store.expiry.Leases;

/**
 * Compares the key index, the history and range scans with a model that keeps every version of
 * every key, across compactions, partial sweeps and reloads of the index.
 */
class MvccViewPropertiesTest {
  private static final Selection.SortTarget[] ORDERS = Selection.SortTarget.values();

  /**
   * A prefix longer than the part of a value that is kept for sorting, so that sorting must read
   * the full values.
   */
  private static final String LONG_PREFIX = "p".repeat(130);

  private final MemoryStore store = new MemoryStore();
  private final WriteBuffer changes = new WriteBuffer(store);
  private final TreeMap<String, List<Version>> model = new TreeMap<>();

  private Random random;
  private int keyCount;

  /**
   * @param value null for a delete
   */
  private record Version(long revision, int position, KeyValue value) {}

  /**
   * Uses only a few keys, so that each key has a long history and is often deleted and recreated.
   */
  @Property(tries = 5, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
  void longHistoriesReadLikeTheModel(@ForAll long seed) {
    new MvccViewPropertiesTest().run(seed, 40, 300, 4);
  }

  /** Uses enough keys for a three-level index and for several pages in every sort order. */
  @Property(tries = 1, shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
  void largeRangesReadLikeTheModel(@ForAll long seed) {
    new MvccViewPropertiesTest().run(seed, 12_000, 12, 2_000);
  }

  private void run(long seed, int keysUsed, int revisions, int maxChanges) {
    random = new Random(seed);
    keyCount = keysUsed;
    StateRecord empty = StateRecord.load(store);
    ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), empty);
    HistoryStore history = new HistoryStore(records, empty);
    Leases leases = Leases.load(records, 0);
    MvccWriter keys = new MvccWriter(records, history, leases, new ValueCache(500), 1, 0);
    for (int number = 0; number < keyCount; number++) {
      put(keys, key(number), number);
    }
    MvccView first = commit(keys);
    for (int i = 0; i < 2 * ORDERS.length; i++) {
      Selection.Bounds none = Selection.Bounds.NONE;
      Selection all =
          new Selection(
              KeyRange.ALL, 0, ORDERS[i / 2], i % 2 == 0, none, none, Selection.Content.ALL);
      check(first, new Query.Range(all, Query.Range.LATEST));
    }
    List<MvccView> views = new ArrayList<>(List.of(first));
    for (int i = 0; i < revisions; i++) {
      if (random.nextInt(Math.max(3, revisions / 8)) == 0) {
        history.compact(1 + random.nextLong(keys.revision()));
      }
      if (history.isSweeping()) {
        keys.sweep(random.nextInt(4 * maxChanges));
      }
      change(keys, 1 + random.nextInt(maxChanges));
      views.add(commit(keys));
      if (random.nextInt(10) == 0) {
        keys =
            new MvccWriter(
                records, history, leases, new ValueCache(500), keys.revision(), keys.indexBytes());
      }
      checkAtRandom(views.get(views.size() - 1), maxChanges);
      checkAtRandom(views.get(random.nextInt(views.size())), maxChanges);
    }
    keys.delete(KeyRange.ALL);
    keys.endRevision();
    history.compact(keys.revision());
    keys.sweep(Long.MAX_VALUE);
    changes.commit();
    assertThat(List.of(keys.indexBytes(), history.bytes(), records.bytes(), records.sum()))
        .containsOnly(0L);
    try (StoreReader.Cursor left = store.scan(new byte[0], StoreKeys.start((byte) 127))) {
      assertThat(left.next()).as("a record that no sweep deleted").isFalse();
    }
  }

  private MvccView commit(MvccWriter keys) {
    keys.endRevision();
    changes.commit();
    return keys.view(store.snapshot());
  }

  /** Makes the changes of one transaction, which changes a key at most once. */
  private void change(MvccWriter keys, int count) {
    Set<String> changed = new HashSet<>();
    if (random.nextInt(4) == 0) {
      int from = random.nextInt(keyCount);
      String end = key(from + 1 + random.nextInt(keyCount / 3));
      for (String key : model.subMap(key(from), end).keySet()) {
        if (present(key) != null) {
          model.get(key).add(new Version(keys.revision() + 1, changed.size(), null));
          changed.add(key);
        }
      }
      assertThat(keys.delete(new KeyRange(bytes(key(from)), bytes(end)))).isEqualTo(changed.size());
    }
    for (int i = 0; i < count; i++) {
      String key = key(random.nextInt(1 + random.nextInt(keyCount)));
      if (changed.add(key)) {
        put(keys, key, changed.size() - 1);
      }
    }
  }

  private void put(MvccWriter keys, String key, int position) {
    KeyValue old = present(key);
    boolean keepsValue = old != null && random.nextInt(4) == 0;
    byte[] value =
        keepsValue
            ? old.value()
            : bytes((random.nextInt(20) == 0 ? LONG_PREFIX : "") + random.nextInt(500));
    long next = keys.revision() + 1;
    long created = old == null ? next : old.createRevision();
    KeyValue made =
        new KeyValue(bytes(key), value, created, next, old == null ? 1 : old.version() + 1, 0);
    keys.put(bytes(key), keepsValue ? null : value, 0);
    model.computeIfAbsent(key, k -> new ArrayList<>()).add(new Version(next, position, made));
  }

  private KeyValue present(String key) {
    List<Version> versions = model.get(key);
    return versions == null ? null : versions.get(versions.size() - 1).value();
  }

  /**
   * Checks a read at a random point in history. The view may still store a compacted revision, and
   * must store every uncompacted revision.
   */
  private void checkAtRandom(MvccView view, int maxChanges) {
    long revision = 1 + random.nextLong(view.revision());
    revision = random.nextBoolean() ? revision : Math.max(revision, view.compactedThrough());
    boolean isInside = revision > 1 && random.nextBoolean();
    int position = isInside ? random.nextInt(2 * maxChanges) : Query.Range.ALL_CHANGES;
    Query.Range query = new Query.Range(selection(view.revision()), revision, position);
    if (view.has(query)) {
      check(view, query);
    } else {
      assertThat(isInside ? revision - 1 : revision).isLessThan(view.compactedThrough());
    }
  }

  private Selection selection(long revision) {
    byte[] from = bytes(key(random.nextInt(1 + random.nextInt(keyCount))));
    KeyRange range =
        oneOf(
            KeyRange.ALL,
            KeyRange.of(from),
            new KeyRange(from, new byte[1]),
            new KeyRange(from, bytes(key(random.nextInt(keyCount)))),
            new KeyRange(from, bytes(key(random.nextInt(keyCount)) + "x")));
    return new Selection(
        range,
        oneOf(0, 0, 0, 1, 7, 1024, 1025, 8192, 8193),
        random.nextBoolean() ? Selection.SortTarget.KEY : oneOf(ORDERS),
        random.nextBoolean(),
        bounds(revision),
        bounds(revision),
        Selection.Content.ALL);
  }

  private Selection.Bounds bounds(long revision) {
    return random.nextInt(4) > 0
        ? Selection.Bounds.NONE
        : new Selection.Bounds(random.nextLong(revision), random.nextLong(2 * revision));
  }

  private void check(MvccView view, Query.Range query) {
    Selection selection = query.selection();
    List<KeyValue> inRange = inRange(query, view.revision());
    List<KeyValue> matching =
        inRange.stream()
            .filter(found -> selection.modified().contains(found.modRevision()))
            .filter(found -> selection.created().contains(found.createRevision()))
            .sorted(selection.comparator())
            .toList();
    int limit = selection.limit() == 0 ? Integer.MAX_VALUE : selection.limit();
    StepBudget stepBudget = new StepBudget(oneOf(0, 1 << 20));
    RangeScan scan = view.withBudget(stepBudget).range(query);
    finish(stepBudget, scan::summarize);
    assertThat(scan.count()).as("count of %s", query).isEqualTo(inRange.size());
    assertThat(scan.more()).as("more of %s", query).isEqualTo(matching.size() > limit);
    for (int pass = 0; pass < 2; pass++) {
      List<KeyValue> read = new ArrayList<>();
      ResumableIterator<KeyVersion> found = scan.iterator();
      for (finish(stepBudget, found::isReady);
          found.hasNext();
          finish(stepBudget, found::isReady)) {
        read.add(view.keyValue(found.next()));
      }
      assertThat(read).as("%s", query).isEqualTo(matching.stream().limit(limit).toList());
    }
  }

  /** Takes tiny steps, so that a scan is suspended at every possible point. */
  private void finish(StepBudget stepBudget, BooleanSupplier step) {
    while (!step.getAsBoolean()) {
      stepBudget.beginStep(Long.MAX_VALUE);
      stepBudget.spend(StepBudget.STEP_UNITS - 1 - random.nextInt(40));
    }
  }

  private List<KeyValue> inRange(Query.Range query, long present) {
    long revision = query.revision() == Query.Range.LATEST ? present : query.revision();
    List<KeyValue> all = new ArrayList<>();
    for (List<Version> versions : model.values()) {
      KeyValue found = null;
      for (Version version : versions) {
        if (version.revision() < revision
            || (version.revision() == revision && version.position() < query.changes())) {
          found = version.value();
        }
      }
      if (found != null && query.selection().range().contains(found.key())) {
        all.add(found);
      }
    }
    return all;
  }

  @SafeVarargs
  private <T> T oneOf(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String key(int number) {
    return Integer.toString(100_000 + number);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
