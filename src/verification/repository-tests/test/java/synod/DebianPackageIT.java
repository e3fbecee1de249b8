package synod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;

/**
 * Installs the package from {@code scripts/dev/deb} with dpkg, in separate namespaces. Needs root.
 */
@Tag("packaging")
@Timeout(240)
class DebianPackageIT {
  private static final String UNSHARE = "unshare --mount --net --pid --kill-child ";
  private static final int NO_OVERLAY = 77;

  @TempDir private Path directory;

  private record Ended(int exitCode, String said) {}

  @Test
  void anInstalledNodeServesAndItsDataOutlivesThePackage() throws Exception {
    Ended tools = shell("ls /usr/bin/java && hash dpkg systemd-analyze && " + UNSHARE + "true");
    assumeTrue(tools.exitCode() == 0, tools.said());
    Path built = builtPackage();
    Path link = Files.createSymbolicLink(directory.resolve(built.getFileName()), built);
    Ended made = shell("scripts/dev/deb '" + link + "'");
    assertThat(made.exitCode()).as(made.said()).isZero();

    Ended used =
        shell(
            "exec %s bash src/verification/repository-tests/test/resources/debian-package.sh '%s' '%s'/*.deb"
                .formatted(
                    UNSHARE, Files.createDirectory(directory.resolve("machine")), directory));

    assumeTrue(used.exitCode() != NO_OVERLAY, used.said());
    assertThat(used.said())
        .containsSubsequence(
            "systemctl enable --now synod",
            "complaints about the unit: []",
            "n1 serves at http://127.0.0.1:8081",
            "revision 2",
            "mapped: /var/cache/synod/-usr-share-synod.jsa",
            "check the free space in /var/cache/synod",
            "after an upgrade: SYNOD_JAVA_OPTS=\"-XX",
            "left: [/var/lib/synod synod 700] with n1");
  }

  @Test
  void everyLinkInThePackagedGuidesLeadsSomewhere() throws Exception {
    assertThat(shell("tar -xzf '%s' -C '%s'".formatted(builtPackage(), directory)).exitCode())
        .isZero();
    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(file -> file.toString().endsWith(".md")))
          .anyMatch(file -> file.endsWith("docs/operations.md"))
          .allSatisfy(DocumentLinksTest::checkLinks);
    }
  }

  private static Path builtPackage() throws IOException {
    try (Stream<Path> files = Files.list(Files.createDirectories(Repository.path("target")))) {
      return files
          .filter(file -> file.toString().endsWith(".tar.gz"))
          .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
          .orElseGet(() -> abort("no package is built: mvn package and scripts/test --all do it"))
          .toAbsolutePath();
    }
  }

  private Ended shell(String command) throws IOException, InterruptedException {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder("bash", "-c", command)
            .directory(Repository.ROOT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      return new Ended(process.waitFor(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }
}
