package synod.store.expiry;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.Comparison;
import synod.model.internal.Transaction.Put;
import synod.model.internal.Transaction.Relation;
import synod.model.internal.Transaction.Step;
import synod.store.InMemoryReplica;
import synod.store.Renumbering;
import synod.store.Renumbering.Revisions;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.LogClock;

/** Tests leases, whose keys are deleted if the lease is not renewed. */
class LeasesTest {
  private static final long TTL = 5_000;
  private static final Result NOT_FOUND = new Result.LeaseNotFound();

  private final InMemoryReplica replica = new InMemoryReplica();
  private final InMemoryReplica.Client client = replica.client();

  @BeforeEach
  void raise() {}

  @Test
  void allKeysOfALeaseEndInOneRevisionInTheirOrder() {
    grant(7, TTL);
    put(7, "c", "a");
    client.put("b", "1");
    put(7, "d");
    long before = replica.machine.revision();
    pass(TTL);
    assertThat(replica.keys()).hasSize(4);
    pass(1);

    assertThat(replica.machine.revision()).isEqualTo(before + 1);
    assertThat(replica.changes("", before + 1, 1))
        .containsExactly(
            KeyChange.deletion(before + 1, bytes("a")),
            KeyChange.deletion(before + 1, bytes("c")),
            KeyChange.deletion(before + 1, bytes("d")));
    assertThat(replica.get("b")).isNotNull();
    assertThat(leaseRecords()).isZero();
  }

  @Test
  void aLeaseWithoutKeysEndsWithoutARevision() {
    grant(7, TTL);
    grant(8, TTL);
    put(8, "a");
    client.delete("a");
    long before = replica.machine.revision();
    assertThat(client.apply(new Command.RevokeLease(8))).isEqualTo(new Result.LeaseRevoked(before));
    pass(TTL + 1);
    assertThat(renew(7)).containsExactly(0L);
    assertThat(replica.machine.revision()).isEqualTo(before);
  }

  /** Every replica checks for expired leases before it applies an entry's commands. */
  @Test
  void aRenewalInTheEntryThatEndsTheLeaseComesTooLate() {
    grant(7, TTL);
    put(7, "a");
    replica.time += TTL;
    assertThat(renew(7, 8, 7)).containsExactly(TTL, 0L, TTL);
    replica.time += TTL;
    assertThat(renew(7)).containsExactly(TTL);
    assertThat(replica.get("a")).isNotNull();

    replica.time += TTL + 1;
    assertThat(renew(7)).containsExactly(0L);
    assertThat(replica.get("a")).isNull();
    assertThat(put(7, "a")).isEqualTo(NOT_FOUND);
  }

  /** Lease expiry must not depend on a replica's in-memory state. */
  @Test
  void aReplicaThatRestartsBeforeTheEndComesToTheSame() {
    grant(7, TTL);
    grant(8, TTL);
    put(7, "a", "b");
    put(8, "c");
    pass(TTL - 1);
    renew(8);
    InMemoryReplica steady = new InMemoryReplica(replica.store.copy());
    steady.time = replica.time;
    for (int entries = 0; entries < 4; entries++) {
      replica.restart();
      pass(TTL / 2);
      steady.time += TTL / 2;
      steady.apply();
      assertThat(replica.machine.digest()).isEqualTo(steady.machine.digest());
      assertThat(replica.machine.nextLeaseEnd()).isEqualTo(steady.machine.nextLeaseEnd());
      assertThat(replica.keys()).hasSize(new int[] {1, 1, 0, 0}[entries]);
    }
    assertThat(replica.isIntact(100)).isTrue();
  }

  /**
   * Only the elapsed time that leaders measure counts towards a TTL, regardless of their wall
   * clocks.
   */
  @Test
  void aChangeOfLeadersNeitherProlongsNorShortensALease() {
    grant(7, TTL);
    put(7, "a");
    long[] clock = {0};
    for (long start : new long[] {1_000_000_000_000L, -5, 77}) {
      clock[0] = start;
      LogClock leader =
          new LogClock(replica.machine::logTime, () -> 0, () -> 0, () -> clock[0] * 1_000_000, 0);
      clock[0] += TTL / 4;
      replica.apply(leader.entry(List.of()));
      clock[0] += TTL / 12;
      replica.apply(leader.entry(List.of()));
    }
    long left = 3 * (TTL / 4 + TTL / 12);
    LogClock last =
        new LogClock(replica.machine::logTime, () -> 0, () -> 0, () -> clock[0] * 1_000_000, 0);
    clock[0] += TTL - left;
    replica.apply(last.entry(List.of()));
    assertThat(replica.get("a")).isNotNull();
    clock[0] += 1;
    replica.apply(last.entry(List.of()));
    assertThat(replica.get("a")).isNull();
  }

