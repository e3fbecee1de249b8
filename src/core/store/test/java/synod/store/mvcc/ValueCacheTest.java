package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.store.InMemoryReplica.bytes;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.store.InMemoryReplica;
import synod.store.ReadView;
import synod.store.backend.NotInMemoryException;

/** Tests the cache of values through the views that use it. */
class ValueCacheTest {
  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void reusedBlocksNeverMixValuesAndStayWithinTheBudget() {
    ValueCache cache = new ValueCache(40_000);
    Random random = new Random(1);
    byte[][] values = new byte[40][];
    for (int i = 0; i < values.length; i++) {
      values[i] = new byte[i < 4 ? 256 * i : random.nextInt(ValueCache.MAX_VALUE_BYTES)];
      random.nextBytes(values[i]);
    }
    for (int step = 0; step < 1_000; step++) {
      int changed = random.nextInt(values.length);
      if (random.nextInt(4) == 0) {
        cache.remove(version(changed));
      } else {
        cache.put(version(changed), values[changed]);
        assertThat(cache.get(version(changed), () -> null)).isEqualTo(values[changed]);
      }
      int cachedBytes = 0;
      for (int i = 0; i < values.length; i++) {
        byte[] cached = cache.get(version(i), () -> null);
        assertThat(cached == null || Arrays.equals(cached, values[i])).isTrue();
        cachedBytes += cached == null ? 0 : cached.length;
      }
      assertThat(cachedBytes).isLessThan(40_000);
    }
  }

  private static KeyVersion version(long revision) {
    return new KeyVersion(bytes("k"), 1, revision, 0, 1, 0, 0, revision, 0, 0, new byte[0]);
  }

  @Test
  void eachViewGetsItsOwnValueEvenIfAnOlderViewFillsTheCacheLast() {
    client.put("k", "old");
    try (ReadView before = replica.views.pin()) {
      client.put("k", "new");
      assertThatThrownBy(() -> get(before.inMemory(), "k"))
          .isInstanceOf(NotInMemoryException.class);
      assertThat(get(before, "k").text()).isEqualTo("old");

      assertThat(get(before.inMemory(), "k").text()).isEqualTo("old");
      assertThat(fromMemory("k").text()).isEqualTo("new");
      client.delete("k");
      assertThat(fromMemory("k")).isNull();
    }
  }

  @Test
  void theRecentPastIsKeptInMemoryOnceAClientHasReadThePast() {
    readThePast();
    client.put("k", "third");
    client.put("k", "fourth");

    try (ReadView view = replica.views.pin()) {
      assertThat(at(view.inMemory(), 3))
          .isEqualTo(InMemoryReplica.keyValue("k", "second", 2, 3, 2));
      assertThat(at(view.inMemory(), 4).text()).isEqualTo("third");
    }
  }

  private void readThePast() {
    client.put("k", "first");
    client.put("k", "second");
    try (ReadView view = replica.views.pin()) {
      assertThatThrownBy(() -> at(view.inMemory(), 2)).isInstanceOf(NotInMemoryException.class);
      assertThat(at(view, 2).text()).isEqualTo("first");
    }
  }

  @Test
  void overwrittenValuesEvictNoCurrentValueAndAreThenReadFromTheStore() {
    readThePast();
    client.put("cold", "1");
    for (int i = 0; i < 100; i++) {
      client.put("k", "v".repeat(1_000));
    }

    assertThat(fromMemory("cold").text()).isEqualTo("1");
    try (ReadView view = replica.views.pin()) {
      assertThatThrownBy(() -> at(view.inMemory(), 3)).isInstanceOf(NotInMemoryException.class);
      assertThat(at(view, 3).text()).isEqualTo("second");
    }
  }

  private static KeyValue at(ReadView view, long revision) {
    Query.Range query = new Query.Range(Selection.all(KeyRange.of(bytes("k"))), revision);
    return view.keys().keyValue(view.keys().range(query).iterator().next());
  }

  @Test
  void aCallerThatModifiesAnAnswerDamagesNeitherTheIndexNorTheCache() {
    client.put("k", "value");
    KeyValue answer = fromMemory("k");
    Arrays.fill(answer.key(), (byte) 'x');
    Arrays.fill(answer.value(), (byte) 'x');

    assertThat(fromMemory("k")).isEqualTo(InMemoryReplica.keyValue("k", "value", 2, 2, 1));
  }

  @Test
  void theLeastRecentlyUsedValuesAreEvictedAndAScanDoesNotBringThemBack() {
    client.put("cold", "1");
    client.put("hot", "2");
    for (int i = 0; i < 100; i++) {
      client.put("other" + i, "v".repeat(1_000));
      assertThat(fromMemory("hot").text()).isEqualTo("2");
    }
    assertThat(replica.keys()).hasSize(102);

    assertThatThrownBy(() -> fromMemory("cold")).isInstanceOf(NotInMemoryException.class);
    assertThat(fromMemory("hot").text()).isEqualTo("2");
  }

  @Test
  void aLargeValueIsNeverCached() {
    client.put("k", "v".repeat(ValueCache.MAX_VALUE_BYTES + 1));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> fromMemory("k")).isInstanceOf(NotInMemoryException.class);
      assertThat(replica.get("k")).isNotNull();
    }
  }

  private KeyValue fromMemory(String key) {
    try (ReadView view = replica.views.pin()) {
      return get(view.inMemory(), key);
    }
  }

  private static KeyValue get(ReadView view, String key) {
    return ((Query.KeyAnswer) view.read(new Query.Get(bytes(key)))).found();
  }
}
