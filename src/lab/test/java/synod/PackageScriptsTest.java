package synod;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the scripts of an unpacked package do not write to the package directory, which may
 * belong to another user. Java is replaced by a stub script that creates the requested class-data
 * archive and prints which archive is in use.
 */
class PackageScriptsTest {
  private static final String JAVA =
      """
      #!/bin/sh
      for flag; do
        case "$flag" in
          -XX:ArchiveClassesAtExit=*) echo classes >"${flag#*=}" ;;
          -XX:SharedArchiveFile=*) echo "starts with ${flag#*=}" ;;
          -XX:?Use*GC) [ -z "$SYNOD_JAVA_OPTS" ] || echo "$flag" ;;
          node) echo "runs a node" ;;
        esac
      done
      """;

  @TempDir private Path directory;
  private Path unpacked;

  @BeforeEach
  void unpack() throws IOException {
    unpacked = Files.createDirectories(directory.toRealPath().resolve("synod"));
    Files.createDirectory(unpacked.resolve("scripts"));
    for (String script : List.of("node", "synod", "lib.sh", "node.jvmopts")) {
      Files.copy(Path.of("scripts", script), unpacked.resolve("scripts").resolve(script));
    }
    Path jar = Files.createFile(unpacked.resolve("synod.jar"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, JAVA);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"17.0.1\"\n");
  }

  @Test
  void theStartupArchiveIsInTheUsersCache() throws Exception {
    List<Path> before = files(unpacked);

    String first = startNode(directory.resolve("home"));
    String second = startNode(directory.resolve("home"));

    assertThat(first).contains("preparing the class data archive for fast startup", "runs a node");
    assertThat(second)
        .contains("starts with " + directory.resolve("home/.cache/synod"), "runs a node")
        .doesNotContain("preparing");
    assertThat(files(unpacked)).isEqualTo(before);
  }

  @Test
  void aNodeStartsEvenIfNothingIsWritable() throws Exception {
    assertThat(startNode(Path.of("/dev/null")).lines())
        .containsExactly(
            "synod: nodes start more slowly, since /dev/null/.cache/synod isn't writable:"
                + " set SYNOD_CACHE=DIR to use another directory",
            "runs a node");
  }

  @Test
  void helpAndVersionDoNotWaitForTheArchive() throws Exception {
    for (String option : List.of("--help", "--version")) {
      assertThat(runNode(directory.resolve("home"), option, "")).doesNotContain("preparing");
    }
  }

  @Test
  void theUsersCollectorReplacesTheDefaultOne() throws Exception {
    assertThat(runNode(directory.resolve("home"), "--help", "-Xmx1g -XX:+UseZGC").lines())
        .containsSubsequence("-XX:+UseG1GC", "-XX:-UseG1GC", "-XX:+UseZGC");
  }

  private static List<Path> files(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      return files.sorted().toList();
    }
  }

  private String startNode(Path home) throws Exception {
    return runNode(home, "n1", "");
  }

  private String runNode(Path home, String argument, String jvmFlags) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(unpacked.resolve("scripts/node").toString(), argument)
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.matches("SYNOD_.*|XDG_.*"));
    builder.environment().put("SYNOD_JAVA_OPTS", jvmFlags);
    builder.environment().put("HOME", home.toString());
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    Process process = builder.start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isZero();
    return said;
  }
}
