package synod.storage;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.NodeRecord;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.Identity;

class CopiedDirectoryTest {
  @TempDir private Path root;
  private Path data;

  @BeforeEach
  void formACluster() {
    data = root.resolve("data");
    save(data, stored -> TestRecords.formed(stored, "cluster"));
    run();
  }

  private static void save(Path directory, UnaryOperator<NodeRecord> change) {
    try (DataDirectory opened = DataDirectory.open(directory, "synod", "n1")) {
      opened.identity().save(change.apply(opened.identity().membership()));
    }
  }

  private static boolean isCopy(Path directory) {
    return Identity.read(directory).membership().isCopy();
  }

  private static Path mark(Path directory) {
    return directory.resolve(DataDirectory.ACCEPTOR).resolve(AcknowledgedMark.FILE);
  }

  private Path copy(CopyOption... options) throws IOException {
    Path target = Files.createTempDirectory(root, "copy").resolve("data");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(data.relativize(file)), options);
      }
    }
    return target;
  }

  @Test
  void aCopyIsRecognizedWhetherOrNotItKeepsTheTimes() throws IOException {
    assertThat(isCopy(data)).isFalse();
    assertThat(isCopy(copy())).isTrue();
    assertThat(isCopy(copy(COPY_ATTRIBUTES))).isTrue();
  }

  @Test
  void aRestoreOfOnlyTheChangedFilesIsRecognized() throws IOException {
    Files.move(mark(copy(COPY_ATTRIBUTES)), mark(data), REPLACE_EXISTING);

    assertThat(isCopy(data)).isTrue();
  }

  @Test
  void theOriginalSurvivesARenameAndChangesOfItsAttributes() throws IOException {
    Files.setPosixFilePermissions(mark(data), PosixFilePermissions.fromString("rw-rw----"));
    Files.setLastModifiedTime(mark(data), FileTime.fromMillis(0));

    assertThat(isCopy(Files.move(data, root.resolve("renamed")))).isFalse();
  }

  @Test
  void aCopyStaysACopyUntilItIsTrusted() throws IOException {
    Path copy = copy();
    save(copy, stored -> stored);
    assertThat(isCopy(copy)).isTrue();

    save(copy, stored -> stored.withCopy(false));

    assertThat(isCopy(copy)).isFalse();
  }

  @Test
  void aDirectoryOfRelease30IsTrustedAndItsLaterCopiesAreRecognized() throws IOException {
    Identity.create(data.resolve(Identity.FILE), "synod", "n1", Identity.read(data).membership());
    assertThat(isCopy(copy())).isFalse();

    try (DataDirectory opened = DataDirectory.open(data, "synod", "n1")) {
      opened.openAcceptor().close();
    }

    assertThat(isCopy(data)).isFalse();
    assertThat(isCopy(copy())).isTrue();
  }

  private void run() {
    try (DataDirectory opened = DataDirectory.open(data, "synod", "n1")) {
      opened.openAcceptor().close();
    }
  }

  /** Like {@code cp -a backup/. data/}, which keeps the inodes and their creation times. */
  private void overwriteInPlace(Path backup) throws IOException {
    try (Stream<Path> files = Files.walk(backup)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.write(data.resolve(backup.relativize(file)), Files.readAllBytes(file));
      }
    }
  }

  private List<Path> generations() throws IOException {
    try (Stream<Path> files = Files.list(mark(data).getParent())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("generation-"))
          .sorted()
          .toList();
    }
  }

  @Test
  void aRestoreInPlaceIsRecognizedUntilTheFilesAreTrusted() throws IOException {
    run();
    Path backup = copy(COPY_ATTRIBUTES);
    run();
    assertThat(isCopy(data)).isFalse();

    overwriteInPlace(backup);
    run();
    assertThat(isCopy(data)).isTrue();

    save(data, stored -> stored.withCopy(false));
    run();
    assertThat(isCopy(data)).isFalse();
  }

  @Test
  void aRestoreInPlaceOfARunningNodesBackupIsRecognized() throws IOException {
    Path backup;
    try (DataDirectory opened = DataDirectory.open(data, "synod", "n1");
        var _ = opened.openAcceptor()) {
      backup = copy(COPY_ATTRIBUTES);
    }

    overwriteInPlace(backup);

    assertThat(isCopy(data)).isTrue();
  }

  /**
   * Only the generation shows this, as it does after tar on a file system without creation times.
   */
  @Test
  void aRestoreInPlaceThatDeletesNewerFilesIsRecognized() throws IOException {
    run();
    Path backup = copy(COPY_ATTRIBUTES);
    run();
    Path newer = generations().getLast();

    overwriteInPlace(backup);
    Files.delete(newer);

    assertThat(generations()).hasSize(1);
    assertThat(isCopy(data)).isTrue();
  }

  @Test
  void release31FindsTheIdUnderWhichAConfirmedCopyVotes() throws IOException {
    String original = TestRecords.DISK;

    save(data, stored -> stored.withDisk(original + "+copy"));

    assertThat(Identity.read(data).membership().disk()).isEqualTo(original + "+copy");
    Properties fields = new Properties();
    fields.load(new StringReader(Files.readString(data.resolve(Identity.FILE))));
    assertThat(
            NodeRecord.decode(Base64.getDecoder().decode(fields.getProperty("membership"))).disk())
        .isEqualTo(original);
  }
}
