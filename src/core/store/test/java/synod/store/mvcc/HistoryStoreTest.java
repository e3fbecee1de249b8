package synod.store.mvcc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.model.KeyChange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.store.InMemoryReplica;
import synod.store.ReadView;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.SessionCommand;

class HistoryStoreTest {
  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @Test
  void everyChangeIsListedUnderItsRevision() {
    client.put("a", "1");
    client.put("a", "2");
    client.delete("a");
    client.delete("a");
    client.put("a", "3");

    assertThat(replica.changes("", 1, 10))
        .containsExactly(
            new KeyChange(2, bytes("a"), bytes("1"), 2, 1, 0),
            new KeyChange(3, bytes("a"), bytes("2"), 2, 2, 0),
            KeyChange.deletion(4, bytes("a")),
            new KeyChange(5, bytes("a"), bytes("3"), 5, 1, 0));
    assertThat(replica.page("", 3, 10).next()).isEqualTo(6);
    assertThat(replica.page("", 6, 10)).isEqualTo(new Query.ChangesAnswer(List.of(), 6, 0, 5));
    assertThat(replica.page("", 50, 10)).isEqualTo(new Query.ChangesAnswer(List.of(), 50, 0, 5));
  }

  @Test
  void aChangeHasItsPreviousVersion() {
    client.put("a", "1");
    client.put("a", "x".repeat(2_000));
    client.delete("a");
    client.put("a", "2");
    List<KeyValue> previous = new ArrayList<>();
    try (ReadView view = replica.views.pin();
        ChangeCursor cursor = view.keys().changes(1, 0)) {
      for (Change change = cursor.next(); change != null; change = cursor.next()) {
        previous.add(change.previous() == null ? null : view.keys().keyValue(change.previous()));
      }
    }

    assertThat(previous)
        .containsExactly(
            null,
            InMemoryReplica.keyValue("a", "1", 2, 2, 1),
            InMemoryReplica.keyValue("a", "x".repeat(2_000), 2, 3, 2),
            null);
  }

  @Test
  void eachChangeOfAnEntryHasItsOwnRecord() {
    SessionCommand[] puts = new SessionCommand[10];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = InMemoryReplica.sent(client.session, i + 1, 0, InMemoryReplica.put("k" + i, "v"));
    }
    replica.apply(puts);

