package synod.store.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import synod.store.backend.OrderedStore.Change;

class WriteBufferTest {
  @Property(tries = 300)
  void readsSeeBufferedCommitsAndACrashLosesOnlyTheLatestWholeOnes(@ForAll Random random) {
    MemoryStore disk = new MemoryStore();
    WriteBuffer store = new WriteBuffer(disk, random.nextInt(3) * 200);
    List<Map<String, String>> states = new ArrayList<>(List.of(Map.of()));
    TreeMap<String, String> state = new TreeMap<>();
    for (int i = 0; i < 30; i++) {
      List<Change> changes = new ArrayList<>();
      for (int j = random.nextInt(4); j >= 0; j--) {
        String key = "k" + random.nextInt(8);
        boolean deleted = random.nextInt(3) == 0;
        changes.add(new Change(bytes(key), deleted ? null : bytes("v" + i)));
        if (deleted) {
          state.remove(key);
        } else {
          state.put(key, "v" + i);
        }
      }
      store.commit(changes);
      states.add(Map.copyOf(state));
      if (store.wantsWrite()) {
        store.write();
      }
      assertThat(contents(store, "k", "l")).isEqualTo(state);
      assertThat(contents(store, "k3", "k6")).isEqualTo(state.subMap("k3", "k6"));
      String sought = "k" + random.nextInt(9);
      assertThat(contentsAfterSeek(store, sought)).isEqualTo(state.tailMap(sought));
      for (int key = 0; key < 8; key++) {
        byte[] value = store.get(bytes("k" + key));
        assertThat(value == null ? null : new String(value, UTF_8)).isEqualTo(state.get("k" + key));
      }
      assertThat(states).contains(contents(disk, "k", "l"));
    }
    store.close();
    assertThat(contents(disk, "k", "l")).isEqualTo(state);
  }

  @Test
  void aKeyPutOnceAndDeletedWhileBufferedNeverReachesTheDisk() {
    List<Change> seen = new ArrayList<>();
    WriteBuffer store = new WriteBuffer(watched(seen), 10_000);
    store.commit(List.of(new Change(bytes("a"), bytes("1")), new Change(bytes("b"), bytes("2"))));
    store.commit(List.of(new Change(bytes("a"), null, true), new Change(bytes("c"), null, true)));
    store.flush();

    assertThat(seen.stream().map(change -> new String(change.key(), UTF_8)).toList())
        .containsExactlyInAnyOrder("b", "c");
    assertThat(store.get(bytes("a"))).isNull();
  }

  @Test
  void aKeyOnDiskStaysDeletedHoweverOftenItIsDeleted() {
    WriteBuffer store = new WriteBuffer(new MemoryStore(), 10_000);
    store.commit(List.of(new Change(bytes("a"), bytes("1"))));
    store.flush();
    store.commit(List.of(new Change(bytes("a"), null, true)));
    store.commit(List.of(new Change(bytes("a"), null, true)));
    assertThat(store.get(bytes("a"))).isNull();
  }

  /** Nobody knows whether it reached the disk, nor what is there when it is opened anew. */
  @Test
  void afterAFailedWriteNothingBufferedCanBeReadOrWritten() {
    MemoryStore disk =
        new MemoryStore() {
          @Override
          public void flush() {
            throw new IllegalStateException("no files");
          }
        };
    WriteBuffer store = new WriteBuffer(disk, 100);
    assertThat(store.hasFailed()).isFalse();
    assertThatThrownBy(store::flush).hasMessage("no files");
    assertThat(store.hasFailed()).isTrue();

    byte[] key = bytes("a");
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> store.get(key),
            () -> store.scan(key, bytes("b")),
            () -> store.commit(List.of(new Change(key, key))),
            () -> store.deleteRange(key, bytes("b")),
            store::flush)) {
      assertThatThrownBy(call).hasMessageContaining("open the store anew");
    }
  }

  @Test
  void closingAfterAFailureWritesNothing() {
    WriteBuffer store =
        new WriteBuffer(
            new MemoryStore() {
              @Override
              public void commit(List<Change> changes) {
                throw new IllegalStateException("disk failed");
              }
            },
            0);
    store.commit(List.of(new Change(bytes("a"), bytes("1"))));
    assertThatThrownBy(store::write).hasMessage("disk failed");
    store.close();
  }

  private static OrderedStore watched(List<Change> seen) {
    return new MemoryStore() {
      @Override
      public void commit(List<Change> changes) {
        seen.addAll(changes);
        super.commit(changes);
      }
    };
  }

  private static Map<String, String> contents(OrderedStore store, String from, String to) {
    TreeMap<String, String> contents = new TreeMap<>();
    List<byte[]> keys = new ArrayList<>();
    try (OrderedStore.Cursor cursor = store.scan(bytes(from), bytes(to))) {
      while (cursor.next()) {
        keys.add(cursor.key());
        contents.put(new String(cursor.key(), UTF_8), new String(cursor.value(), UTF_8));
      }
    }
    assertThat(keys).isSortedAccordingTo(Arrays::compareUnsigned);
    assertThat(contents).hasSameSizeAs(keys);
    return contents;
  }

  /** What a cursor gives that goes there after it has given some of the others. */
  private static Map<String, String> contentsAfterSeek(OrderedStore store, String sought) {
    TreeMap<String, String> contents = new TreeMap<>();
    try (OrderedStore.Cursor cursor = store.scan(bytes("k"), bytes("l"))) {
      cursor.next();
      cursor.next();
      cursor.seek(bytes(sought));
      while (cursor.next()) {
        contents.put(new String(cursor.key(), UTF_8), new String(cursor.value(), UTF_8));
      }
    }
    return contents;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
