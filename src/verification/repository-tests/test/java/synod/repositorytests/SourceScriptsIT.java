package synod.repositorytests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/** Tests the scripts of a source tree without building anything. */
class SourceScriptsIT {
  @TempDir private Path root;

  @ParameterizedTest
  @ValueSource(strings = {"classes", "test-classes"})
  void mavenNeverSeesAClassThatAnEditorCompiledWithErrors(String output) throws Exception {
    // As one constant, the message would make the scripts discard this test's own class.
    String message = String.join(" ", "Unresolved", "compilation", "problem:");
    write("src/core/broken/target/" + output + "/synod/Typo.class", "");
    write("src/core/broken/target/" + output + "/synod/Typo$Inner.class", "\0" + message);
    write("src/core/intact/target/" + output + "/synod/Intact.class", "");

    String seen =
        run(
            "bash",
            "-ec",
            "source \"$0\"; SYNOD_ROOT=$PWD MAVEN=list; list() { find src; }; run_maven",
            Repository.path("scripts/lib.sh").toString());

    assertThat(seen).contains("Intact.class").doesNotContain("Typo");
  }

  @Test
  void everyScriptCanBeStartedWithSh() throws Exception {
    try (Stream<Path> files = Files.list(Repository.path("scripts"))) {
      for (Path script : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(script);
        if (text.startsWith("#!/usr/bin/env bash")) {
          // The script's own work is replaced by syntax that only bash understands.
          write("script", text.replaceFirst("(?s)(\nset -[^\n]*\n).*", "$1cat <(echo \"\\$1\")"));
          assertThat(run("sh", "script", "two words")).as("%s", script).isEqualTo("two words\n");
        }
      }
    }
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }

  private String run(String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
