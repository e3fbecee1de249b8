package synod.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.KeyValue;
import synod.model.bytes.ByteWriter;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.paxos.Entry;
import synod.storage.backup.BackupFile;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.Identity;
import synod.storage.file.StorageFailure;
import synod.storage.format8.Format8;
import synod.storage.format8.Recording;
import synod.storage.log.StoredValues;
import synod.storage.log.WriteAheadLog;
import synod.storage.rocksdb.NativeLibrary;
import synod.storage.rocksdb.StateStorage;
import synod.storage.task.TaskFailures;
import synod.store.KvStateMachine;
import synod.store.Renumbering.Revisions;
import synod.store.backend.MemoryStore;
import synod.store.backend.Scrub;
import synod.store.log.EntryCodec;

/** Migrates the directories of a {@link Recording}. */
class MigrationIT {
  @TempDir Path directory;
  @TempDir Path scratch;

  @BeforeEach
  void unpack() throws IOException {
    Recording.unpack(directory);
    NativeLibrary.load(scratch);
  }

  @Test
  void thePromiseAndAllVotesSurviveWithTheirBallots() {
    for (String node : Recording.NODES) {
      Path data = directory.resolve(node);
      List<Object> before = acceptor(data, Format8::entry);

      open(data, node);

      assertThat(Identity.read(data).isCurrent()).isTrue();
      assertThat(acceptor(data, value -> value)).isEqualTo(before);
    }
    Path data = directory.resolve("n2");
    try (WriteAheadLog log = log(data)) {
      assertThat(log.entries(DataDirectory.appliedSlot(data) + 1, 1)).isNotEmpty();
    }
  }

  @Test
  void statesOfDifferentEpochsBecomeEqualAndIgnoreTheOldFingerprints() throws IOException {
    Recording.NODES.forEach(node -> open(directory.resolve(node), node));
    List<byte[]> chosen;
    try (WriteAheadLog log = log(directory.resolve("n2"))) {
      chosen = List.copyOf(StoredValues.of(log).headMap(log.chosen().upTo() + 1).values());
      assertThat(chosen).hasSize((int) log.chosen().upTo());
    }
    assertThat(chosen.stream().flatMap(entry -> EntryCodec.commands(entry).stream()))
        .hasAtLeastOneElementOfType(Command.ReportState.class);
    KvStateMachine replayed = new KvStateMachine(new MemoryStore());
    for (byte[] entry : chosen) {
      replayed.apply(replayed.applied() + 1, List.of(entry));
      assertThat(replayed.comparison().differing()).isEmpty();
    }

    Set<Long> epochs = new HashSet<>();
    for (String node : Recording.NODES) {
      Path data = directory.resolve(node);
      try (StateStorage state = StateStorage.open(DataDirectory.statePath(data))) {
        assertThat(Scrub.isIntact(state)).isTrue();
        KvStateMachine machine = new KvStateMachine(state);
        epochs.add(machine.epoch().number());
        assertThat(Members.of(machine.epoch()))
            .isEqualTo(Identity.read(data).membership().members());
        int applied = (int) machine.applied();
        machine.apply(applied + 1, chosen.subList(applied, chosen.size()));

        assertThat(machine.digest()).isEqualTo(replayed.digest());
      }
    }
    assertThat(epochs).hasSize(2);
    assertThat(Members.of(replayed.epoch()).nodes())
        .extracting(Member::name, Member::clientPort)
        .containsExactlyInAnyOrder(tuple("n1", 28081), tuple("n2", 28082), tuple("n3", 28083));
    assertHasRecordedData(replayed);
  }

  @Test
  void aCrashAtAnyStepLeavesTheOldDataWholeOrIsCompleted() throws IOException {
    Path data = directory.resolve("n3");
    Map<Path, Long> old = checksums(data);
    List<Path> crashes = new ArrayList<>();
    new Migration(data, step -> crashes.add(copy(data, scratch.resolve("at-" + crashes.size()))))
        .run();

    assertThat(crashes).anyMatch(Identity::needsMigration).anyMatch(MigrationIT::hasSwitched);
    for (Path crashed : crashes) {
      if (Identity.needsMigration(crashed)) {
        assertThat(checksums(crashed)).containsAllEntriesOf(old);
      }
      open(crashed, "n3");

      assertThat(crashed.toFile().list())
          .isSubsetOf("LOCK", "native", Identity.FILE, "acceptor", "state");
      assertThat(Identity.read(crashed).membership()).isEqualTo(Identity.read(data).membership());
      assertThat(acceptor(crashed, value -> value)).isEqualTo(acceptor(data, value -> value));
      assertThat(digest(crashed)).isEqualTo(digest(data));
    }
  }