  @Test
  void aPutMovesItsKeyToItsOwnLeaseOrToNone() {
    grant(7, TTL);
    grant(8, TTL);
    put(7, "moved", "freed", "kept", "freed in a transaction", "deleted");
    put(8, "moved");
    client.put("freed", "2");
    put(Put.KEEP_LEASE, "kept");
    put(0, "freed in a transaction");
    client.delete("deleted");
    client.put("deleted", "again");

    assertThat(keysOf(7)).containsExactly("kept");
    assertThat(keysOf(8)).containsExactly("moved");
    assertThat(replica.get("kept").lease()).isEqualTo(7);
    assertThat(replica.get("freed").lease()).isZero();
    client.apply(new Command.RevokeLease(7));
    assertThat(replica.keys()).hasSize(4);
    client.apply(new Command.RevokeLease(8));
    assertThat(replica.keys()).hasSize(3);
    assertThat(leaseRecords()).isZero();
  }

  @Test
  void changesAndPastVersionsKnowTheirLease() {
    grant(7, TTL);
    put(7, "a");
    put(0, "a");
    assertThat(replica.changes("", 1, 10)).extracting(KeyChange::lease).containsExactly(7L, 0L);
    Query.Range past = new Query.Range(Selection.all(KeyRange.of(bytes("a"))), 2);
    assertThat(((Query.RangeAnswer) replica.read(past)).entries())
        .extracting(KeyValue::lease)
        .containsExactly(7L);
    put(7, "a");
    Command overwrite = new Command.Put(bytes("a"), bytes("2"), Command.Condition.NONE, true);
    assertThat(((Result.Applied) client.apply(overwrite)).previous().lease()).isEqualTo(7);
  }

  @Test
  void anUnknownLeaseRefusesTheWholeTransaction() {
    client.put("a", "1");
    grant(7, TTL);
    assertThat(transact(put("b", 7), put("a", 9))).isEqualTo(NOT_FOUND);
    assertThat(transact(put("b", 7), put("c", Put.KEEP_LEASE))).isEqualTo(new Result.NotFound());
    assertThat(client.apply(new Command.RevokeLease(9))).isEqualTo(NOT_FOUND);
    assertThat(replica.keys()).hasSize(1);
    assertThat(keysOf(7)).isEmpty();
  }

  @Test
  void leasesThatEndTogetherEndAtOnceAndTheirKeysLittleByLittle() {
    long last = Leases.ENDED + 50;
    client.applyMany((int) last, i -> new Command.GrantLease(i + 1, TTL));
    put(1, "first");
    put(last - 1, "b");
    put(last, "a", "freed");
    replica.time += TTL + 1;

    Comparison isFree =
        new Comparison(
            KeyRange.of(bytes("freed")), CompareTarget.LEASE, Relation.EQUAL, 0, new byte[0]);
    Transaction free = new Transaction(List.of(isFree), List.of(put("freed", 0)), List.of());
    List<Command> inOneEntry =
        List.of(
            new Command.RenewLeases(List.of(last)),
            new Command.RevokeLease(last),
            new Command.Transact(free),
            new Command.Transact(new Transaction(List.of(), List.of(put("c", last)), List.of())));
    assertThat(client.applyMany(inOneEntry.size(), inOneEntry::get))
        .containsExactly(
            new Result.LeasesRenewed(List.of(0L)),
            NOT_FOUND,
            new Result.Transacted(6, 1, List.of(true), List.of()),
            NOT_FOUND);
    assertThat(lease(last).found()).isNull();
    assertThat(list(0, 10).leases()).isEmpty();
    assertThat(replica.keys()).hasSize(3);

    replica.restart();
    pass(0);
    assertThat(replica.changes("", 7, 10))
        .containsExactly(KeyChange.deletion(7, bytes("b")), KeyChange.deletion(8, bytes("a")));
    assertThat(replica.keys()).hasSize(1);
    assertThat(leaseRecords()).isZero();
  }

  @Test
  void theIdOfAnEndedLeaseIsFreeAtOnce() {
    int leases = Leases.ENDED + 1;
    client.applyMany(leases, i -> new Command.GrantLease(i + 1, TTL));
    put(leases, "a");
    assertThat(client.apply(new Command.GrantLease(leases, TTL)))
        .isEqualTo(new Result.LeaseExists());
    replica.time += TTL + 1;

    assertThat(client.apply(new Command.GrantLease(leases, TTL)))
        .isEqualTo(new Result.LeaseGranted(leases, TTL));
    assertThat(replica.get("a")).isNull();
    assertThat(lease(leases).found()).isEqualTo(new Query.OpenLease(leases, TTL, TTL));
  }

  @Test
  void aLeaseHoldsAnyNumberOfKeys() {
    grant(7, TTL);
    client.applyMany(
        12_000,
        i ->
            new Command.Put(
                InMemoryReplica.bytes("k" + i), new byte[1], Command.Condition.NONE, false, 7));
    assertThat(client.apply(new Command.RevokeLease(7))).isEqualTo(new Result.LeaseRevoked(12_002));
    assertThat(replica.keys()).isEmpty();
    assertThat(replica.isIntact(1 << 20)).isTrue();
  }

