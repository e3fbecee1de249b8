package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;
import static synod.store.InMemoryReplica.entry;
import static synod.store.InMemoryReplica.put;
import static synod.store.InMemoryReplica.sent;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.store.backend.MemoryStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** Tests which entries may be applied on a thread that must not block. */
class QuickEntriesTest {
  private int reads;
  private boolean isBacklogged;

  private InMemoryReplica replica() {
    return new InMemoryReplica(
        new MemoryStore() {
          @Override
          public synchronized byte[] get(byte[] key) {
            reads++;
            return super.get(key);
          }

          @Override
          public synchronized Cursor scan(byte[] from, byte[] to) {
            reads++;
            return super.scan(from, to);
          }

          @Override
          public boolean isBacklogged() {
            return isBacklogged;
          }
        });
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  @StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
  void quickEntriesNeverReadTheStore(
      @ForAll("logs") List<Script.Part> parts, @ForAll @IntRange(min = 1, max = 3) int together) {
    // One command per entry, because few random entries consist only of quick commands.
    List<byte[]> log = withOneCommandPerEntry(new Script(parts).entries);
    InMemoryReplica replica = replica();
    for (int from = 0; from < log.size(); from += together) {
      List<byte[]> entries = log.subList(from, Math.min(from + together, log.size()));
      if (from % 20 == 19) {
        replica.restart();
      }
      int before = reads;
      long revision = replica.machine.revision();
      boolean canApplyWithoutBlocking = replica.machine.canApplyWithoutBlocking(entries);
      replica.machine.apply(from + 1, entries);
      assertThat(canApplyWithoutBlocking && reads > before).isFalse();
      Statistics.collect(canApplyWithoutBlocking && replica.machine.revision() > revision);
    }
    assertThat(replica.isIntact(1 << 20)).isTrue();
    Statistics.collect(false);
    Statistics.coverage(coverage -> coverage.check(true).count(count -> count > 50));
  }

  private static List<byte[]> withOneCommandPerEntry(List<byte[]> entries) {
    // The first entry opens the sessions, whose IDs depend on their position in the log.
    List<byte[]> log = new ArrayList<>(entries.subList(0, 1));
    for (byte[] entry : entries.subList(1, entries.size())) {
      if (EntryCodec.isNoOp(entry)) {
        log.add(entry);
        continue;
      }
      EntryCodec.Contents contents = EntryCodec.decode(entry);
      for (BatchCodec.Batch batch : contents.batches()) {
        for (SessionCommand sent : batch.commands()) {
          byte[] alone = BatchCodec.encode(batch.incarnation(), batch.gateway(), List.of(sent));
          log.add(EntryCodec.encode(contents.timestampMillis(), List.of(alone)));
        }
      }
    }
    return log;
  }

  @Provide
  Arbitrary<List<Script.Part>> logs() {
    return Script.parts();
  }

  @Test
  void putsAndTheUpdatesOfKubernetesAreQuickEvenAfterARestart() {
    InMemoryReplica replica = replica();
    SessionId session = replica.open(60_000);
    replica.apply(sent(session, 1, 0, put("k", "1")));
    replica.restart();
    KeyRange key = KeyRange.of(bytes("k"));
    Transaction update =
        new Transaction(
            List.of(
                new Transaction.Comparison(
                    key,
                    Transaction.CompareTarget.MOD_REVISION,
                    Transaction.Relation.EQUAL,
                    3,
                    new byte[0])),
            List.of(new Transaction.Put(bytes("k"), bytes("3"), 0, false)),
            List.of(new Transaction.Read(Selection.all(key), 0)));
    List<byte[]> entries =
        List.of(
            entry(replica.time, sent(session, 2, 1, put("k", "2"))),
            entry(replica.time, sent(session, 3, 2, new Command.Transact(update))));
    reads = 0;

    assertThat(replica.machine.canApplyWithoutBlocking(entries)).isTrue();
    replica.machine.apply(replica.machine.applied() + 1, entries);

    assertThat(reads).isZero();
    assertThat(replica.get("k").text()).isEqualTo("3");
  }

  @Test
  void putsStayQuickAfterACompactionAndDeleteHistoryFasterThanTheyAddToIt() {
    InMemoryReplica replica = replica();
    SessionId session = replica.open(60_000);
    int sequence = 0;
    while (++sequence <= 2_000) {
      replica.apply(sent(session, sequence, sequence - 1, put("k", "old")));
    }
    replica.apply(sent(session, sequence, sequence - 1, new Command.Compact(2_000)));

    int slow = 0;
    for (int i = 0; i < 1_000; i++) {
      sequence++;
      List<byte[]> next =
          List.of(entry(replica.time, sent(session, sequence, sequence - 1, put("k", "new"))));
      int before = reads;
      boolean canApplyWithoutBlocking = replica.machine.canApplyWithoutBlocking(next);
      replica.machine.apply(replica.machine.applied() + 1, next);
      assertThat(canApplyWithoutBlocking).isEqualTo(reads == before);
      slow += canApplyWithoutBlocking ? 0 : 1;
    }

    assertThat(slow).isBetween(1, 10);
    assertThat(replica.machine.isSweeping()).isFalse();
    assertThat(replica.isIntact(1 << 20)).isTrue();
  }

  @Test
  void largeEntriesRetriesAndABackloggedStoreAreNotQuick() {
    InMemoryReplica replica = replica();
    SessionId session = replica.open(60_000);
    replica.apply(sent(session, 1, 0, put("k", "1")));
    byte[] small = entry(replica.time, sent(session, 2, 0, put("k", "2")));
    byte[] large = entry(replica.time, sent(session, 2, 0, put("k", "v".repeat(200_000))));

    assertThat(replica.machine.canApplyWithoutBlocking(List.of(small))).isTrue();
    assertThat(replica.machine.canApplyWithoutBlocking(List.of(large))).isFalse();
    assertThat(replica.machine.canApplyWithoutBlocking(Collections.nCopies(200, small))).isFalse();
    assertThat(replica.machine.canApplyWithoutBlocking(List.of(replica.lastEntry))).isFalse();
    isBacklogged = true;
    assertThat(replica.machine.canApplyWithoutBlocking(List.of(small))).isFalse();
  }

  @Test
  void nothingIsQuickWhileSomeStoredResultsMustBeReadToDeleteThem() {
    InMemoryReplica replica = replica();
    List<SessionId> sessions =
        List.of(replica.open(60_000), replica.open(60_000), replica.open(60_000));
    for (SessionId session : sessions) {
      for (int sequence = 1; sequence <= 700; sequence++) {
        replica.apply(sent(session, sequence, 0, new Command.KeepAlive()));
      }
    }
    List<byte[]> next = List.of(entry(replica.time, sent(sessions.get(0), 701, 0, put("k", ""))));
    assertThat(replica.machine.canApplyWithoutBlocking(next)).isFalse();

    for (int sequence = 701; sequence <= 703; sequence++) {
      replica.apply(sent(sessions.get(2), sequence, 700, new Command.KeepAlive()));
    }

    assertThat(replica.machine.canApplyWithoutBlocking(next)).isTrue();
    assertThat(replica.isIntact(1 << 20)).isTrue();
  }
}
