package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.EmptyBackup;
import synod.cli.Main;
import synod.membership.NodeRecord;
import synod.storage.file.Identity;

class RestoreCommandTest {
  @ParameterizedTest
  @CsvSource({"'', true", "--keep-revisions, false"})
  void aJumpOfTheRevisionIsAnnounced(String option, boolean jumps, @TempDir Path directory)
      throws IOException {
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    String command =
        "restore %s --data-dir %s %s".formatted(backup, directory.resolve("a"), option);
    StringWriter out = new StringWriter();

    Main.commandLine().setOut(new PrintWriter(out, true)).execute(command.split(" "));

    assertThat(out.toString()).startsWith("restored revision ");
    assertThat(out.toString().contains("revision will jump")).isEqualTo(jumps);
  }

  /** The next restore continues from the clock, so it would move the revisions back. */
  @ParameterizedTest
  @ValueSource(strings = {"restore %s --data-dir %s", "cluster restore %s --dir %s"})
  void aBumpPastTheClockIsRefused(String command, @TempDir Path directory) throws IOException {
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.restoredAt(Instant.now()));
    Path target = directory.resolve("target");
    String bumped =
        command.formatted(backup, target) + " --mark-compacted --bump-revision 1000000000";
    StringWriter err = new StringWriter();

    int exitCode = Main.commandLine().setErr(new PrintWriter(err, true)).execute(bumped.split(" "));

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString()).contains("past the current time", "Omit --bump-revision");
    assertThat(target).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "-1, '', ''",
    "-1, --keep-revisions, if any cluster has passed revision",
    "-1, --mark-compacted --bump-revision 1000, if any cluster has passed revision",
    "1, '', is ahead of this machine's clock"
  })
  void aRestoreWarnsUnlessItsRevisionsFollowTheClock(
      int hoursAhead, String options, String warning, @TempDir Path directory) throws IOException {
    Instant restored = Instant.now().plus(Duration.ofHours(hoursAhead));
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.restoredAt(restored));
    String command =
        "restore %s --data-dir %s %s".formatted(backup, directory.resolve("a"), options);
    StringWriter out = new StringWriter();

    int exitCode =
        Main.commandLine().setOut(new PrintWriter(out, true)).execute(command.split(" "));

    assertThat(exitCode).isZero();
    assertThat(out.toString()).contains(warning).doesNotContain("Lua");
    assertThat(out.toString().contains("Warning:")).isEqualTo(!warning.isEmpty());
  }

  /** Nodes form a cluster only if their origins are equal. */
  @Test
  void nodesThatAreBumpedDifferentlyHaveDifferentOrigins(@TempDir Path directory)
      throws IOException {
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    List<String> origins = new ArrayList<>();
    for (int bump : new int[] {1000, 1000, 2000}) {
      String node = "n" + (origins.size() + 1);
      String command =
          "restore %s %s --data %s --mark-compacted --bump-revision %s"
              .formatted(backup, node, directory, bump);
      assertThat(Main.commandLine().execute(command.split(" "))).isZero();
      origins.add(Identity.read(directory.resolve(node)).membership().restoredFrom());
    }
    assertThat(origins.get(0)).isEqualTo(origins.get(1)).isNotEqualTo(origins.get(2));
  }

  @Test
  void allNodesIgnoreTheReplacedCluster(@TempDir Path directory) throws IOException {
    Path backup = Files.write(directory.resolve("backup"), EmptyBackup.bytes());
    String command = "cluster restore %s --dir %s --nodes 3".formatted(backup, directory);

    assertThat(Main.commandLine().execute(command.split(" "))).isZero();

    for (String node : List.of("n1", "n2", "n3")) {
      NodeRecord stored = Identity.read(directory.resolve("data").resolve(node)).membership();
      assertThat(stored.ignored()).containsExactly(EmptyBackup.CLUSTER);
      assertThat(stored.restoredFrom()).isNotEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "restore %s n1 --data %s",
        "restore %s --data-dir %s",
        "cluster restore %s --dir %s"
      })
  void aDamagedBackupIsRefusedBeforeAnythingIsWritten(String command, @TempDir Path directory)
      throws IOException {
    byte[] damaged = EmptyBackup.bytes();
    damaged[damaged.length / 2] ^= 1;
    Path backup = Files.write(directory.resolve("backup"), damaged);
    Path target = directory.resolve("target");
    StringWriter err = new StringWriter();

    int exitCode =
        Main.commandLine()
            .setErr(new PrintWriter(err, true))
            .execute(command.formatted(backup, target).split(" "));

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString())
        .hasLineCount(1)
        .startsWith("synod: backup " + backup)
        .contains("checksum is wrong");
    assertThat(target).doesNotExist();
  }
}
