package synod.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.zip.CRC32C;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.NodeRecord;
import synod.storage.file.DescriptorBudget;
import synod.storage.file.Identity;
import synod.storage.file.StorageFailure;
import synod.storage.file.StorageRefusedException;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateStorage;
import synod.testsupport.Background;
import synod.testsupport.Programs;

class DataDirectoryIT {
  private static final String CLUSTER = "synod";
  private static final String NODE = "n1";

  @TempDir Path temporary;
  private Path path;

  @BeforeEach
  void choose() {
    path = temporary.resolve("n1");
  }

  @Test
  void isCreatedAndKnownAgain() {
    try (DataDirectory created = open()) {
      assertThat(created.identity().membership().stage()).isEqualTo(NodeRecord.Stage.EMPTY);
      assertThat(created.identity().clusterId()).isEmpty();
    }
    try (DataDirectory again = open()) {
      assertThat(again.identity().cluster()).isEqualTo(CLUSTER);
      assertThat(again.identity().node()).isEqualTo(NODE);
    }
  }

  @Test
  void isAccessibleOnlyToItsOwnerEvenIfItWasOpenBefore() throws IOException {
    path = temporary.resolve("data/n1");
    DataDirectory.makeParent(path);
    open().close();
    assertThat(mode(path.getParent())).isEqualTo("rwx------");
    assertThat(mode(path)).isEqualTo("rwx------");
    assertThat(mode(path.resolve(Identity.FILE))).isEqualTo("rw-------");

    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    try (DataDirectory directory = open()) {
      directory.openAcceptor().close();
    }
    assertThat(mode(path)).isEqualTo("rwx------");
  }

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void nodesThatStartTogetherMayAllCreateTheirSharedParent(@TempDir Path root) {
    int rounds = 200;
    Phaser together = new Phaser(2);
    Runnable node =
        () -> {
          try {
            for (int round = 0; round < rounds; round++) {
              together.arriveAndAwaitAdvance();
              DataDirectory.makeParent(root.resolve(round + "/node"));
            }
          } finally {
            together.arriveAndDeregister();
          }
        };

    CompletableFuture<Void> other = Background.run(node);
    node.run();
    other.join();

    assertThat(root.toFile().list()).hasSize(rounds);
  }

  @Test
  void ofAnotherClusterOrNodeIsRefused() {
    try (DataDirectory directory = open()) {
      directory.identity().save(TestRecords.formed(directory.identity().membership(), "c1"));
    }
    assertRefused(() -> DataDirectory.open(path, "other", NODE))
        .hasMessageContainingAll(
            path.toString(), "another cluster", "found synod", "expected other");
    assertRefused(() -> DataDirectory.open(path, CLUSTER, "n2"))
        .hasMessageContainingAll(path.toString(), "another node", "found n1", "expected n2");
    open().close();
  }

  @Test
  void ofANewerFormatIsRefused() throws IOException {
    open().close();
    rewriteIdentity(Identity.FORMAT + 1);
    assertRefused(this::open)
        .hasMessageContainingAll(
            path.toString(), "format " + (Identity.FORMAT + 1), "Run a newer version");
  }

  @Test
  void ofANewerFormatIsNotDamageWhateverFollowsItsFirstLine() throws IOException {
    open().close();
    for (String rest : List.of("", "crc32c=00000000\n", "\u00ff is not UTF-8")) {
      Files.writeString(
          path.resolve(Identity.FILE), "synod-format=99\n" + rest, StandardCharsets.ISO_8859_1);
      assertRefused(this::open)
          .hasMessageContaining("Run a newer version")
          .matches(refusal -> !StorageFailure.isDamage(refusal));
    }
  }

  @Test
  void ofAnOlderFormatIsRefusedAndNotModified() throws IOException {
    open().close();
    rewriteIdentity(7);
    Files.delete(path.resolve("LOCK"));
    var permissions = PosixFilePermissions.fromString("rwxr-xr-x");
    Files.setPosixFilePermissions(path, permissions);

    assertRefused(this::open)
        .hasMessageContainingAll(path.toString(), "format 7", "take a backup", "not modified");

    assertThat(path.toFile().list()).containsOnly(Identity.FILE, "acceptor", "state");
    assertThat(Files.getPosixFilePermissions(path)).isEqualTo(permissions);
  }

