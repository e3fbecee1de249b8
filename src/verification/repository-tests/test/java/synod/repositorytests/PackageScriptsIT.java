package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/**
 * Tests that the scripts of an unpacked package do not write to the package directory, which may
 * belong to another user. Java is replaced by a stub script that creates the requested AOT cache
 * and prints which cache is in use. The scripts find only POSIX tools, and none of the builtins
 * that bash 3.2 lacks.
 */
class PackageScriptsIT {
  private static final String JAVA =
      """
      #!/bin/sh
      for flag; do
        case "$flag" in
          rehearse) echo run >>"$JAVA_HOME/rehearsals"; eval "$REHEARSAL" ;;
          -XX:AOTCacheOutput=*) echo classes >"${flag#*=}" ;;
          -XX:AOTCache=*) echo "starts with ${flag#*=}" ;;
          -XX:?Use*GC) [ -z "$SYNOD_JAVA_OPTS" ] || echo "$flag" ;;
          -XshowSettings:properties) printf '    java.home = %s\\n    java.version = 25.0.1\\n' "$JAVA_HOME" ;;
          name) echo "$SYNOD_COMMAND" ;;
          node) echo "runs a node${SYNOD_ARCHIVER:+ that creates the archive}" ;;
        esac
      done
      """;

  private static final String WITHOUT_ARCHIVE = "runs a node that creates the archive\n";

  /** The scripts that must run on macOS. */
  private static final List<String> PORTABLE =
      Stream.of("archive client cluster demo dev/build.sh etcd lib.sh node synod test".split(" "))
          .toList();

  private static final String POSIX_TOOLS =
      "dirname find grep head mkdir mv realpath rm sed sleep sort touch wc";

  /** Syntax that needs bash 4 or newer, and options that only the GNU tools have. */
  private static final Pattern NOT_PORTABLE =
      Pattern.compile(
          "\\b(mapfile|readarray|coproc|wait -n|(declare|local) -[Agn]|shopt -s)\\b|\\$\\{\\w+(,|\\^|@|\\[-)|;;&| \\|& |&>>|\\[\\[ -v "
              + "|readlink|sed -i|stat -c|grep -P| -(printf|quit|maxdepth)\\b");

  @TempDir private Path directory;
  private Path unpacked;

