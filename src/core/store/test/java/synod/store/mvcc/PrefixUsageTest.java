package synod.store.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.MemoryStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.WriteBuffer;
import synod.store.expiry.Leases;
import synod.store.mvcc.PrefixUsage.Amount;

class PrefixUsageTest {
  private final MemoryStore store = new MemoryStore();
  private final WriteBuffer changes = new WriteBuffer(store);
  private final StateRecord empty = StateRecord.load(store);
  private final ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), empty);
  private final HistoryStore history = new HistoryStore(records, empty);
  private final MvccWriter keys =
      new MvccWriter(records, history, Leases.load(records, 0), new ValueCache(500), 1, 0);

  private int steps;

  @Test
  void keysAreGroupedAtTheNextSlashAndSortedBySize() {
    put("/r/pods/a/1", 100);
    put("/r/pods/b/1", 100);
    put("/r/secrets/only/1", 10);
    put("/r/secrets/only/2", 10);
    put("/r/pods", 1);
    put("/r/", 0);
    put("z", 1_000);

    assertThat(groups("")).containsExactly("key z 1001", "folder /r/ 287");
    assertThat(groups("/r/"))
        .containsExactly("folder pods/ 222", "folder secrets/only/ 54", "key pods 8", "key  3");
    assertThat(groups("/r/pods/")).containsExactly("folder a/ 111", "folder b/ 111");
    assertThat(groups("none")).isEmpty();
  }

  @Test
  void theHistoryCountsReplacedVersionsUntilTheyAreCompacted() {
    put("a/kept", 10);
    put("a/kept", 20);
    long second = keys.revision();
    keys.put(bytes("a/kept"), null, 0);
    keys.endRevision();
    put("b/gone", 500);
    delete("b/gone");

    assertThat(scan("a/", 9).total()).isEqualTo(new Amount(1, 26, 2, 16 + 6));
    assertThat(scan("b/", 9).total()).isEqualTo(new Amount(0, 0, 1, 506));
    assertThat(groups("")).containsExactly("folder b/ 0", "folder a/ 26");

    history.compact(second);
    assertThat(scan("a/", 9).total()).isEqualTo(new Amount(1, 26, 1, 6));
    history.compact(keys.revision());
    assertThat(scan("", 9).total()).isEqualTo(new Amount(1, 26, 0, 0));
    assertThat(groups("")).containsExactly("folder a/ 26");
  }

  @Test
  void aLongNameIsDividedLikeAFolder() {
    String start = "x".repeat(PrefixUsage.MAX_NAME_BYTES);
    put(start + "a", 0);
    put(start + "b", 0);

    assertThat(groups("")).containsExactly("folder " + start + " 514");
    assertThat(groups(start)).containsExactly("key a 257", "key b 257");
  }

  @Test
  void neitherManyKeysNorALongHistoryAreReadInOneStep() {
    for (int i = 0; i <= 2 * PrefixUsage.UNITS_PER_STEP; i++) {
      put("many/" + i, 0);
    }
    int versions = 3 * PrefixUsage.UNITS_PER_STEP / PrefixUsage.UNITS_PER_READ;
    for (int i = 0; i <= versions; i++) {
      put("one/a", 5);
    }

    assertThat(scan("many/", 1).otherGroups()).isEqualTo(2L * PrefixUsage.UNITS_PER_STEP);
    assertThat(steps).isEqualTo(3);
    assertThat(scan("one/", 1).total()).isEqualTo(new Amount(1, 10, versions, 10L * versions));
    assertThat(steps).isGreaterThanOrEqualTo(3);
  }

  @Test
  void theGroupsAddUpToTheKeysAndTheChangesOfARandomStore() {
    Random random = new Random(1);
    for (int i = 0; i < 6_000; i++) {
      String key = random.nextInt(20) + (random.nextBoolean() ? "/" : "-") + random.nextInt(9);
      if (random.nextInt(4) == 0) {
        delete(key);
      } else {
        put(key, random.nextInt(50));
      }
    }
    history.compact(1_000);
    keys.sweep(500);

    PrefixUsage usage = scan("", 30);

    Amount sum = usage.others();
    for (PrefixUsage.Group group : usage.largest()) {
      KeyRange range =
          group.isFolder() ? KeyRange.withPrefix(group.name()) : KeyRange.of(group.name());
      assertThat(group.size()).isEqualTo(expected(range));
      sum = sum.plus(group.size());
    }
    assertThat(usage.largest()).hasSize(30);
    assertThat(usage.total()).isEqualTo(sum).isEqualTo(expected(KeyRange.ALL));
    assertThat(groups("").subList(0, 30)).isEqualTo(describe(usage));
  }

  /** Computes the size from the changes in the order of their revisions. */
  private Amount expected(KeyRange range) {
    MvccView view = keys.view(store.snapshot());
    long[] sums = new long[4];
    view.visit(
        range,
        version -> {
          sums[0]++;
          sums[1] += version.key().length + version.valueBytes();
          return true;
        });
    try (ChangeCursor cursor = view.changes(view.compactedThrough() + 1, 0)) {
      for (Change change = cursor.next(); change != null; change = cursor.next()) {
        KeyVersion old = change.previous();
        if (old != null && range.contains(old.key())) {
          sums[2]++;
          sums[3] += old.key().length + old.valueBytes();
        }
      }
    }
    return new Amount(sums[0], sums[1], sums[2], sums[3]);
  }

  private void put(String key, int valueBytes) {
    keys.put(bytes(key), new byte[valueBytes], 0);
    keys.endRevision();
  }

  private void delete(String key) {
    keys.delete(KeyRange.of(bytes(key)));
    keys.endRevision();
  }

  private PrefixUsage scan(String prefix, int limit) {
    changes.commit();
    PrefixUsage usage = new PrefixUsage(keys.view(store.snapshot()), bytes(prefix), limit);
    steps = 1;
    while (!usage.step()) {
      steps++;
    }
    return usage;
  }

  private List<String> groups(String prefix) {
    return describe(scan(prefix, 1_000));
  }

  private static List<String> describe(PrefixUsage usage) {
    return usage.largest().stream()
        .map(
            group ->
                (group.isFolder() ? "folder " : "key ")
                    + new String(group.name(), UTF_8)
                    + " "
                    + group.size().bytes())
        .toList();
  }
}
