package synod.repositorytests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.Repository;

/** Tests which files the static checks visit. It needs none of their tools. */
class LintScriptIT {
  @TempDir private Path root;

  @BeforeEach
  void createTreeWithoutGit() throws IOException {
    for (String script : List.of("scripts/lib.sh", "scripts/dev/build.sh", "scripts/dev/lint")) {
      write(script, Files.readString(Repository.path(script)));
    }
    write(".ci/lint/exempt/scripts.txt", "# A comment\nlib.sh\nbuild.sh\ndev/lint\n");
    write(".ci/lint/exempt/nullaway.txt", "Old.java\n");
  }

  @Test
  void everyExemptionOfTheRepositoryMatchesOneFile() throws Exception {
    assertThat(list(Repository.ROOT, 0).lines()).contains("scripts/dev/lint", "scripts/test");
  }

  @Test
  void mainCodeIsInThePackagesThatNullAwayChecks() throws Exception {
    assertThat(list(Repository.ROOT, 0).lines())
        .filteredOn(path -> path.matches("src/[^/]+/[^/]+/main/java/.*"))
        .isNotEmpty()
        .allMatch(path -> path.contains("/main/java/synod/"));
  }

  @Test
  void newFilesAreFoundByTheirExtensionOrFirstLine() throws Exception {
    write("anywhere/Old.java", "");
    write("anywhere/NotOld.java", "");
    write("a/library.sh", "");
    write("a/page.js", "");
    write("a/module.py", "");
    write("b/with space", "#!/bin/sh\n");
    write("b/lint", "#!/usr/bin/env bash\n");
    write("b/report", "#!/usr/bin/env python3\n");
    write("b/notes", "Start with\n#!/bin/sh\n");
    write("b/target/generated.js", "");

    assertThat(list(root, 0).lines())
        .containsExactlyInAnyOrder(
            "anywhere/NotOld.java",
            "a/library.sh",
            "a/page.js",
            "a/module.py",
            "b/with space",
            "b/lint",
            "b/report");
  }

  @Test
  void anExemptionCannotCoverANewFileWithTheSameName() throws Exception {
    write("first/Old.java", "");
    write("second/Old.java", "");

    assertThat(list(root, 1))
        .contains("Old.java matches several files", "first/Old.java second/Old.java");
  }

  @Test
  void anExemptionCannotOutliveItsFile() throws Exception {
    assertThat(list(root, 1)).contains("nullaway.txt: Old.java matches no file");
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  private static String list(Path tree, int exitCode) throws Exception {
    Process process =
        new ProcessBuilder("bash", tree.resolve("scripts/dev/lint").toString(), "--list")
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }
}
