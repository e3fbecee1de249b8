package synod.node.maintenance;

import static com.typesafe.config.ConfigUtil.quoteString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.model.internal.FeatureLevel;
import synod.node.TestFacts;
import synod.node.TestMembers;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.state.RoleState;
import synod.paxos.Role;
import synod.storage.Restore;
import synod.storage.TestRecords;
import synod.storage.backup.BackupDirectory;
import synod.storage.backup.BackupFile;
import synod.storage.backup.BackupWriter;
import synod.storage.file.Identity;
import synod.store.KvStateMachine;
import synod.store.ReadView;
import synod.store.Renumbering.Revisions;
import synod.store.backend.MemoryStore;

/** Runs the schedule with a given clock, on a real directory. */
class ScheduledBackupsTest {
  private static final Instant MIDNIGHT = Instant.parse("2026-01-31T00:00:00Z");

  @TempDir Path directory;
  private NodeConfig config;
  private TestFacts facts;
  private NodeMonitor monitor;
  private ScheduledBackups backups;

  @BeforeEach
  void configure() throws IOException {
    config = config("backups");
    Files.createDirectories(config.dataDirectory());
    start("a");
  }

  private NodeConfig config(String backupDirectory) {
    Map<String, String> settings =
        Map.of(
            "synod.data-directory", quoteString(directory.resolve("data").toString()),
            "synod.limits.low-space-bytes", "0",
            "synod.backup.directory", quoteString(directory.resolve(backupDirectory).toString()),
            "synod.backup.interval", "1 hour",
            "synod.backup.keep", "2");
    return ConfigReader.read(new ConfigFiles(null, null, settings).load(), "n1");
  }

  /** Simulates a new process that is a member of the given cluster. */
  private void start(String cluster) {
    start(cluster, "");
  }

  private void start(String cluster, String origin) {
    Map<String, String> votes = Map.of("n1", TestMembers.DISK);
    Members members =
        Members.initialMembers(cluster, origin, config.nodes(), config.quorums(), votes);
    facts = new TestFacts(config);
    monitor = facts.monitor;
    new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, facts.views);
    TestMembers.publish(
        facts, MemberState.VOTING, TestRecords.formed(NodeRecord.empty(TestMembers.DISK), members));
    facts.role(Role.LEARNER, role -> role.in(RoleState.UP));
    facts.confirmByRead(true);
    hear(true, 0);
    backups =
        new ScheduledBackups(
            config,
            config.housekeeping().backups().orElseThrow(),
            facts.backups,
            monitor,
            facts.views);
  }

  private void hear(boolean leader, long chosen) {
    facts.learned(leader, chosen, 0, 1);
  }

  private void runAt(int... minutes) {
    for (int minute : minutes) {
      backups.backUpIfDue(MIDNIGHT.plus(Duration.ofMinutes(minute)));
    }
  }

  private Path own() {
    return directory.resolve("backups/n1");
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(own())) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void oneBackupIsMadePerIntervalAndTheNewestAreKept() throws IOException {
    runAt(0, 59, 60, 119, 120, 121);

    assertThat(files()).containsExactly("20260131T010000Z-a.db", "20260131T020000Z-a.db");
    assertThat(monitor.backups().last()).contains(MIDNIGHT.plus(Duration.ofHours(2)));
    assertThat(BackupFile.verify(own().resolve(files().get(1))).summary().revision()).isOne();
  }

  @Test
  void aRestartContinuesTheSchedule() throws IOException {
    runAt(0);
    start("a");
    runAt(30);
    assertThat(monitor.backups().last()).contains(MIDNIGHT);

    runAt(60);
    assertThat(files()).containsExactly("20260131T000000Z-a.db", "20260131T010000Z-a.db");
  }

  @Test
  void backupsOfAnotherClusterAndRenamedBackupsAreKept() throws IOException {
    runAt(0);
    Files.createFile(own().resolve("keep-b.db"));
    start("b");
    runAt(1, 61, 121);

    assertThat(files()).hasSize(4).contains("20260131T000000Z-a.db", "keep-b.db");
  }

  @Test
  void aClockThatWasSetBackDoesNotStopTheBackups() throws IOException {
    runAt(600, 660, 0);

    assertThat(files()).containsExactly("20260131T000000Z-a.db", "20260131T110000Z-a.db");
  }

  @Test
  void backupsThatAreDatedInTheFutureAreReplacedFirst() throws IOException {
    runAt(600, 660, 0, 60);

    assertThat(files()).containsExactly("20260131T000000Z-a.db", "20260131T010000Z-a.db");
  }

  @Test
  void aRestoredClusterReplacesOnlyTheBackupsOfItsSource() throws IOException {
    runAt(0, 60);
    Files.createFile(own().resolve("20260130T000000Z-other.db"));
    BackupFile backup = BackupFile.verify(own().resolve("20260131T010000Z-a.db"));
    Restore.into(config.storage(), backup, Revisions.RAISE);
    start("b", Identity.read(config.dataDirectory()).membership().restoredFrom());

    runAt(61);
    assertThat(files())
        .containsExactly(
            "20260130T000000Z-other.db", "20260131T010000Z-a.db", "20260131T010100Z-b.db");
    runAt(121);
    assertThat(files())
        .containsExactly(
            "20260130T000000Z-other.db", "20260131T010100Z-b.db", "20260131T020100Z-b.db");
  }

  @Test
  void anOutdatedReplicaIsNotBackedUp() {
    hear(false, 0);
    runAt(0);
    hear(true, 0);
    facts.confirmByRead(false);
    runAt(1);
    facts.confirmByRead(true);
    hear(true, 1);
    runAt(2);
    assertThat(monitor.backups().last()).isEmpty();

    facts.learned(true, 1_000_000, 1, 1);
    runAt(3);
    assertThat(monitor.backups().last()).isEmpty();

    facts.learned(true, 2, 1, 1);
    runAt(4);
    assertThat(monitor.backups().last()).isPresent();
  }

  @Test
  void aFailureIsReportedAndRepeatedSoon() throws IOException {
    runAt(0);
    Path obstacle = Files.createDirectories(own().resolve("unverified.part/obstacle"));
    runAt(60);
    assertThat(monitor.backups().problem()).isPresent();
    assertThat(monitor.backups().last()).contains(MIDNIGHT);

    Files.delete(obstacle);
    runAt(64, 65);
    assertThat(monitor.backups().problem()).isEmpty();
    assertThat(files()).containsExactly("20260131T000000Z-a.db", "20260131T010500Z-a.db");
  }

  @Test
  void aBackupThatDoesNotFitDeletesNothing() throws IOException {
    runAt(0);
    try (ReadView view = facts.views.pin()) {
      BackupWriter writer = new BackupWriter(view, "", 1 << 20);
      BackupDirectory full = new BackupDirectory(own(), "a", Optional.empty());
      assertThatThrownBy(() -> full.add(writer, Instant.now(), 1, directory, Long.MAX_VALUE))
          .hasMessageContaining("free some space");
    }
    assertThat(files()).containsExactly("20260131T000000Z-a.db");
  }

  @Test
  void theBackupDirectoryMustBeOutsideTheDataDirectory() {
    assertThatThrownBy(() -> config("data")).hasMessageContaining("outside the data directory");
  }
}