  @Test
  void aLackOfSpaceIsRefusedWithTheAmountNeeded() {
    assertThatThrownBy(
            () -> new Migration(directory.resolve("n1"), step -> {}).requireSpace(1 << 20))
        .hasMessageMatching(".*was not migrated.* needs \\d\\d MiB .* only 1 MiB are free.*")
        .matches(refusal -> !StorageFailure.isDamage(refusal));
  }

  @Test
  void theDirectoryOfAnotherNodeIsNotMigrated() throws IOException {
    Path data = directory.resolve("n1");
    Map<Path, Long> old = checksums(data);

    assertThatThrownBy(() -> open(data, "n2")).hasMessageContaining("belongs to another node");

    assertThat(checksums(data)).isEqualTo(old);
  }

  @Test
  void aDamagedLogIsReportedAsDamageAndNotMigrated() throws IOException {
    Path data = directory.resolve("n1");
    Path segment = data.resolve("acceptor/0000000000000001.log");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[40] ^= 1;
    Files.write(segment, bytes);
    Map<Path, Long> old = checksums(data);

    assertThatThrownBy(() -> open(data, "n1")).matches(StorageFailure::isDamage);

    assertThat(checksums(data)).isEqualTo(old);
  }

  @Test
  void aDirectoryThatIsMarkedAsAnOlderCopyIsDamaged() throws IOException {
    editIdentity(directory.resolve("n1"), text -> text + "rolled-back=true\n");

    assertThatThrownBy(() -> open(directory.resolve("n1"), "n1"))
        .hasMessageContaining("is an older copy")
        .matches(StorageFailure::isDamage);
  }

  @Test
  void aWitnessBecomesAVoterWithAllRoles() throws IOException {
    Path data = directory.resolve("n2");
    NodeRecord withVoter = Identity.read(data).membership();
    editIdentity(data, MigrationIT::withN3AsWitness);

    open(data, "n2");

    assertThat(Identity.read(data).isCurrent()).isTrue();
    assertThat(Identity.read(data).membership()).isEqualTo(withVoter);
  }

  @Test
  void theDirectoryOfAWitnessIsLeftForTheRepair() throws IOException {
    Path data = directory.resolve("n3");
    editIdentity(data, MigrationIT::withN3AsWitness);
    Map<Path, Long> old = checksums(data);

    assertThatThrownBy(() -> open(data, "n3"))
        .hasMessageContaining("belongs to a witness")
        .matches(StorageFailure::isDamage);

    assertThat(checksums(data)).isEqualTo(old);
  }

  @Test
  void anOfflineBackupIncludesTheAcknowledgedWrites() throws IOException {
    int last = Recording.acknowledged(directory);
    int holders = 0;
    for (String node : Recording.NODES) {
      Path work = Files.createDirectory(scratch.resolve(node));
      KvStateMachine restored = restore(OfflineBackup.backUp(directory.resolve(node), work));

      assertHasRecordedData(restored);
      Query.Answer answer = restored.read(new Query.Get(("load/" + last).getBytes(UTF_8)));
      holders += ((Query.KeyAnswer) answer).found() == null ? 0 : 1;
    }
    assertThat(holders).isGreaterThanOrEqualTo(2);
  }

  @Test
  void aBackupOfTheOldVersionIsRestored() {
    assertHasRecordedData(restore(directory.resolve("backup.db")));
  }

  @Test
  void aRestoreOfTheOldVersionCanBeAssignedToANode() throws IOException {
    Path restored = scratch.resolve("restored");
    Restore.unassigned(
        restored, BackupFile.verify(directory.resolve("backup.db")), Revisions.KEEP, List.of());
    Path origin = restored.resolve("ORIGIN");
    Files.writeString(origin, Files.readString(origin).replaceFirst("\\d+", "8"));

    Restore.assign(
        restored,
        new StorageSettings(
            scratch.resolve("n1"),
            "synod",
            "n1",
            Optional.empty(),
            1,
            1,
            0,
            1,
            DescriptorBudget.ofProcess(100)));

    assertThat(Identity.read(scratch.resolve("n1")).membership().restoredFrom()).isNotEmpty();
  }