  @Test
  void withADamagedIdentityIsRefusedWhicheverByteItIs() throws IOException {
    open().close();
    Path file = path.resolve(Identity.FILE);
    byte[] intact = Files.readAllBytes(file);
    for (int i = 0; i < intact.length; i++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        byte[] flipped = intact.clone();
        flipped[i] ^= (byte) (1 << bit);
        Files.write(file, flipped);
        assertRefused(this::open)
            .hasMessageContaining(path.toString())
            .matches(StorageFailure::isDamage);
      }
    }
    for (int length = 0; length < intact.length; length++) {
      Files.write(file, java.util.Arrays.copyOf(intact, length));
      assertRefused(this::open).hasMessageContainingAll(path.toString(), "damaged");
    }
    Files.write(file, intact);
    open().close();
  }

  @Test
  void withDatabasesButNoIdentityIsRefused() throws IOException {
    try (DataDirectory directory = open();
        StateStorage state =
            directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE)) {
      state.flush();
    }
    Files.delete(path.resolve(Identity.FILE));
    assertRefused(this::open)
        .hasMessageContainingAll(path.toString(), "state/", "no identity file");
  }

  @Test
  void thatCantBeADirectoryIsRefused() throws IOException {
    Path file = Files.createFile(temporary.resolve("file"));
    assertRefused(() -> DataDirectory.open(file, CLUSTER, NODE))
        .hasMessageContainingAll(file.toString(), "is not a directory");
    Path orphan = temporary.resolve("missing").resolve("n1");
    assertRefused(() -> DataDirectory.open(orphan, CLUSTER, NODE))
        .hasMessageContainingAll(orphan.toString(), "there is no directory");
    assertThat(orphan.getParent()).doesNotExist();
  }

  @Test
  void isRefusedASecondTimeInOneProcessAndStaysLocked() throws Exception {
    try (DataDirectory directory = open()) {
      assertThat(directory.path()).isEqualTo(path);
      assertRefused(this::open)
          .hasMessageContainingAll(
              path.toString(), "in use by process " + ProcessHandle.current().pid());
      // The failed attempt to open the directory must not have released the lock.
      assertThat(openInAnotherProcess())
          .contains("in use by process " + ProcessHandle.current().pid());
    }
    assertThat(openInAnotherProcess()).isEqualTo("opened");
  }

  @Test
  void isFreeAgainOnceItsProcessWasKilled() throws Exception {
    Process process = Programs.start(Holder.class, path.toString());
    try {
      assertThat(process.inputReader().readLine()).isEqualTo("opened");
      assertRefused(this::open).hasMessageContaining("in use by process " + process.pid());
    } finally {
      process.destroyForcibly().waitFor();
    }
    open().close();
  }

  @Test
  void ofARunningNodeIsNotOpenedForReading() {
    try (DataDirectory directory = open()) {
      directory.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE).close();
      assertRefused(() -> DataDirectory.openStateReadOnly(path)).hasMessageContaining("in use");
    }
    DataDirectory.openStateReadOnly(path).close();
  }

  @Test
  void aFileHalfWrittenWhenTheProcessDiedIsIgnored() throws IOException {
    open().close();
    Files.writeString(path.resolve(Identity.FILE + ".tmp"), "synod-fo");
    assertThatCode(() -> open().close()).doesNotThrowAnyException();
  }

  @Test
  void anIdentityOfSeveralLinesIsABug() {
    assertThatThrownBy(() -> DataDirectory.open(path, CLUSTER, "n1\nnode=n2"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** A program that opens a data directory and keeps it locked until standard input is closed. */
  static final class Holder {
    public static void main(String[] arguments) throws IOException {
      try (DataDirectory directory = DataDirectory.open(Path.of(arguments[0]), CLUSTER, NODE)) {
        System.out.println("opened");
        while (System.in.read() >= 0) {
          continue;
        }
        directory.path();
      } catch (StorageRefusedException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  private String openInAnotherProcess() throws Exception {
    Process process = Programs.start(Holder.class, path.toString());
    try {
      process.getOutputStream().close();
      return process.inputReader().readLine();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }

  /** Gives the identity another format, and the checksum that its program would have written. */
  private void rewriteIdentity(int format) throws IOException {
    Path file = path.resolve(Identity.FILE);
    String old = Files.readString(file);
    String text =
        "synod-format=" + format + old.substring(old.indexOf('\n'), old.lastIndexOf("crc32c="));
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    Files.writeString(
        file, text + "crc32c=" + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n");
  }

  private DataDirectory open() {
    return DataDirectory.open(path, CLUSTER, NODE);
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> assertRefused(
      org.assertj.core.api.ThrowableAssert.ThrowingCallable action) {
    return assertThatThrownBy(action).isInstanceOf(StorageRefusedException.class);
  }
}
