package synod.store.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;
import static synod.store.InMemoryReplica.keyValue;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection.Content;
import synod.model.internal.SessionId;
import synod.store.InMemoryReplica;
import synod.store.StateBuilder;
import synod.store.backend.MemoryStore;

class MvccWriterTest {
  private static final int MIB = 1024 * 1024;

  private static final Condition NONE = Condition.NONE;

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void aKeyThatAnImportedRevisionDeletesAndPutsSurvivesCompaction() {
    MemoryStore store = new MemoryStore();
    StateBuilder imported = new StateBuilder(store, 0, 0);
    imported.add(new KeyChange(2, bytes("a"), bytes("old"), 2, 1, 0));
    imported.add(KeyChange.deletion(3, bytes("a")));
    imported.add(new KeyChange(3, bytes("a"), bytes("new"), 3, 1, 0));
    imported.finish(1, 3, AccessControl.NONE);
    InMemoryReplica restored = new InMemoryReplica(store);

    restored.client().put("b", "1");
    restored.client().apply(new Command.Compact(4));
    restored.client().put("b", "2");

    assertThat(restored.get("a")).isEqualTo(keyValue("a", "new", 3, 3, 1));
    assertThat(restored.isIntact(MIB)).isTrue();
  }

  @Test
  void importedKeysMayLackTheirLeasesAndTheirEarlierVersions() {
    MemoryStore store = new MemoryStore();
    StateBuilder imported = new StateBuilder(store, 0, 0);
    imported.add(KeyChange.deletion(2, bytes("absent")));
    imported.add(new KeyChange(3, bytes("a"), bytes("1"), 2, 5, 7));
    imported.add(new KeyChange(4, bytes("b"), bytes("1"), 4, 1, -7));
    imported.finish(1, 4, AccessControl.NONE);
    InMemoryReplica restored = new InMemoryReplica(store);
    assertThat(restored.changes("", 2, 10)).hasSize(3);

    restored.client().put("a", "2");
    restored.client().delete("b");
    restored.client().apply(new Command.Compact(6));
    restored.client().delete("absent");

    assertThat(restored.keys()).containsExactly(keyValue("a", "2", 2, 5, 6));
    assertThat(restored.isIntact(MIB)).isTrue();
  }

  @Test
  void anIndexOfAnySizeIsBuiltFromItsKeysInOrder() {
    for (int size : new int[] {0, 1, 32, 33, 1024, 1025, 1057}) {
      KeyIndex.Builder builder = new KeyIndex.Builder();
      List<byte[]> keys = IntStream.range(0, size).mapToObj(i -> bytes("k" + (1000 + i))).toList();
      for (byte[] key : keys) {
        builder.add(key, new KeyVersion(key, 2, 2, 0, 1, 0, 0, 2, 0, 0, new byte[1]).encode());
      }
      KeyIndex index = builder.build();

      assertThat(index.live()).isEqualTo(size);
      for (byte[] key : keys) {
        assertThat(index.get(key).key()).isSameAs(key);
        index = index.remove(key);
      }
      assertThat(index.live()).isZero();
    }
  }

  @Test
  void theNodesOfTheIndexStayHalfFullWhenMostKeysAreRemoved() throws Exception {
    List<byte[]> keys =
        IntStream.range(0, 16_000).mapToObj(i -> bytes("k" + (100_000 + i))).toList();
    KeyIndex index = KeyIndex.EMPTY;
    for (byte[] key : keys) {
      index = index.put(new KeyVersion(key, 2, 2, 0, 1, 0, 0, 2, 0, 0, new byte[1]));
    }
    List<byte[]> kept = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      int scattered = i * 7 % keys.size();
      index = scattered % 16 == 0 ? index : index.remove(keys.get(scattered));
    }
    index.visit(null, null, false, 0, version -> kept.add(version.key()));

