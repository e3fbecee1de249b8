package synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.Members;
import synod.model.request.Outcome;
import synod.storage.OfflineBackup;
import synod.storage.Restore;
import synod.storage.backup.BackupFile;
import synod.storage.file.Identity;
import synod.storage.file.StorageFailure;
import synod.store.Renumbering.Revisions;

/**
 * Starts nodes on the data of a cluster of release 1.2.0, in which each restart began an epoch. The
 * keys were written before, between and after a restart of n3 and a crash of n2. The cluster was
 * then backed up and stopped.
 */
class UpgradeFromRelease1IT {
  private static final Path RECORDING = Path.of("test/releases/cluster-1.2.0.zip");
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final List<String> KEYS = List.of("before", "between", "after");

  @TempDir Path directory;
  @TempDir Path restored;

  @BeforeEach
  void unpack() throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(RECORDING);
        Stream<Path> files = Files.walk(zip.getPath(""))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, directory.resolve(file.toString()));
      }
    }
  }

  @Test
  void theClusterKeepsItsDataAndItsVotes() {
    Members before = Identity.read(directory.resolve("n1")).membership().members();
    assertThat(before.epoch()).as("the epochs from restarts").isGreaterThanOrEqualTo(2);

    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      NODES.forEach(node -> assertServes(cluster, node));
      assertThat(cluster.members("n1").voterDisks()).isEqualTo(before.voterDisks());
    }
  }

  @Test
  void theBackupIsRestored() {
    assertRestores(directory.resolve("cluster.backup"));
  }

  @Test
  void aKnownOlderCopyIsRepairedByTheOtherMembers() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      // The recording has other ports, and an emptied disk may return only at its recorded address.
      TestCluster.await(
          () -> cluster.members("n1").nodes().contains(cluster.config("n3").self()),
          "the address of n3 is recorded");
      cluster.stop("n3");
      cluster.expectDamage("n3");
      Path data = markAsOlderCopy("n3");
      String disk = Identity.read(data).membership().disk();

      cluster.start("n3");
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 is ready");

      assertServes(cluster, "n3");
      assertThat(cluster.members("n3").voterDisks()).containsKey("n3").doesNotContainValue(disk);
      assertThat(data.resolve("damaged-1")).isNotEmptyDirectory();
    }
  }

  @Test
  void withoutAQuorumAKnownOlderCopyIsRefusedButCanBeRecovered(@TempDir Path scratch)
      throws IOException {
    Path data = markAsOlderCopy("n3");

    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      assertThatThrownBy(() -> cluster.start("n3"))
          .hasMessageContainingAll("is an older copy", "Recover from the loss of a majority");
    }
    assertRestores(OfflineBackup.backUp(data, scratch));
  }

  @Test
  void theOlderCopyOfAnotherNodeIsNotRepaired() throws IOException {
    Path data = markAsOlderCopy("n3");

    assertThatThrownBy(() -> Identity.read(data, "synod", "n1"))
        .hasMessageContaining("belongs to another node")
        .matches(refusal -> !StorageFailure.isDamage(refusal));
  }

  /** Adds the line that release 1.2.0 writes when a peer proves that a disk has lost writes. */
  private Path markAsOlderCopy(String node) throws IOException {
    Path file = directory.resolve(node).resolve(Identity.FILE);
    String text = Files.readString(file).replaceFirst("(?m)^crc32c=.*", "rolled-back=true");
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));
    Files.writeString(file, text + "crc32c=%08x".formatted(crc.getValue()) + "\n");
    return directory.resolve(node);
  }

  private void assertRestores(Path backup) {
    try (TestCluster cluster = new TestCluster(restored, 1, "")) {
      Restore.into(cluster.config("n1").storage(), BackupFile.verify(backup), Revisions.RAISE);
      assertServes(cluster.startAll(), "n1");
    }
  }

  private static void assertServes(TestCluster cluster, String node) {
    KEYS.forEach(key -> assertThat(cluster.get(node, key)).isEqualTo(key));
    assertThat(cluster.put(node, "new", node)).isInstanceOf(Outcome.Written.class);
  }
}