  @Test
  void chosenIdsArePositiveAndNeverTheSameNotEvenAfterARestore() {
    List<Long> ids = new ArrayList<>(generatedIds(replica, client));
    for (long formedAtMillis : new long[] {1_800_000_000_000L, 1_800_000_000_001L}) {
      InMemoryReplica restored = new InMemoryReplica(replica.store.copy());
      Renumbering.require(restored.store, Revisions.RAISE);
      Renumbering.applyIfPending(restored.store, formedAtMillis);
      restored.restart();
      ids.addAll(generatedIds(restored, restored.client()));
    }
    ids.addAll(generatedIds(replica, client));
    assertThat(ids).hasSize(4_000).allMatch(id -> id > 0);
    assertThat(new HashSet<>(ids)).hasSize(4_000);
  }

  private static List<Long> generatedIds(InMemoryReplica replica, InMemoryReplica.Client client) {
    replica.time += 1;
    return client.applyMany(1_000, i -> new Command.GrantLease(0, TTL)).stream()
        .map(result -> ((Result.LeaseGranted) result).id())
        .toList();
  }

  @Test
  void theNumberOfLeasesIsNotLimitedButCountsAsHeap() {
    long before = replica.machine.indexBytes();
    int leases = Leases.MAX_OF_USERS + 1;
    assertThat(client.applyMany(leases, i -> new Command.GrantLease(0, TTL)))
        .allMatch(Result.LeaseGranted.class::isInstance);
    assertThat(replica.machine.indexBytes() - before).isEqualTo(150L * leases);
  }

  @Test
  void leasesAndTheirKeysAreReadInPages() {
    for (long id : new long[] {9, 3, Long.MAX_VALUE}) {
      grant(id, TTL);
    }
    put(3, "not this");
    put(Long.MAX_VALUE, "a", "b", "ba", "c");
    pass(1_000);

    Query.OpenLease highest = new Query.OpenLease(Long.MAX_VALUE, TTL, TTL - 1_000);
    assertThat(list(0, 2).leases()).extracting(Query.OpenLease::id).containsExactly(3L, 9L);
    assertThat(list(0, 2).more()).isTrue();
    assertThat(list(9, 2)).isEqualTo(new Query.LeasesAnswer(List.of(highest), false, 3));

    Query.LeaseAnswer page = lease(Long.MAX_VALUE, "b", 1);
    assertThat(page.found()).isEqualTo(highest);
    assertThat(page.keys()).containsExactly(bytes("ba"));
    assertThat(page.more()).isTrue();
    assertThat(lease(Long.MAX_VALUE, "b", 2).more()).isFalse();
    assertThat(lease(Long.MAX_VALUE, "", 0).keys()).isEmpty();
    assertThat(lease(4, "", 10).found()).isNull();
  }

  private void pass(long millis) {
    replica.time += millis;
    replica.apply();
  }

  private void grant(long id, long ttlMillis) {
    assertThat(client.apply(new Command.GrantLease(id, ttlMillis)))
        .isEqualTo(new Result.LeaseGranted(id, ttlMillis));
  }

  private List<Long> renew(long... ids) {
    List<Long> renewed = LongStream.of(ids).boxed().toList();
    Result result = client.apply(new Command.RenewLeases(renewed));
    return ((Result.LeasesRenewed) result).ttlsMillis();
  }

  private Result put(long lease, String... keys) {
    return transact(List.of(keys).stream().map(key -> put(key, lease)).toArray(Step[]::new));
  }

  private Result transact(Step... steps) {
    return client.apply(
        new Command.Transact(new Transaction(List.of(), List.of(steps), List.of())));
  }

  private static Step put(String key, long lease) {
    return new Put(bytes(key), bytes("1"), lease, false);
  }

  private List<String> keysOf(long lease) {
    return lease(lease).keys().stream().map(String::new).toList();
  }

  private Query.LeaseAnswer lease(long id) {
    return lease(id, "", 1_000);
  }

  private Query.LeaseAnswer lease(long id, String after, int limit) {
    return (Query.LeaseAnswer) replica.machine.read(new Query.GetLease(id, bytes(after), limit));
  }

  private Query.LeasesAnswer list(long after, int limit) {
    return (Query.LeasesAnswer) replica.machine.read(new Query.ListLeases(after, limit));
  }

  private long leaseRecords() {
    long records = 0;
    for (byte space : new byte[] {StoreKeys.LEASES, StoreKeys.LEASED}) {
      try (OrderedStore.Cursor cursor =
          replica.store.scan(StoreKeys.start(space), StoreKeys.end(space))) {
        while (cursor.next()) {
          records++;
        }
      }
    }
    return records;
  }
}
