package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;

/** Tests the guides in the built package, which has only some of the files that they link to. */
@Tag("packaging")
class PackagedGuidesIT {
  @Test
  void everyLinkLeadsSomewhere(@TempDir Path directory) throws Exception {
    Process tar =
        new ProcessBuilder("tar", "-xzf", builtPackage().toString(), "-C", directory.toString())
            .start();
    assertThat(tar.waitFor()).isZero();

    try (Stream<Path> files = Files.walk(directory)) {
      assertThat(files.filter(file -> file.toString().endsWith(".md")))
          .anyMatch(file -> file.endsWith("docs/operate/operations.md"))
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
}
