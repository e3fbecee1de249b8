package synod.store;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.store.InMemoryReplica.bytes;
import static synod.store.InMemoryReplica.put;
import static synod.store.InMemoryReplica.sent;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.store.Renumbering.Revisions;
import synod.store.backend.MemoryStore;

/**
 * Tests how a cluster restored from a backup handles session IDs and revisions from the original
 * cluster.
 */
class RenumberingTest {
  private static final long FORMED = 1_800_000_000_000L;
  private static final long TTL = 60_000;

  private final InMemoryReplica old = new InMemoryReplica();
  private InMemoryReplica.Client writer;
  private SessionId early;
  private MemoryStore backup;

  @BeforeEach
  void takeABackupAndGoOn() {
    writer = old.client();
    early = old.open(TTL);
    writer.put("kept", "1");
    writer.put("lock", "nobody");
    old.applyOne(sent(early, 1, 0, put("once", "1")));
    backup = old.store.copy();
    for (int i = 0; i < 5; i++) {
      old.open(TTL);
      writer.put("lock", "old " + i);
    }
  }

  private InMemoryReplica restored(long formedAtMillis) {
    InMemoryReplica restored = new InMemoryReplica(backup.copy());
    Renumbering.require(restored.store, Revisions.RAISE);
    Renumbering.applyIfPending(restored.store, formedAtMillis);
    restored.restart();
    return restored;
  }

  @Test
  void noSessionThatTheOldClusterOpenedAfterTheBackupIsAnothersNow() {
    InMemoryReplica restored = restored(FORMED);
    Set<SessionId> fresh = new HashSet<>();
    for (int i = 0; i < 20; i++) {
      fresh.add(restored.open(TTL));
    }
    assertThat(fresh).hasSize(20);
    for (long slot = 1; slot <= old.machine.applied(); slot++) {
      SessionId id = new SessionId(slot, 0);
      assertThat(fresh).doesNotContain(id);
      if (!id.equals(early) && !id.equals(writer.session)) {
        assertThat(restored.machine.lookup(id, 1)).contains(new Result.SessionExpired());
        assertThat(restored.applyOne(sent(id, 1, 0, put("x", "1"))))
            .isEqualTo(new Result.SessionExpired());
      }
    }
  }

  @Test
  void aSessionThatTheBackupKnowsGoesOn() {
    InMemoryReplica restored = restored(FORMED);
    assertThat(restored.applyOne(sent(early, 1, 0, put("once", "1"))))
        .isEqualTo(new Result.Applied(4, 1, null));
    assertThat(restored.applyOne(sent(early, 2, 0, put("twice", "1"))))
        .isInstanceOf(Result.Applied.class);
  }

  @Test
  void aRevisionOfTheOldClusterIsNoKeysNow() {
    InMemoryReplica restored = restored(FORMED);
    InMemoryReplica.Client client = restored.client();
    client.put("lock", "new");
    for (long revision = 5; revision <= old.machine.revision() + 10; revision++) {
      Command.Condition condition = new Command.Condition.ModRevision(revision);
      assertThat(client.apply(new Command.Put(bytes("lock"), bytes("old"), condition, false)))
          .isEqualTo(new Result.ConditionFailed(restored.get("lock").modRevision()));
    }
    assertThat(restored.get("kept").modRevision()).isEqualTo(2);
  }

  @Test
  void aWatcherOfTheOldClusterLearnsThatItMissedSomething() {
    InMemoryReplica restored = restored(FORMED);
    for (long from = 1; from <= old.machine.revision() + 10; from++) {
      assertThat(from).isLessThanOrEqualTo(restored.page("", from, 10).compacted());
    }
    long seen = restored.machine.revision();
    restored.client().put("a", "1");
    assertThat(restored.changes("", seen + 1, 10)).hasSize(1);
    assertThat(restored.machine.isSweeping()).isFalse();
  }

  @Test
  void aRevisionThatTheBackupDoesNotHaveIsNeverReached() {
    InMemoryReplica restored = restored(FORMED);
    assertThat(restored.wasSkippedByRestore(0)).isFalse();
    assertThat(restored.wasSkippedByRestore(4)).isFalse();
    for (long revision = 5; revision <= old.machine.revision(); revision++) {
      assertThat(restored.wasSkippedByRestore(revision)).isTrue();
    }
    assertThat(restored.wasSkippedByRestore(restored.machine.revision())).isFalse();
    assertThat(restored.wasSkippedByRestore(restored.machine.revision() + 1)).isFalse();
  }

  @Test
  void twoClustersOfTheSameBackupHaveNothingInCommonButTheBackup() {
    InMemoryReplica first = restored(FORMED);
    InMemoryReplica second = restored(FORMED + 1);
    long seen = 0;
    InMemoryReplica.Client client = first.client();
    for (int i = 0; i < 100; i++) {
      seen = ((Result.Applied) client.put("lock", "first")).revision();
    }
    SessionId id = first.open(TTL);

    assertThat(second.machine.revision()).isGreaterThan(seen);
    assertThat(second.wasSkippedByRestore(seen)).isTrue();
    assertThat(second.open(TTL)).isGreaterThan(id);
    assertThat(second.machine.lookup(id, 1)).contains(new Result.SessionExpired());
  }

  @Test
  void aRestoredStoreCanBeRestoredAgainWhateverTheClockSays() {
    InMemoryReplica first = restored(FORMED);
    long before = first.machine.revision();
    backup = first.store.copy();
    first.client().put("a", "1");
    for (long clock : new long[] {FORMED + 60_000, FORMED, 0}) {
      InMemoryReplica again = restored(clock);
      assertThat(again.machine.revision()).isGreaterThan(before + 1_000_000);
      assertThat(again.open(TTL)).isGreaterThan(first.open(TTL));
      assertThat(again.wasSkippedByRestore(before)).isFalse();
      assertThat(again.wasSkippedByRestore(before + 1)).isTrue();
      assertThat(again.wasSkippedByRestore(5)).isTrue();
      assertThat(again.isIntact(100)).isTrue();
    }
  }

  @Test
  void allReplicasAreRenumberedAlikeAndOnce() {
    InMemoryReplica one = restored(FORMED);
    InMemoryReplica other = restored(FORMED);
    Renumbering.applyIfPending(other.store, FORMED + 5);
    other.restart();

    for (InMemoryReplica replica : List.of(one, other)) {
      replica.client().put("a", "1");
      assertThat(replica.isIntact(100)).isTrue();
    }
    assertThat(other.machine.digest()).isEqualTo(one.machine.digest());
    assertThat(other.machine.report()).isEqualTo(one.machine.report());
  }

  @Test
  void bumpedRevisionsStaySmallThroughTwoRestoresButSessionIdsFollowTheClock() {
    MemoryStore store = backup;
    for (long formed : new long[] {FORMED, FORMED + 60_000}) {
      InMemoryReplica restored = new InMemoryReplica(store.copy());
      long before = restored.machine.revision();
      Renumbering.require(restored.store, Revisions.bumpedBy(1_000));
      Renumbering.applyIfPending(restored.store, formed);
      restored.restart();

      assertThat(restored.machine.revision()).isEqualTo(before + 1_000);
      assertThat(restored.page("", before, 10).compacted()).isEqualTo(before + 1_000);
      assertThat(restored.wasSkippedByRestore(before + 999)).isTrue();
      assertThat(restored.wasSkippedByRestore(before + 1_001)).isFalse();
      assertThat(restored.open(TTL).slot()).isGreaterThan(formed * 1_000);
      store = restored.store;
    }
  }
}
