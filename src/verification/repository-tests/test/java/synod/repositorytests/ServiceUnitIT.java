package synod.repositorytests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.testsupport.Repository;

/** The unit that {@code scripts/service} writes. Fakes stand for systemd and the node. */
@Timeout(60)
class ServiceUnitIT {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"backslash\\", "space ", "tab\t"})
  void theEndOfADirectorysNameSurvives(String name) throws Exception {
    Path home = directory.toRealPath().resolve(name);
    Files.createFile(Files.createDirectories(home.resolve("etc")).resolve("cluster.conf"));
    script(home.resolve("app/scripts/synod"), "");
    script(directory.resolve("bin/loginctl"), "");
    script(
        directory.resolve("bin/systemctl"),
        "case $2 in start) echo 'n1 serves at http://n1' >>n1.log ;; show) echo 0 ;; esac");
    Path unit = directory.resolve("systemd/user/synod-n1.service");

    service(home, "start");
    assertThat(Files.readAllLines(unit))
        .contains("WorkingDirectory=" + home + "/")
        .noneMatch(line -> line.matches(".*[\\s\\\\]"));

    service(home, "uninstall");
    assertThat(unit).doesNotExist();
  }

  private static void script(Path file, String commands) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + commands + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private void service(Path home, String command) throws Exception {
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(
                Repository.path("scripts/service").toString(), home.toString(), "n1", command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().put("XDG_CONFIG_HOME", directory.toString());
    builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
