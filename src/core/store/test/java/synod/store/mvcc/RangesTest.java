package synod.store.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.internal.Selection.Bounds;
import synod.model.internal.Selection.Content;
import synod.model.internal.Selection.SortTarget;
import synod.store.InMemoryReplica;
import synod.store.ReadView;

class RangesTest {
  private static final KeyRange ALL = new KeyRange(new byte[] {0}, new byte[] {0});

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @BeforeEach
  void raise() {}

  @Test
  void theCompactedRevisionCanBeReadAndNothingBelowIt() {
    client.put("kept", "1");
    client.put("changed", "1");
    client.put("deleted", "1");
    client.put("changed", "2");
    client.delete("deleted");
    client.apply(new Command.Compact(4));
    replica.apply();

    assertThat(replica.machine.isSweeping()).isFalse();
    assertThat(read(ALL, 4).entries())
        .extracting(KeyValue::value)
        .containsExactly(bytes("1"), bytes("1"), bytes("1"));
    assertThat(read(ALL, 6).entries())
        .extracting(KeyValue::value)
        .containsExactly(bytes("2"), bytes("1"));
    for (long revision : new long[] {3, 7}) {
      assertThat(replica.machine.read(new Query.Range(Selection.all(ALL), revision)))
          .isEqualTo(new Query.Unreadable(4, 6));
    }
  }

  @Test
  void aScanOfThePastRetainsNeitherItsVersionsNorCopiesOfTheirKeys() {
    client.put("a", "1");
    client.put("b", "1");
    long past = replica.get("b").modRevision();
    client.put("a", "2");

    try (ReadView view = replica.views.pin()) {
      RangeScan scan = view.keys().range(new Query.Range(Selection.all(ALL), past));
      scan.iterator().next(); // Caches the page.
      KeyVersion found = scan.iterator().next();

      assertThat(found.version()).isEqualTo(1);
      assertThat(found.key()).isSameAs(view.keys().get(bytes("a")).key());
      assertThat(scan.iterator().next()).isNotSameAs(found);
    }
  }

  @Test
  void aRangeInPartsIsReadAtOneRevision() {
    String half = "x".repeat(KvLimits.MAX_PAGE_BYTES / 2);
    for (String key : List.of("a", "b", "c")) {
      client.put(key, half);
    }
    Query.RangeAnswer first = read(ALL, Query.Range.LATEST);
    client.delete("a");
    client.put("b", "");
    client.put("c", "");

    assertThat(first.entries()).hasSize(1);
    assertThat(first.count()).isEqualTo(1);
    assertThat(first.next()).isEqualTo(bytes("b"));
    Query.RangeAnswer second = read(new KeyRange(first.next(), ALL.end()), first.readAt());
    assertThat(second.entries()).extracting(KeyValue::value).containsExactly(bytes(half));
    assertThat(second.revision()).isEqualTo(7);
    assertThat(second.next()).isEqualTo(bytes("c"));
  }

  /** Locks rely on this query to find the key that was created first. */
  @Test
  void theFirstOfAnOrderIsFoundAmongLargeOnes() {
    String half = "x".repeat(KvLimits.MAX_PAGE_BYTES / 2);
    for (String key : List.of("d", "c", "b", "a")) {
      client.put(key, half);
    }
    Selection oldest =
        new Selection(
            ALL, 1, SortTarget.CREATE_REVISION, false, Bounds.NONE, Bounds.NONE, Content.ALL);
    Query.RangeAnswer answer =
        (Query.RangeAnswer) replica.machine.read(new Query.Range(oldest, Query.Range.LATEST));
    assertThat(answer.entries()).extracting(KeyValue::key).containsExactly(bytes("d"));
    assertThat(answer.more()).isTrue();
    assertThat(answer.count()).isEqualTo(4);
    assertThat(answer.next()).isNull();
  }

  @Test
  void aCountNeedsOneQuery() {
    client.putMany(50_000);
    Selection number =
        new Selection(ALL, 0, SortTarget.KEY, false, Bounds.NONE, Bounds.NONE, Content.COUNT);
    Query.RangeAnswer part =
        (Query.RangeAnswer) replica.machine.read(new Query.Range(number, Query.Range.LATEST));
    assertThat(part.count()).isEqualTo(50_000);
    assertThat(part.next()).isNull();
  }

  private Query.RangeAnswer read(KeyRange range, long revision) {
    return (Query.RangeAnswer)
        replica.machine.read(new Query.Range(Selection.all(range), revision));
  }
}
