package synod.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import synod.testsupport.ChildProcesses;

/** Runs commands in a pseudo-terminal of 80 columns, which util-linux's {@code script} provides. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class NarrowTerminalIT {
  @TempDir private Path directory;

  @Test
  void theVerdictAndTheErrorsOfAConfigurationFit() throws IOException {
    assertFits(screen("config check n1", ""), "can be started");
    assertFits(screen("config check n1 -D synod.limits.max-txn-ops=0", ""), "must lie between");
  }

  @Test
  void theConsoleFits() throws IOException {
    assertFits(
        screen("console --http 127.0.0.1:1 --history history", "help\nstatus\nexit\n"),
        "Clear the screen");
  }

  private static void assertFits(List<String> screen, String expected) {
    assertThat(screen).anyMatch(line -> line.contains(expected));
    // Without the flags of the scripts, newer JVMs print warnings of their own.
    assertThat(screen).allMatch(line -> line.length() <= 80 || line.startsWith("WARNING: "));
  }

  private List<String> screen(String arguments, String typed) throws IOException {
    String java =
        ChildProcesses.java("-cp", System.getProperty("java.class.path"), Main.class.getName())
            .stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    String command = "stty cols 80 rows 24; exec " + java + " " + arguments;
    ProcessBuilder builder = new ProcessBuilder("script", "-qc", command, "/dev/null");
    builder.environment().put("TERM", "dumb");
    Process script = builder.directory(directory.toFile()).start();
    try {
      script.getOutputStream().write(typed.getBytes(UTF_8));
      script.getOutputStream().flush();
      // The input is echoed before the first prompt, so no line break follows a prompt.
      return script.inputReader().lines().map(line -> line.replace("synod> ", "")).toList();
    } finally {
      script.destroyForcibly();
    }
  }
}
