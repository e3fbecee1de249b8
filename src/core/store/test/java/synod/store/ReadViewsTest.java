package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.store.InMemoryReplica.bytes;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.store.backend.MemoryStore;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.RangeScan;

/**
 * Tests what readers see through views while entries are applied, history is compacted and commits
 * are interrupted.
 */
class ReadViewsTest {
  private static final Query.Range ALL =
      new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST);

  private static final Command DELETE_ALL =
      transaction(List.of(new Transaction.Delete(KeyRange.ALL, true)));

  private final ObservedStore store = new ObservedStore();
  private final ReadViews views = new ReadViews();
  private final InMemoryReplica replica = new InMemoryReplica(store);
  private final InMemoryReplica.Client client;

  /** A store that counts its open snapshots and reports each batch of staged changes. */
  private static final class ObservedStore extends MemoryStore {
    int openSnapshots;
    Runnable afterStep = () -> {};

    @Override
    public void stage(List<Change> changes) {
      super.stage(changes);
      afterStep.run();
    }

    @Override
    public Snapshot snapshot() {
      Snapshot taken = super.snapshot();
      openSnapshots++;
      return new Snapshot() {
        private boolean isClosed;

        @Override
        public byte[] get(byte[] key) {
          return isClosed ? null : taken.get(key);
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
          return taken.scan(from, to);
        }

        @Override
        public void close() {
          isClosed = true;
          openSnapshots--;
          taken.close();
        }
      };
    }
  }

  ReadViewsTest() {
    store.openSnapshots = 0;
    restart();
    client = replica.client();
  }

  private void restart() {
    views.close();
    replica.machine = new KvStateMachine(store, FeatureLevel.LATEST, views);
  }

  private static Command transaction(List<Transaction.Step> steps) {
    return new Command.Transact(new Transaction(List.of(), steps, List.of()));
  }

  private void putKeys(int count) {
    client.applyMany(
        count / 100,
        group ->
            transaction(
                IntStream.range(100 * group, 100 * group + 100)
                    .<Transaction.Step>mapToObj(
                        key -> new Transaction.Put(bytes("k" + key), bytes("k" + key), 0, false))
                    .toList()));
  }

  private void compactAndSweep() {
    client.apply(new Command.Compact(replica.machine.revision()));
    while (replica.machine.isSweeping()) {
      client.apply(new Command.Tick());
    }
  }

  private long count() {
    try (ReadView view = views.pin()) {
      return view.keys().range(ALL).count();
    }
  }

  @Test
  void aReopenedStateIsInvisibleUntilItHasAppliedItsLostSlotsAgain() {
    putKeys(100);
    byte[] first = replica.lastEntry;
    client.apply(DELETE_ALL);
    byte[] second = replica.lastEntry;

    store.crash(2);
    KvStateMachine reopened = new KvStateMachine(store, FeatureLevel.LATEST, views);
    assertThat(views.pin()).isNull();
    reopened.apply(reopened.applied() + 1, List.of(first));
    assertThat(views.pin()).isNull();
    assertThat(store.openSnapshots).isZero();

    reopened.apply(reopened.applied() + 1, List.of(second));
    assertThat(count()).isZero();
  }

  @Test
  void aReservationEndsIfItsWriteCannotBeSubmitted() {
    client.put("k", "old");
    assertThatThrownBy(
            () ->
                views.reserveFor(
                    reservation -> {
                      throw new IllegalStateException("not submitted");
                    }))
        .hasMessage("not submitted");

    client.put("k", "new");
    compactAndSweep();

    assertThat(store.openSnapshots).isOne();
  }

  @Test
  void aSlowListIsCompleteAlthoughItsKeysAreDeletedAndCompacted() {
    putKeys(3_000);
    try (ReadView view = views.pin()) {
      RangeScan scan = view.keys().range(ALL);
      Iterator<KeyVersion> list = scan.iterator();
      List<KeyVersion> read = new ArrayList<>(List.of(list.next()));

      client.apply(DELETE_ALL);
      compactAndSweep();

      list.forEachRemaining(read::add);
      assertThat(read).hasSize(3_000).allMatch(key -> view.keys().value(key) != null);
      assertThat(view.keys().range(new Query.Range(ALL.selection(), 2)).count()).isEqualTo(100);
      assertThat(count()).isZero();
    }
    assertThat(store.openSnapshots).isOne();
  }

  @Test
  void aReservationHasWhatItsWriteReplacedAfterSeveralCompactions() {
    client.put("key", "0");
    List<ReadViews.Reservation> reservations = new ArrayList<>();
    List<Result.Applied> results = new ArrayList<>();
    List<Long> slots = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      reservations.add(views.reserve());
      // Compact at three points: between a reservation and its write, in the write's entry, and
      // after the write.
      if (i % 2 == 0) {
        compactAndSweep();
      }
      Command put = InMemoryReplica.put("key", Integer.toString(i));
      Command next =
          i % 3 == 0 ? new Command.Compact(replica.machine.revision() + 1) : new Command.Tick();
      results.add((Result.Applied) client.applyMany(2, at -> at == 0 ? put : next).get(0));
      slots.add(replica.machine.applied());
    }
    compactAndSweep();
    try (ReadView latest = views.pin()) {
      assertThat(results).allMatch(result -> latest.withPrevious(result).isEmpty());
    }

    for (int i : List.of(3, 0, 5, 1, 2, 4)) {
      try (ReadViews.Reservation reservation = reservations.get(i);
          ReadView view = reservation.pin(slots.get(i))) {
        assertThat(view.withPrevious(results.get(i)).orElseThrow().previous().value())
            .isEqualTo(bytes(Integer.toString(i)));
      }
    }
    assertThat(store.openSnapshots).isOne();
  }

  @Test
  void aWaitingWriteDoesNotRetainTheKeysThatEachCompactionRemoves() {
    ReadViews.Reservation waiting = views.reserve();
    for (int i = 0; i < 10; i++) {
      String key = i + "k".repeat(800_000);
      client.put(key, "");
      client.delete(key);
      compactAndSweep();
    }

    assertThat(store.openSnapshots).isEqualTo(1 + 2);
    waiting.close();
    assertThat(store.openSnapshots).isOne();
  }

  @Test
  void aCompactionInTheMiddleOfARunIsPublishedBeforeItIsSwept() {
    client.put("key", "old");
    long slot = replica.machine.applied() + 1;
    List<byte[]> run = new ArrayList<>();
    for (Command command :
        List.of(InMemoryReplica.put("key", "new"), new Command.Compact(3), new Command.Tick())) {
      run.add(
          InMemoryReplica.entry(
              replica.time, InMemoryReplica.sent(client.session, 2 + run.size(), 1, command)));
    }
    try (ReadViews.Reservation reservation = views.reserve()) {
      Result result = replica.machine.apply(slot, run).get(0).result();

      assertThat(replica.machine.isSweeping()).isFalse();
      try (ReadView view = reservation.pin(slot)) {
        assertThat(view.withPrevious((Result.Applied) result).orElseThrow().previous().value())
            .isEqualTo(bytes("old"));
      }
    }
  }

  @Test
  void closingWithdrawsEveryViewExceptThePinnedOnes() {
    client.put("key", "value");
    try (ReadViews.Reservation reservation = views.reserve();
        ReadView pinned = views.pin()) {
      compactAndSweep();
      views.close();

      assertThat(views.pin()).isNull();
      assertThat(reservation.pin(1)).isNull();
      assertThat(pinned.keys().value(pinned.keys().get(bytes("key")))).isEqualTo(bytes("value"));
    }
    assertThat(store.openSnapshots).isZero();
  }

  @Test
  void aHalfAppliedEntryIsInvisibleAndDoesNotSurviveACrash() {
    putKeys(100_000);
    Command.ReportState before = replica.machine.report();
    List<Long> seen = new ArrayList<>();
    store.afterStep =
        () -> {
          seen.add(count());
          if (seen.size() == 10) {
            throw new IllegalStateException("crash");
          }
        };
    assertThatThrownBy(() -> client.apply(DELETE_ALL)).hasMessage("crash");

    store.rollBack();
    restart();

    assertThat(replica.machine.report()).isEqualTo(before);
    assertThat(replica.isIntact(Long.MAX_VALUE)).isTrue();
    assertThat(((Result.Transacted) client.apply(DELETE_ALL)).deleted()).containsExactly(100_000);
    assertThat(seen).hasSizeGreaterThan(20).containsOnly(100_000L);
    assertThat(count()).isZero();
  }

  /**
   * If the view did not refuse, a watch would mistake the missing changes for an empty revision and
   * skip them.
   */
  @Test
  void aViewRefusesToListTheChangesOfARevisionThatItHasNotReached() {
    InMemoryReplica behind = new InMemoryReplica();
    try (ReadView view = behind.views.pin()) {
      assertThatThrownBy(() -> view.keys().changes(view.revision() + 1, 0))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
