package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Snapshot;
import synod.platform.concurrent.Poll;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.storage.file.Sha256;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;
import synod.store.backend.OrderedStore;
import synod.store.backend.OrderedStore.Change;

/** Tests that lost and corrupt files are found, at a start and while a node runs. */
class DamagedStorageTest {
  private static final Ballot BALLOT = new Ballot(1, "n1", 7);
  private static final String VALUE = "a recent value";

  @TempDir Path directory;

  private final InMemoryReplica cluster = new InMemoryReplica();
  private final InMemoryReplica.Client client = cluster.client();
  private final byte[] firstEntry = cluster.lastEntry;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "acceptor/.*log",
        "acceptor/.*",
        "acceptor",
        "(acceptor|state)/.*",
        "acceptor|state|checkpoints",
        "state",
        "state/.*",
        "state/CURRENT",
        "state/.*sst",
        "identity"
      })
  void lostFilesAreDamageAndTheDirectoryIsNotChanged(String lost) throws Exception {
    written().close();
    try (Stream<Path> files = Files.walk(data())) {
      files
          .filter(file -> data().relativize(file).toString().replace('\\', '/').matches(lost))
          .toList()
          .forEach(Directories::delete);
    }
    assertRefusedUnchanged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"state/CURRENT", "state/ACKNOWLEDGED", "acceptor/ACKNOWLEDGED"})
  void aFlippedBitInAnyByteOfAControlFileIsDamage(String name) throws Exception {
    // This step reaches every byte, and every position within a byte.
    assertFlipsAreDamage(name, Byte.SIZE - 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"state/CURRENT", "state/ACKNOWLEDGED", "acceptor/ACKNOWLEDGED"})
  @Tag("nightly")
  void everyFlippedBitInAControlFileIsDamage(String name) throws Exception {
    assertFlipsAreDamage(name, 1);
  }

  private void assertFlipsAreDamage(String name, int step) throws Exception {
    written().close();
    Path file = data().resolve(name);
    byte[] intact = Directories.read(file);
    for (int bit = 0; bit < intact.length * Byte.SIZE; bit += step) {
      byte[] flipped = intact.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      Directories.write(file, flipped);
      try (DataDirectory opened = DataDirectory.open(data(), "synod", "n1")) {
        assertThatThrownBy(opened::openAcceptor, "bit %d", bit).matches(StorageFailure::isDamage);
      }
    }
  }

  @Test
  void aStateThatIsOlderThanItsLastSnapshotIsDamage() throws Exception {
    opened("a").close();
    Path old = Directories.copy(data().resolve("state"), directory.resolve("old"));
    DiskStorage storage = written();
    storage.walAppender().release(DiskStorageTest.taken(storage).slot() + 1, false);
    storage.close();
    Directories.delete(data().resolve("checkpoints"));
    opened("a").close();

    Directories.copy(old, data().resolve("state"));

    assertThat(assertRefusedUnchanged()).hasMessageContaining("slot 0, expected at least 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "acceptor/ACKNOWLEDGED", "state", "state/ACKNOWLEDGED"})
  void aDirectoryWhoseCreationWasInterruptedStarts(String unwritten) throws IOException {
    Files.createDirectories(data());
    DataDirectory.open(data(), "synod", "n1").close();
    Files.delete(data().resolve(Identity.FILE));
    Directories.delete(data().resolve(unwritten));
    opened("a").close();
  }

  @ParameterizedTest
  @CsvSource({"1, sst", "3000, sst", "400000, blob"})
  void aSnapshotWithAFlippedBitIsRefusedAndItsSenderFindsOut(int repeats, String kind)
      throws Exception {
    DiskStorage sender = opened("a");
    KvStateMachine machine = new KvStateMachine(sender.state());
    machine.apply(1, List.of(firstEntry));
    for (int part = 0; part < 8; part++) {
      client.put("key" + part, VALUE.repeat(Math.max(1, repeats / 8)));
      machine.apply(machine.applied() + 1, List.of(cluster.lastEntry));
    }
    sender.state().flush();
    flipValue("state", ".*" + kind);
    assertSnapshotIsRefused(sender, "(?i).*(checksum|crc) mismatch.*");
  }

  @Test
  void aSnapshotWhoseRecordsDoNotMatchTheirHashIsRefused() throws Exception {
    DiskStorage sender = written();
    sender.state().commit(List.of(new Change(InMemoryReplica.bytes("kkey"), null)));
    assertSnapshotIsRefused(sender, ".*records don't match their hash");
  }

  @Test
  void aCheckpointThatHasLostAFileIsDamage() throws Exception {
    DiskStorage storage = written();
    Snapshot snapshot = DiskStorageTest.taken(storage);
    Files.delete(Directories.files(data().resolve("checkpoints/2/state"), ".*sst").get(0));
    assertThat(storage.snapshots().read(snapshot, 0, (int) snapshot.bytes() - 1)).isEmpty();
    assertReportedAndRemembered(storage);
  }

  @Test
  void corruptionThatAReadFindsIsReported() throws Exception {
    DiskStorage storage = written();
    flipValue("state", ".*sst");
    assertThatThrownBy(() -> storage.state().scan(new byte[] {'v'}, new byte[] {'w'}).next())
        .isInstanceOf(StorageFailure.class);
    assertReportedAndRemembered(storage);
  }

  @Test
  void corruptionThatACompactionFindsIsReported() throws Exception {
    DiskStorage storage = written();
    flipValue("state", ".*sst");
    // The fourth table starts a compaction. The tables overlap, so they have to be read.
    for (int table = 2; table <= 4; table++) {
      storage
          .state()
          .commit(
              List.of(
                  new Change(InMemoryReplica.bytes("v"), new byte[1]),
                  new Change(InMemoryReplica.bytes("w"), new byte[1])));
      storage.state().write();
    }
    // The error of a compaction reaches the node with its next write.
    OrderedStore state = storage.state();
    assertThat(Poll.until(Duration.ofSeconds(20), () -> catchThrowable(state::flush) != null))
        .as("the state refuses writes")
        .isTrue();
    assertThat(reported(storage)).contains("checksum mismatch");
    storage.close();
    assertThat(FoundDamage.recordedIn(data())).isPresent();
  }

  @Test
  void anUnreadableFrameIsReportedAndRefusedAtTheNextStart() throws Exception {
    DiskStorage storage = written();
    flipValue("acceptor", ".*log");
    assertThatThrownBy(() -> storage.acceptorLog().entry(2)).isInstanceOf(StorageFailure.class);
    assertThat(reported(storage)).contains("is damaged at byte");
    storage.close();
    assertRefusedUnchanged();
  }

  private void assertSnapshotIsRefused(DiskStorage sender, String reason) throws Exception {
    Snapshot snapshot = DiskStorageTest.taken(sender);
    byte[] all = sender.snapshots().read(snapshot, 0, (int) snapshot.bytes()).orElseThrow();
    DiskStorage receiver = opened("b");
    try {
      CompletableFuture<String> verdict = new CompletableFuture<>();
      receiver.snapshots().write(snapshot, 0, all, kept -> {}, verdict::complete);
      receiver.snapshots().verify(snapshot, () -> verdict.complete("intact"), verdict::complete);
      assertThat(verdict.get(10, TimeUnit.SECONDS)).matches(reason);
      assertThat(receiver.whenDamaged()).isNotCompleted();
    } finally {
      receiver.close();
    }
    assertReportedAndRemembered(sender);
  }

  private void assertReportedAndRemembered(DiskStorage storage) throws Exception {
    String reason = reported(storage);
    storage.close();
    DiskStorage again = opened("a");

    assertThat(reported(again)).isEqualTo(reason);
    again.close();
    assertThatThrownBy(() -> OfflineBackup.backUp(data(), directory)).hasMessageContaining(reason);
  }

  private static String reported(DiskStorage storage) throws Exception {
    return storage.whenDamaged().toCompletableFuture().get(10, TimeUnit.SECONDS);
  }

  /** First leaves work that a successful start would do. */
  private StorageRefusedException assertRefusedUnchanged() throws IOException {
    if (DurableFiles.isPosix(data())) {
      Files.setPosixFilePermissions(data(), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    Files.createDirectories(data().resolve("state.old"));
    Files.createDirectories(data().resolve("checkpoints/next.tmp"));
    if (Files.exists(data().resolve("acceptor/ACKNOWLEDGED"))) {
      Files.createFile(data().resolve("acceptor/0000000000000000.log"));
    }
    Map<Path, String> before = contents();
    StorageRefusedException refusal =
        assertThrows(StorageRefusedException.class, () -> opened("a").close());
    assertThat(refusal.isDamage()).as(refusal.getMessage()).isTrue();
    assertThat(contents()).isEqualTo(before);
    return refusal;
  }

  private Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data())) {
      for (Path file : files.toList()) {
        String digest = Files.isDirectory(file) ? "" : Sha256.of(Directories.read(file));
        contents.put(
            file,
            DurableFiles.isPosix(file)
                ? PosixFilePermissions.toString(Files.getPosixFilePermissions(file)) + digest
                : digest);
      }
    }
    return contents;
  }

  /** Returns a node that has voted for a value in slot 2, applied it and flushed its state. */
  private DiskStorage written() throws Exception {
    client.put("key", VALUE);
    DiskStorage storage = opened("a");
    CompletableFuture<Void> durable = new CompletableFuture<>();
    storage.write(
        List.of(
            new DurableRecord.Promised(BALLOT),
            new DurableRecord.Accepted(new Entry(2, BALLOT, cluster.lastEntry))),
        () -> durable.complete(null));
    durable.get(10, TimeUnit.SECONDS);
    new KvStateMachine(storage.state()).apply(1, List.of(firstEntry, cluster.lastEntry));
    storage.state().flush();
    return storage;
  }

  private void flipValue(String subdirectory, String name) {
    assertThat(Directories.flip(data().resolve(subdirectory), name, VALUE)).isPositive();
  }

  private DiskStorage opened(String name) throws IOException {
    return DiskStorageTest.opened(directory, name);
  }

  private Path data() {
    return directory.resolve("a/n1");
  }
}