    assertThat(kept)
        .containsExactlyElementsOf(
            IntStream.range(0, 1_000).mapToObj(i -> keys.get(16 * i)).toList());
    assertThat(kept.stream().map(index::get)).doesNotContainNull();
    assertThat(index.live()).isEqualTo(1_000);
    assertThat(nodes(index)).isLessThan(1_000 / 14);
  }

  private static int nodes(KeyIndex index) throws ReflectiveOperationException {
    Field items = KeyIndex.class.getDeclaredField("items");
    items.setAccessible(true);
    int nodes = 1;
    for (Object item : (Object[]) items.get(index)) {
      nodes += item instanceof KeyIndex child ? nodes(child) : 0;
    }
    return nodes;
  }

  @Test
  void aPutMakesTheNextRevisionAndCountsTheVersion() {
    assertThat(client.put("a", "1")).isEqualTo(applied(2, 1));
    assertThat(client.put("b", "1")).isEqualTo(applied(3, 1));
    assertThat(client.put("a", "2")).isEqualTo(applied(4, 2));

    assertThat(replica.get("a")).isEqualTo(keyValue("a", "2", 2, 4, 2));
    assertThat(replica.get("b")).isEqualTo(keyValue("b", "1", 3, 3, 1));
    assertThat(replica.machine.revision()).isEqualTo(4);
  }

  /** Each listed key was changed together with half a mebibyte of other keys. */
  @Test
  void aPageOfThePastIsCompleteHoweverManyOtherKeysHaveChanged() {

    String value = "x".repeat(1_000);
    client.applyMany(500, key -> InMemoryReplica.put("other" + key, value));
    for (int i = 10; i < 30; i++) {
      client.put("a" + i, "1");
    }
    long revision = replica.machine.revision();
    for (int i = 10; i < 30; i++) {
      String changed = "a" + i;
      client.applyMany(501, key -> InMemoryReplica.put(key == 0 ? changed : "other" + key, value));
    }
    Query past =
        Query.Range.page(KeyRange.withPrefix(bytes("a")), bytes(""), 100, Content.ALL, revision);
    Query.RangeAnswer page = (Query.RangeAnswer) replica.machine.read(past);
    assertThat(page.isTruncated()).isFalse();
    assertThat(page.entries()).hasSize(20).allMatch(entry -> entry.text().equals("1"));
  }

  @Test
  void aDeletedKeyBeginsAnew() {
    client.put("a", "1");
    client.put("a", "2");
    assertThat(client.delete("a")).isEqualTo(applied(4, 0));
    assertThat(replica.get("a")).isNull();

    client.put("a", "3");
    assertThat(replica.get("a")).isEqualTo(keyValue("a", "3", 5, 5, 1));
  }

  @Test
  void aDeleteOfNothingMakesNoRevision() {
    client.put("b", "1");
    assertThat(client.delete("a")).isEqualTo(new Result.NotFound());
    assertThat(client.put("b", "2")).isEqualTo(applied(3, 2));
  }

  @Test
  void aFailedConditionTellsTheModRevisionAndChangesNothing() {
    client.put("a", "1");
    client.put("a", "2");
    for (Condition condition : List.of(new Condition.ModRevision(2), Condition.ABSENT)) {
      assertThat(client.apply(new Command.Put(bytes("a"), bytes("x"), condition, true)))
          .isEqualTo(new Result.ConditionFailed(3));
      assertThat(client.apply(new Command.Delete(bytes("a"), condition, true)))
          .isEqualTo(new Result.ConditionFailed(3));
    }
    for (Condition condition : List.of(new Condition.ModRevision(2), Condition.PRESENT)) {
      assertThat(client.apply(new Command.Put(bytes("none"), bytes("x"), condition, true)))
          .isEqualTo(new Result.ConditionFailed(0));
      assertThat(client.apply(new Command.Delete(bytes("none"), condition, true)))
          .isEqualTo(new Result.ConditionFailed(0));
    }
    assertThat(replica.keys()).containsExactly(keyValue("a", "2", 2, 3, 2));
    assertThat(replica.machine.revision()).isEqualTo(3);
  }

  @Test
  void aConditionThatHoldsLetsTheWritePass() {
    assertThat(putIf(Condition.ABSENT, "1")).isEqualTo(applied(2, 1));
    assertThat(putIf(new Condition.ModRevision(2), "2")).isEqualTo(applied(3, 2));
    assertThat(putIf(Condition.PRESENT, "3")).isEqualTo(applied(4, 3));
    assertThat(client.apply(new Command.Delete(bytes("a"), new Condition.ModRevision(4), false)))
        .isEqualTo(applied(5, 0));
    assertThat(putIf(new Condition.ModRevision(0), "4")).isEqualTo(applied(6, 1));
  }

  @Test
  void thePreviousValueComesOnlyIfItIsAskedForAndThere() {
    assertThat(client.apply(new Command.Put(bytes("a"), bytes("1"), NONE, true)))
        .isEqualTo(applied(2, 1));
    assertThat(client.apply(new Command.Put(bytes("a"), bytes("2"), NONE, true)))
        .isEqualTo(new Result.Applied(3, 2, keyValue("a", "1", 2, 2, 1)));
    assertThat(client.put("a", "3")).isEqualTo(applied(4, 3));
    assertThat(client.apply(new Command.Delete(bytes("a"), NONE, true)))
        .isEqualTo(new Result.Applied(5, 0, keyValue("a", "3", 2, 4, 3)));
  }

  @Test
  void commandsOfOneCommitSeeEachOther() {
    SessionId id = client.session;
    Command deleting = new Command.Delete(bytes("a"), Condition.PRESENT, true);
    List<Result> results =
        replica.apply(
            InMemoryReplica.sent(id, 1, 0, InMemoryReplica.put("a", "1")),
            InMemoryReplica.sent(id, 2, 0, deleting),
            InMemoryReplica.sent(id, 3, 0, InMemoryReplica.delete("a")),
            InMemoryReplica.sent(id, 4, 0, InMemoryReplica.put("a", "2")));

    assertThat(results)
        .containsExactly(
            applied(2, 1),
            new Result.Applied(3, 0, keyValue("a", "1", 2, 2, 1)),
            new Result.NotFound(),
            applied(4, 1));
    assertThat(replica.get("a")).isEqualTo(keyValue("a", "2", 4, 4, 1));
  }

  @Test
  void anEmptyValueIsAValue() {
    client.put("a", "");
    assertThat(replica.get("a")).isEqualTo(keyValue("a", "", 2, 2, 1));
  }

  @Test
  void aListHasTheKeysOfThePrefixInOrder() {
    for (String key : List.of("b", "ab", "a", "aa", "a\u0000", "c", "\u0000")) {
      client.put(key, "1");
    }
    assertThat(list("a", "", 10)).isEqualTo("a,a\u0000,aa,ab");
    assertThat(list("", "", 10)).isEqualTo("\u0000,a,a\u0000,aa,ab,b,c");
    assertThat(list("ab", "", 10)).isEqualTo("ab");
    assertThat(list("x", "", 10)).isEmpty();
  }

  @Test
  void aPrefixOfTheHighestBytesHasABound() {
    byte[] high = {(byte) 0xff, (byte) 0xff};
    client.apply(new Command.Put(high, bytes("1"), NONE, false));
    client.put("a", "1");

    assertThat(((Query.RangeAnswer) replica.machine.read(page(high, bytes(""), 10))))
        .extracting(page -> page.entries().size())
        .isEqualTo(1);
    assertThat(replica.keys()).hasSize(2);
  }

  @Test
  void aListGoesOnBehindTheGivenKey() {
    for (String key : List.of("a", "ab", "ac", "b")) {
      client.put(key, "1");
    }
    assertThat(list("a", "a", 10)).isEqualTo("ab,ac");
    assertThat(list("a", "aa", 10)).isEqualTo("ab,ac");
    assertThat(list("a", "ac", 10)).isEmpty();
    assertThat(list("b", "a", 10)).isEqualTo("b");
    assertThat(list("a", "b", 10)).isEmpty();
  }

  @Test
  void aPageSaysWhetherThereIsMore() {
    for (String key : List.of("a", "b", "c")) {
      client.put(key, "1");
    }
    assertThat(list("", "", 2)).isEqualTo("a,b,…");
    assertThat(list("", "", 3)).isEqualTo("a,b,c");
    assertThat(list("", "b", 1)).isEqualTo("c");
  }

  @Test
  void aPageIsBoundedInBytesButNeverEmpty() {
    // An entry counts 100 bytes in addition to its key and value.
    String half = "x".repeat(KvLimits.MAX_PAGE_BYTES / 2 - 101);
    String whole = "x".repeat(MIB);
    client.put("a", half);
    client.put("b", half);
    client.put("c", "");
    client.put("d", whole);

    assertThat(list("", "", 10)).isEqualTo("a,b,…");
    assertThat(list("", "b", 10)).isEqualTo("c,…");
    assertThat(list("", "c", 10)).isEqualTo("d");
  }

  @Test
  void answersTellTheRevisionTheyWereReadAt() {
    client.put("a", "1");
    client.put("b", "1");
    assertThat(replica.machine.read(new Query.Get(bytes("none"))))
        .isEqualTo(new Query.KeyAnswer(null, 3));
    assertThat(replica.machine.read(page(bytes("x"), bytes(""), 1)).revision()).isEqualTo(3);
    assertThat(replica.machine.read(page(bytes(""), bytes(""), 1)).revision()).isEqualTo(3);
  }

  private Result putIf(Condition condition, String value) {
    return client.apply(new Command.Put(bytes("a"), bytes(value), condition, false));
  }

  private static Query page(byte[] prefix, byte[] after, int limit) {
    return Query.Range.page(
        KeyRange.withPrefix(prefix), after, limit, Content.ALL, Query.Range.LATEST);
  }

  private String list(String prefix, String after, int limit) {
    Query query = page(bytes(prefix), bytes(after), limit);
    Query.RangeAnswer page = (Query.RangeAnswer) replica.machine.read(query);
    String keys =
        page.entries().stream()
            .map(entry -> new String(entry.key(), UTF_8))
            .collect(Collectors.joining(","));
    return page.isTruncated() ? keys + ",…" : keys;
  }

  private static Result.Applied applied(long revision, long version) {
    return new Result.Applied(revision, version, null);
  }
}