    assertThat(records()).isEqualTo(10);
    assertThat(revisions(replica.changes("", 4, 3))).isEqualTo(range(4, 11));
    assertThat(replica.page("", 4, 3).next()).isEqualTo(7);
    assertThat(revisions(replica.changes("k7", 1, 3))).containsExactly(9L);
  }

  @Test
  void aPageEndsBeforeItGetsTooLarge() {
    byte[] large = new byte[RequestLimits.DEFAULT_BYTES / 2];
    for (int i = 0; i < 3; i++) {
      client.apply(new Command.Put(bytes("k" + i), large, Command.Condition.NONE, false));
    }
    assertThat(replica.page("", 1, 1_000).changes()).hasSize(1);
    assertThat(revisions(replica.changes("", 1, 1_000))).containsExactly(2L, 3L, 4L);
  }

  @Test
  void aQueryWithoutMatchesStillMakesProgress() {
    client.putMany(25_000);
    Query.ChangesAnswer page = replica.page("other", 1, 10);
    assertThat(page.changes()).isEmpty();
    assertThat(page.next()).isEqualTo(20_002L);
    assertThat(replica.changes("other", 1, 10)).isEmpty();
  }

  @Test
  void aCompactionIsSeenAtOnceAndSweptAFewRecordsAtATime() {

    int changes = 3 * 128;
    for (int i = 1; i <= changes; i++) {
      replica.apply(
          InMemoryReplica.sent(
              client.session, 1_000 + i, 999 + i, InMemoryReplica.put("k", "v" + i)));
    }
    long last = changes + 1;
    long compactedThrough = last - 10;
    long sequence = 1_000 + changes + 1;
    assertThat(
            replica.apply(
                InMemoryReplica.sent(client.session, sequence, 1_000, compact(compactedThrough))))
        .containsExactly(new Result.Compacted(compactedThrough));

    assertThat(replica.machine.isSweeping()).isTrue();
    assertThat(records()).isEqualTo(changes);
    sweep();
    assertThat(records()).isEqualTo(changes - 128);
    assertThat(replica.page("", compactedThrough, 10).changes()).isEmpty();
    assertThat(replica.page("", compactedThrough, 10).compacted()).isEqualTo(compactedThrough);
    assertThat(revisions(replica.changes("", compactedThrough + 1, 7)))
        .isEqualTo(range(compactedThrough + 1, last));

    replica.restart();
    sweep();
    sweep();
    assertThat(replica.machine.isSweeping()).isFalse();
    assertThat(records()).isEqualTo(10);
    assertThat(replica.isIntact(1_000)).isTrue();
    assertThat(replica.get("k").value()).isEqualTo(bytes("v" + changes));
    assertThat(replica.machine.historyBytes()).isEqualTo(recordBytes() + 10 * "v123".length());
  }

  @Test
  void anEntryHalfCompactedKeepsItsOtherHalf() {
    SessionCommand[] puts = new SessionCommand[10];
    for (int i = 0; i < puts.length; i++) {
      puts[i] = InMemoryReplica.sent(client.session, i + 10, 9, InMemoryReplica.put("k" + i, "v"));
    }
    replica.apply(puts);
    replica.apply(InMemoryReplica.sent(client.session, 30, 19, compact(5)));
    sweep();
    assertThat(revisions(replica.changes("", 6, 3))).isEqualTo(range(6, 11));
    assertThat(replica.page("", 5, 3).changes()).isEmpty();
    replica.apply(InMemoryReplica.sent(client.session, 31, 19, compact(11)));
    sweep();
    assertThat(records()).isZero();
    assertThat(replica.machine.historyBytes()).isZero();
  }

  @Test
  void aCompactionNeverGoesBackAndNotIntoTheFuture() {
    client.put("a", "1");
    client.put("a", "2");
    assertThat(client.apply(compact(4))).isEqualTo(new Result.FutureRevision(3));
    assertThat(client.apply(compact(3))).isEqualTo(new Result.Compacted(3));
    assertThat(client.apply(compact(2))).isEqualTo(new Result.Compacted(3));
  }

  @Test
  void eachValueIsStoredOnce() {
    for (String value : List.of("value-1", "value-2", "value-3")) {
      client.put("a", value);
      client.put("b", value + "b");
    }
    client.delete("b");
    for (String value : List.of("value-1", "value-2", "value-3")) {
      assertThat(timesStored(value + "b")).isEqualTo(1);
      assertThat(timesStored(value)).isEqualTo(2);
    }
  }

  private int timesStored(String text) {
    int times = 0;
    for (byte space : new byte[] {StoreKeys.KEYS, StoreKeys.HISTORY, StoreKeys.VALUES}) {
      try (OrderedStore.Cursor cursor = scan(space)) {
        while (cursor.next()) {
          String record = new String(cursor.value(), ISO_8859_1);
          times += record.split(Pattern.quote(text), -1).length - 1;
        }
      }
    }
    return times;
  }

  @Test
  void nothingIsLeftOfADeletedKeyOnceItsDeletionIsCompacted() {
    for (String key : List.of("a", "b", "c")) {
      client.put(key, "1");
      client.delete(key);
    }
    client.put("c", "2");
    client.apply(compact(5));
    sweep();
    assertThat(records(StoreKeys.KEYS)).isEqualTo(1);
    client.delete("c");
    assertThat(records(StoreKeys.KEYS)).isEqualTo(1);
    client.apply(compact(9));
    sweep();
    assertThat(records(StoreKeys.KEYS)).isZero();
    assertThat(records(StoreKeys.HISTORY)).isZero();
    assertThat(client.put("c", "3")).isEqualTo(new Result.Applied(10, 1, null));
  }

  @Test
  void aLargeValueStaysInItsPlaceUntilItsEndIsCompacted() {
    byte[] large = new byte[2_000];
    for (int i = 0; i < 3; i++) {
      client.apply(new Command.Put(bytes("a"), large, Command.Condition.NONE, false));
    }
    assertThat(records(StoreKeys.VALUES)).isEqualTo(3);
    assertThat(replica.machine.historyBytes()).isEqualTo(recordBytes() + 2 * large.length);
    client.delete("a");
    assertThat(replica.changes("", 1, 10)).hasSize(4);
    assertThat(replica.changes("", 4, 10).get(0).value()).isEqualTo(large);
    client.apply(compact(4));
    sweep();
    assertThat(records(StoreKeys.VALUES)).isEqualTo(1);
    client.apply(compact(5));
    sweep();
    assertThat(records(StoreKeys.VALUES)).isZero();
    assertThat(replica.machine.historyBytes()).isZero();
    assertThat(replica.isIntact(1_000)).isTrue();
  }

  @Test
  void aTickSweepsMoreThanOtherEntries() {
    SessionCommand[] commands = new SessionCommand[2 * 200];
    for (int entry = 0; entry < 4; entry++) {
      for (int i = 0; i < commands.length; i += 2) {
        long sequence = 10 + entry * commands.length + i;
        commands[i] =
            InMemoryReplica.sent(
                client.session, sequence, sequence - 1, InMemoryReplica.put("k" + i, "v"));
        commands[i + 1] =
            InMemoryReplica.sent(
                client.session, sequence + 1, sequence, InMemoryReplica.delete("k" + i));
      }
      replica.apply(commands);
    }
    replica.apply(
        InMemoryReplica.sent(client.session, 2_000, 1_999, compact(replica.machine.revision())));
    sweep();
    assertThat(records(StoreKeys.HISTORY)).isEqualTo(4 * 400 - 128);
    replica.apply(InMemoryReplica.sent(client.session, 2_001, 2_000, new Command.Tick()));
    assertThat(records(StoreKeys.HISTORY)).isZero();
    assertThat(records(StoreKeys.KEYS)).isZero();
  }

  /** Applies an empty entry, which deletes 128 compacted changes. */
  private void sweep() {
    replica.apply();
  }

  private static Command compact(long revision) {
    return new Command.Compact(revision);
  }

  private int records() {
    return records(StoreKeys.HISTORY);
  }

  private int records(byte space) {
    int records = 0;
    try (OrderedStore.Cursor cursor = scan(space)) {
      while (cursor.next()) {
        records++;
      }
    }
    return records;
  }

  private long recordBytes() {
    long bytes = 0;
    try (OrderedStore.Cursor cursor = scan(StoreKeys.HISTORY)) {
      while (cursor.next()) {
        bytes += cursor.key().length + cursor.value().length;
      }
    }
    return bytes;
  }

  private OrderedStore.Cursor scan(byte space) {
    return replica.store.scan(StoreKeys.start(space), StoreKeys.end(space));
  }

  private static List<Long> revisions(List<KeyChange> changes) {
    return changes.stream().map(KeyChange::revision).toList();
  }

  private static List<Long> range(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }
}