  private static void editIdentity(Path data, UnaryOperator<String> edit) throws IOException {
    Path file = data.resolve(Identity.FILE);
    String text = edit.apply(Files.readString(file).replaceFirst("(?m)^crc32c=.*\n", ""));
    Files.writeString(file, text + "crc32c=%08x".formatted(checksum(text.getBytes(UTF_8))) + "\n");
  }

  private static String withN3AsWitness(String identity) {
    String record = identity.replaceFirst("(?s).*\nmembership=([^\n]*).*", "$1");
    String hex = HexFormat.of().formatHex(Base64.getDecoder().decode(record));
    // In format 8, a member ends with its second client port, a flag and its roles.
    String port = HexFormat.of().formatHex(new ByteWriter().varint(28083).bool(true).toBytes());
    assertThat(hex).contains(port + "0f");
    byte[] edited = HexFormat.of().parseHex(hex.replace(port + "0f", port + "01"));
    return identity.replace(record, Base64.getEncoder().encodeToString(edited));
  }

  private static void assertHasRecordedData(KvStateMachine machine) {
    assertThat(get(machine, "changed").version()).isEqualTo(2);
    assertThat(get(machine, "changed").text()).isEqualTo("second");
    assertThat(machine.compactedThrough()).isLessThan(2);
    Query.GetLease lease = new Query.GetLease(get(machine, "leased").lease(), new byte[0], 10);
    assertThat(((Query.LeaseAnswer) machine.read(lease)).keys()).hasSize(1);
    assertThat(machine.access().isEnabled()).isTrue();
    assertThat(machine.access().users()).containsOnlyKeys("alice", "root");
  }

  private static KeyValue get(KvStateMachine machine, String key) {
    return requireNonNull(
        ((Query.KeyAnswer) machine.read(new Query.Get(key.getBytes(UTF_8)))).found());
  }

  private static KvStateMachine restore(Path backup) {
    MemoryStore store = new MemoryStore();
    BackupFile.verify(backup).loadInto(store);
    return new KvStateMachine(store);
  }

  private static boolean hasSwitched(Path data) {
    return !Identity.needsMigration(data) && Files.exists(data.resolve(Migration.DIRECTORY));
  }

  private static void open(Path data, String node) {
    try (DataDirectory opened = DataDirectory.open(data, "synod", node)) {
      opened.openAcceptor().close();
    }
  }

  private static WriteAheadLog log(Path data) {
    return WriteAheadLog.read(
        data.resolve(DataDirectory.ACCEPTOR), reason -> {}, new TaskFailures());
  }

  /** Lists everything that the log holds. */
  private static List<Object> acceptor(Path data, UnaryOperator<byte[]> conversion) {
    try (WriteAheadLog log = log(data)) {
      List<Object> all =
          new ArrayList<>(
              List.of(
                  log.promised(), log.round(), log.trimmedBelow(), log.chosen(), log.stateSlot()));
      for (Entry vote : log.entries(1, Integer.MAX_VALUE)) {
        String value = HexFormat.of().formatHex(conversion.apply(vote.value()));
        all.add(List.of(vote.slot(), vote.ballot(), value));
      }
      for (byte[] value : log.values(log.chosen().from(), Integer.MAX_VALUE)) {
        all.add(HexFormat.of().formatHex(conversion.apply(value)));
      }
      return all;
    }
  }

  private static byte[] digest(Path data) {
    try (StateStorage state = StateStorage.open(DataDirectory.statePath(data))) {
      return new KvStateMachine(state).digest();
    }
  }

  private static Map<Path, Long> checksums(Path data) throws IOException {
    Map<Path, Long> checksums = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        checksums.put(data.relativize(file), checksum(Files.readAllBytes(file)));
      }
    }
    checksums.remove(Path.of("LOCK"));
    return checksums;
  }

  private static long checksum(byte[] bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return crc.getValue();
  }

  private static Path copy(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
      return to;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
