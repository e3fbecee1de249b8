package synod.storage.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.storage.file.Sha256;
import synod.storage.snapshot.SnapshotException;
import synod.store.InMemoryReplica;
import synod.store.Renumbering;
import synod.store.Renumbering.Revisions;
import synod.store.StateBuilder;
import synod.store.backend.MemoryStore;

/** A store that is restored from a backup has the backup's contents, and bad files are refused. */
class BackupTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {0, 700, 1_499})
  void keysAndHistorySurviveWhateverWasCompacted(int compacted) throws IOException {
    InMemoryReplica old = new InMemoryReplica();
    InMemoryReplica.Client client = old.client();
    Random random = new Random(compacted);
    while (old.machine.revision() < 1_500) {
      String key = "k" + random.nextInt(300);
      if (random.nextInt(4) == 0) {
        client.delete(key);
      } else if (random.nextInt(8) == 0 && old.get(key) != null) {
        Transaction.Step keepsValue =
            new Transaction.Put(InMemoryReplica.bytes(key), new byte[0], true, 0, false);
        client.apply(
            new Command.Transact(new Transaction(List.of(), List.of(keepsValue), List.of())));
      } else {
        // The values fill more than a hundred leaves, so the tree has two levels of branches.
        client.put(key, "v".repeat(random.nextInt(20_000)));
      }
    }
    client.apply(new Command.Compact(compacted));

    InMemoryReplica restored = restore(TestBackups.of(old.store));

    assertThat(restored.machine.revision()).isEqualTo(1_500);
    assertThat(restored.machine.compactedThrough()).isEqualTo(compacted);
    assertThat(restored.keys()).isEqualTo(old.keys());
    assertThat(history(restored)).isEqualTo(history(old)).hasSize(1_500 - Math.max(1, compacted));
    assertThat(restored.isIntact(Long.MAX_VALUE)).isTrue();
    InMemoryReplica.Client next = restored.client();
    assertThat(next.session).isGreaterThan(old.client().session);
    next.apply(new Command.Compact(1_500));
    while (restored.machine.isSweeping()) {
      next.apply(new Command.Tick());
    }
    assertThat(restored.machine.historyBytes()).isZero();
    assertThat(restored.keys()).isEqualTo(old.keys());
    assertThat(restored.isIntact(Long.MAX_VALUE)).isTrue();
  }

  private static List<KeyChange> history(InMemoryReplica replica) {
    List<KeyChange> all = new ArrayList<>();
    long from = Math.max(2, replica.machine.compactedThrough() + 1);
    while (from + all.size() <= replica.machine.revision()) {
      all.addAll(replica.changes("", from + all.size(), 100));
    }
    return all;
  }

  @Test
  void theHistoryStartsAfterTheLastRevisionThatChangesAKeyTwice() throws IOException {
    MemoryStore store = new MemoryStore();
    StateBuilder old = new StateBuilder(store, 0, 0);
    byte[] key = {'a'};
    KeyChange recreated = new KeyChange(3, key, new byte[] {2}, 3, 1, 0);
    KeyChange later = new KeyChange(4, new byte[] {'b'}, new byte[] {3}, 4, 1, 0);
    old.add(new KeyChange(2, key, new byte[] {1}, 2, 1, 0));
    old.add(KeyChange.deletion(3, key));
    old.add(recreated);
    old.add(later);
    old.finish(1, 4, AccessControl.NONE);

    InMemoryReplica restored = restore(TestBackups.of(store));

    assertThat(restored.machine.compactedThrough()).isEqualTo(3);
    assertThat(history(restored)).containsExactly(later);
    assertThat(recreated.entry()).contains(restored.get("a"));
    assertThat(restored.isIntact(1 << 20)).isTrue();
  }

  @Test
  void leasesAndSessionsContinue() throws IOException {
    InMemoryReplica old = new InMemoryReplica();
    InMemoryReplica.Client client = old.client();
    client.applyMany(1_500, id -> new Command.GrantLease(id + 1, 30_000));
    Result first = client.put("once", "1");

    InMemoryReplica restored = restore(TestBackups.of(old.store));

    assertThat(restored.machine.read(new Query.ListLeases(1_499, 10)))
        .isEqualTo(old.machine.read(new Query.ListLeases(1_499, 10)));
    assertThat(restored.machine.lookup(client.session, 1_501)).contains(first);
  }

  /**
   * Each file is from an etcd on which these commands ran: put a 1, put a 2, put gone x, del gone,
   * put b 1 with lease 7 (60 s), compact 5, put a 3, and the users and roles that are checked here.
   * etcd 3.4 has dropped the deletion at revision 5, so that revision can no longer be watched.
   */
  @ParameterizedTest
  @CsvSource({"etcd-3.4.db.gz, 5", "etcd-3.5.db.gz, 4"})
  void aSnapshotOfEtcdIsRestoredAndCanBeBackedUpAgain(String resource, long compacted)
      throws IOException {
    InMemoryReplica restored;
    try (InputStream in = new GZIPInputStream(getClass().getResourceAsStream(resource))) {
      restored = restore(TestBackups.of(restore(in.readAllBytes()).store));
    }

    assertThat(restored.machine.revision()).isEqualTo(7);
    assertThat(restored.machine.compactedThrough()).isEqualTo(compacted);
    assertThat(restored.keys()).hasSize(2).contains(InMemoryReplica.keyValue("a", "3", 2, 7, 3));
    assertThat(restored.get("b").lease()).isEqualTo(7);
    assertThat(restored.changes("", 6, 10)).extracting(KeyChange::revision).containsExactly(6L, 7L);
    Selection gone = Selection.all(KeyRange.of(InMemoryReplica.bytes("gone")));
    assertThat(restored.machine.read(new Query.Range(gone, 4)))
        .as("etcd has dropped the version that revision 5 deleted")
        .isEqualTo(new Query.Unreadable(5, 7));
    assertThat(restored.machine.read(new Query.Range(gone, 5)))
        .isInstanceOf(Query.RangeAnswer.class);
    assertThat(restored.machine.nextLeaseEnd()).isEqualTo(60_000);
    AccessControl access = restored.machine.access();
    Principal ann = new Principal("ann", access.users().get("ann").credentialRevision());
    assertThat(access.users().get("ann").passwordHash()).startsWith("$2a$");
    assertThat(access.authorize(ann, KeyRange.of(InMemoryReplica.bytes("app/x")), false))
        .isEqualTo(AccessControl.Verdict.ALLOWED);
    assertThat(access.authorize(ann, KeyRange.of(InMemoryReplica.bytes("app/x")), true))
        .isEqualTo(AccessControl.Verdict.DENIED);
  }

  /**
   * The file is from a node on which these commands ran: put changed first, put changed second, put
   * deleted gone, del deleted, put leased held with a lease of an hour, put changed third, compact
   * 3, and the users and roles that are checked here.
   */
  @Test
  void aBackupOfVersion220IsRestored() throws IOException {
    InMemoryReplica restored;
    try (InputStream in =
        new GZIPInputStream(getClass().getResourceAsStream("synod-2.2.0.db.gz"))) {
      restored = restore(in.readAllBytes());
    }

    assertThat(restored.machine.revision()).isEqualTo(7);
    assertThat(restored.keys())
        .hasSize(2)
        .contains(InMemoryReplica.keyValue("changed", "third", 2, 7, 3));
    assertThat(history(restored))
        .extracting(KeyChange::revision)
        .containsExactly(3L, 4L, 5L, 6L, 7L);
    assertThat(restored.get("leased").lease()).isEqualTo(6377293603315472268L);
    assertThat(restored.machine.nextLeaseEnd()).isBetween(3_600_000L, 3_700_000L);
    AccessControl access = restored.machine.access();
    Principal ann = new Principal("ann", access.users().get("ann").credentialRevision());
    KeyRange changed = KeyRange.of(InMemoryReplica.bytes("changed"));
    assertThat(access.authorize(ann, changed, false)).isEqualTo(AccessControl.Verdict.ALLOWED);
    assertThat(access.authorize(ann, changed, true)).isEqualTo(AccessControl.Verdict.DENIED);
  }

  @Test
  void anIntactBackupInGzipIsRefusedForThatReason() throws IOException {
    try (InputStream compressed = BackupTest.class.getResourceAsStream("etcd-3.5.db.gz")) {
      assertRefused(compressed.readAllBytes(), "compressed with gzip");
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void aDeviceIsNotReportedAsATruncatedBackup() {
    assertThatThrownBy(() -> BackupFile.verify(Path.of("/dev/null")))
        .hasMessageContaining("a pipe or a device");
  }

  @Test
  void aFileThatIsIncompleteOrDamagedIsRefusedByName() throws IOException {
    byte[] whole = TestBackups.empty();
    assertRefused(new byte[0], "truncated");
    assertRefused(Arrays.copyOf(whole, whole.length / 2), "truncated");
    assertRefused(Arrays.copyOf(whole, whole.length - 1), "does not end with a checksum");
    assertRefused(Arrays.copyOf(whole, whole.length - 32), "copied from a data directory");
    assertRefused("{\"kv\": []}".repeat(100).getBytes(UTF_8), "not a snapshot file");
    whole[whole.length / 2] ^= 1;
    assertRefused(whole, "checksum is wrong");
    assertThatThrownBy(() -> BackupFile.verify(directory.resolve("missing")))
        .hasMessageContaining("no such file");
  }

  /** An attacker can correct the checksum. Whatever then passes the check must load and run. */
  @Test
  void aForgedFileIsRefusedOrGivesAConsistentStore() throws IOException {
    InMemoryReplica old = new InMemoryReplica();
    InMemoryReplica.Client client = old.client();
    client.apply(new Command.GrantLease(7, 5_000));
    client.put("a", "1");
    client.put("a", "2");
    client.put("b", "1");
    client.delete("a");
    client.apply(new Command.Compact(2));
    byte[] whole = TestBackups.of(old.store);
    int end = whole.length - BackupWriter.DIGEST_BYTES;
    int refused = 0;
    for (int at = 0; at < end; at++) {
      if (whole[at] == 0) {
        continue;
      }
      byte[] forged = whole.clone();
      forged[at] ^= (byte) (at % 2 == 0 ? 1 : 0x80);
      MessageDigest digest = Sha256.digest();
      digest.update(forged, 0, end);
      System.arraycopy(digest.digest(), 0, forged, end, BackupWriter.DIGEST_BYTES);
      Path file = Files.write(directory.resolve("forged"), forged);
      BackupFile backup;
      try {
        backup = BackupFile.verify(file);
      } catch (SnapshotException e) {
        refused++;
        continue;
      }
      InMemoryReplica restored = restore(backup);
      restored.client().apply(new Command.Compact(restored.machine.revision()));
      restored.client().put("a", "3");
      assertThat(restored.isIntact(Long.MAX_VALUE)).as("byte %d", at).isTrue();
    }
    assertThat(refused).isGreaterThan(100);
  }

  private void assertRefused(byte[] content, String reason) throws IOException {
    Path file = Files.write(directory.resolve("bad"), content);
    assertThatThrownBy(() -> BackupFile.verify(file))
        .isInstanceOf(SnapshotException.class)
        .hasMessageContainingAll(file.toString(), reason);
  }

  private InMemoryReplica restore(byte[] backup) throws IOException {
    return restore(BackupFile.verify(Files.write(directory.resolve("backup"), backup)));
  }

  private static InMemoryReplica restore(BackupFile backup) {
    MemoryStore store = new MemoryStore();
    backup.loadInto(store);
    Renumbering.require(store, Revisions.KEEP);
    Renumbering.applyIfPending(store, 1_000);
    return new InMemoryReplica(store);
  }
}