  @BeforeEach
  void unpack() throws Exception {
    unpacked = Files.createDirectories(directory.toRealPath().resolve("synod"));
    Files.createDirectory(unpacked.resolve("scripts"));
    for (String script : PackageContentsTest.scripts()) {
      Files.copy(Repository.path("scripts", script), unpacked.resolve("scripts").resolve(script));
    }
    Path jar = Files.createFile(unpacked.resolve("synod.jar"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    Path java = Files.createDirectories(directory.resolve("jdk/bin")).resolve("java");
    Files.writeString(java, JAVA);
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
    Files.writeString(directory.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Files.writeString(Files.createDirectory(directory.resolve("jdk/lib")).resolve("modules"), "25");
    Files.createDirectory(directory.resolve("bin"));
    run(
        new ProcessBuilder(
                "sh",
                "-c",
                "for t in bash sync " + POSIX_TOOLS + "; do ln -s \"$(command -v $t)\" bin; done")
            .directory(directory.toFile()));
    Files.writeString(
        directory.resolve("bash-3.2"), "BASH_COMPAT=3.2; enable -n mapfile readarray\n");
  }

  @Test
  void aNodeDoesNotWaitForTheArchiveAndFindsItInTheUsersCache() throws Exception {
    List<Path> before = files(unpacked);
    assertThat(startNode(home())).isEqualTo(WITHOUT_ARCHIVE);
    assertThat(home()).doesNotExist();

    run(archiver(""));

    assertThat(startNode(home()).lines())
        .containsExactly("starts with " + archive(), "runs a node");
    assertThat(files(unpacked)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "echo 17.0.2 >jdk/lib/modules",
        "mv jdk other && ln -s other jdk",
        "echo upgraded >synod/synod.jar && touch -t 200001010000 synod/synod.jar",
        "touch -t 200001010000 \"$0\" && touch -t 200101010000 synod/synod.jar",
        "echo cl >\"$0\"",
        ": >\"$0.key\""
      })
  void anArchiveThatDoesNotFitIsIgnoredAndReplaced(String change) throws Exception {
    run(archiver(""));
    run(new ProcessBuilder("sh", "-c", change, archive().toString()).directory(directory.toFile()));

    assertThat(startNode(home())).isEqualTo(WITHOUT_ARCHIVE);
    run(archiver(""));
    assertThat(startNode(home())).startsWith("starts with");
  }

  @Test
  void theCacheReplacesTheClassDataArchiveOfAnEarlierRelease() throws Exception {
    Files.createDirectories(archive().getParent());
    Path old = Files.createFile(Path.of(archive().toString().replace(".aot", ".jsa")));

    run(archiver(""));

    assertThat(old).doesNotExist();
  }

  @Test
  void aNodeStartsEvenIfNothingIsWritable() throws Exception {
    Files.createFile(home());

    assertThat(run(archiver(""), 1)).contains("isn't writable: set SYNOD_CACHE=DIR");
    assertThat(startNode(home())).isEqualTo(WITHOUT_ARCHIVE);
  }

  @Test
  void aFailedAttemptLeavesOnlyItsLog() throws Exception {
    assertThat(run(archiver("exit 1"), 1)).contains("could not be created");

    assertThat(archive().getParent()).isDirectoryNotContaining("glob:**.aot*");
  }

  @Test
  @Timeout(60)
  void theArchiverEndsWithItsNodeAndAnotherOneTakesOver() throws Exception {
    ProcessBuilder hanging = archiver("sleep 600");
    hanging.command().add("--background");
    Process first = hanging.start();
    while (!Files.exists(directory.resolve("jdk/rehearsals"))) {
      assertThat(first.waitFor(10, TimeUnit.MILLISECONDS)).isFalse();
    }
    List<ProcessHandle> children = first.descendants().toList();

    first.getOutputStream().close();

    assertThat(first.waitFor()).isNotZero();
    // An orphan that nobody has reaped counts as alive, but has no command.
    while (children.stream().anyMatch(child -> child.info().command().isPresent())) {
      TimeUnit.MILLISECONDS.sleep(10);
    }
    assertThat(archive().getParent()).isDirectoryNotContaining("glob:**.aot*");
    run(archiver(""));
    assertThat(startNode(home())).startsWith("starts with");
  }

  private Path home() {
    return directory.resolve("home");
  }

  private Path archive() {
    return home().resolve(".cache/synod/" + unpacked.toString().replace('/', '-') + ".aot");
  }

  /** Returns the command that creates the archive, with a shell command as its rehearsal. */
  private ProcessBuilder archiver(String rehearsal) {
    ProcessBuilder builder = command("archive", home(), "");
    builder.environment().put("REHEARSAL", rehearsal);
    return builder;
  }

  @Test
  void theUsersCollectorReplacesTheDefaultOne() throws Exception {
    assertThat(run("etcd", home(), "--help", "-Xmx1g -XX:+UseZGC").lines())
        .contains("-XX:+UseZGC")
        .doesNotContain("-XX:+UseG1GC");
  }

  @Test
  void aJavaLauncherOutsideTheJdkIsAskedForItsVersion() throws Exception {
    Files.delete(directory.resolve("jdk/release"));

    assertThat(startNode(home())).contains("runs a node");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_HOME", "the PATH"})
  void anOldJavaIsRefusedWithWhatSelectedItAndACommandThatSelectsANewOne(String selector)
      throws Exception {
    Path old = Files.createDirectories(directory.resolve("old/bin"));
    Files.copy(directory.resolve("jdk/bin/java"), old.resolve("java"));
    Files.writeString(old.resolveSibling("release"), "JAVA_VERSION=\"17.0.2\"\n");
    ProcessBuilder node = command("synod", home(), "");
    node.environment().put("JAVA_HOME", selector.equals("JAVA_HOME") ? old.getParent() + "" : "");
    node.environment().put("PATH", "%s:%s/bin:%<s/jdk/bin".formatted(old, directory));

    String said = run(node, 1);

    assertThat(said)
        .contains(selector + " selects " + old.resolve("java") + ", which is version 17.0.2")
        .contains("Java 25.0.1 is installed");
    String advice = said.substring(said.indexOf("export ")).strip();
    assertThat(run(node.command("bash", "-c", advice + "; \"$0\" node", node.command().getFirst())))
        .isEqualTo(WITHOUT_ARCHIVE);
  }

  @Test
  void theLauncherPassesANameByWhichTheUserCanCallIt() throws Exception {
    ProcessBuilder name = command("synod", home(), "");
    name.command().add("name");
    Path launcher = unpacked.resolve("scripts/synod");

    assertThat(run(name.directory(unpacked.toFile()))).isEqualTo("scripts/synod\n");
    assertThat(run(name.directory(launcher.getParent().toFile()))).isEqualTo("./synod\n");
    name.directory(directory.resolve("jdk").toFile());
    Path onThePath =
        Files.createSymbolicLink(directory.resolve("bin/synod"), launcher.resolveSibling("etcd"));
    assertThat(run(name)).as("another program has the name").isEqualTo(launcher + "\n");
    Files.delete(onThePath);
    Files.createSymbolicLink(onThePath, launcher);
    assertThat(run(name)).isEqualTo("synod\n");
  }

  @Test
  void aPackageWithoutItsJarDoesNotTryToBuild() throws Exception {
    Files.delete(unpacked.resolve("synod.jar"));

    assertThat(run(command("synod", home(), ""), 1)).contains("synod.jar is missing: unpack");
  }

  @Test
  void theScriptsAvoidWhatMacOsLacks() throws IOException {
    for (String script : PORTABLE) {
      assertThat(Files.readAllLines(Repository.path("scripts", script)))
          .as(script)
          .noneMatch(NOT_PORTABLE.asPredicate());
    }
  }

  @Test
  void deployRefusesTheBashOfMacOs() throws Exception {
    String deploy = unpacked.resolve("scripts/deploy").toString();
    String asOldBash = "BASH_VERSION=3.2.57; source \"$0\" hosts.txt status";

    assertThat(run(new ProcessBuilder("bash", "-c", asOldBash, deploy), 1))
        .contains("needs bash 4 or newer, but this is 3.2.57");
  }

  private static List<Path> files(Path tree) throws IOException {
    try (Stream<Path> files = Files.walk(tree)) {
      return files.sorted().toList();
    }
  }

  private String startNode(Path home) throws Exception {
    return run("synod", home, "node", "");
  }

  private String run(String script, Path home, String argument, String jvmFlags) throws Exception {
    ProcessBuilder builder = command(script, home, jvmFlags);
    builder.command().add(argument);
    return run(builder);
  }

  private ProcessBuilder command(String script, Path home, String jvmFlags) {
    ProcessBuilder builder =
        new ProcessBuilder(unpacked.resolve("scripts").resolve(script).toString());
    builder.environment().keySet().removeIf(name -> name.matches("SYNOD_.*|XDG_.*"));
    builder.environment().put("SYNOD_JAVA_OPTS", jvmFlags);
    builder.environment().put("HOME", home.toString());
    builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
    builder.environment().put("PATH", directory.resolve("bin").toString());
    builder.environment().put("BASH_ENV", directory.resolve("bash-3.2").toString());
    return builder;
  }

  private static String run(ProcessBuilder builder) throws Exception {
    return run(builder, 0);
  }

  private static String run(ProcessBuilder builder, int exitCode) throws Exception {
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(said).isEqualTo(exitCode);
    return said;
  }
}
