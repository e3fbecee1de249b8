package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.Main;

/**
 * Checks that {@code config check} prints each effective setting with its origin, and reports all
 * problems at once.
 */
class ConfigCommandTest {
  @TempDir private Path directory;
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private int check(String... arguments) {
    List<String> all = new ArrayList<>(List.of("config", "check"));
    all.addAll(List.of(arguments));
    return Main.commandLine()
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(all.toArray(String[]::new));
  }

  @Test
  void everySettingIsListedWithItsValueAndOrigin() throws IOException {
    Path file = directory.resolve("my.conf");
    Files.writeString(file, "\nsynod.limits.max-txn-ops = 4\n");
    assertThat(
            check(
                "n2",
                "--settings",
                "--config",
                file.toString(),
                "-D",
                "synod.timing.drain-time=700ms"))
        .isZero();
    assertThat(out.toString().lines())
        .anyMatch(line -> line.equals("synod.limits.max-txn-ops = 4  # " + file + ": 2"))
        .anyMatch(line -> line.equals("synod.timing.drain-time = \"700ms\"  # command line: 1"))
        .anyMatch(line -> line.equals("synod.transport = \"akka\"  # built-in"))
        .anyMatch(line -> line.startsWith("n2 can be started with this configuration."));
    assertThat(err.toString()).isEmpty();
    assertThat(check("n2", "--config", file.toString(), "--json")).isZero();
    assertThat(out.toString())
        .contains("\"from\":\"" + file.toString().replace("\\", "\\\\") + ": 2\"");
  }

  @Test
  void aValidConfigurationGetsOnlyItsVerdict() {
    assertThat(check("n1")).isZero();
    assertThat(out.toString()).startsWith("n1 can be started").hasLineCount(1);
  }

  @Test
  void chaosOverHttpNeedsItsOption() {
    assertThat(check("n1", "--settings")).isZero();
    assertThat(out.toString()).containsPattern("synod.chaos.http .*\"off\"");
    assertThat(check("n1", "--settings", "--allow-chaos")).isZero();
    assertThat(out.toString()).doesNotContainPattern("synod.chaos.roles .*acceptor");
    assertThat(out.toString()).containsPattern("synod.chaos.http = \"on\"  # command line");
  }

  @Test
  void everyProblemIsReported() {
    assertThat(check("n1", "-D", "synod.limits.max-txn-ops=0", "-D", "synod.typo=1")).isEqualTo(2);
    assertThat(err.toString())
        .contains("synod.limits.max-txn-ops: 0 must lie between", "synod.typo: unknown setting");
    assertThat(out.toString().lines()).containsExactly("The configuration of n1 has 2 errors.");
  }

  @Test
  void aProgramGetsSettingsAndProblemsInOneObject() throws IOException {
    assertThat(check("n9", "--json")).isEqualTo(2);
    JsonNode found = new ObjectMapper().readTree(out.toString());
    assertThat(found.path("problems").get(0).asText()).contains("no node is named n9");
    assertThat(found.path("settings").findValuesAsText("path")).contains("synod.data-directory");
    assertThat(err.toString()).isEmpty();
    assertThat(check("n1", "--config", "nowhere.conf")).isEqualTo(2);
    assertThat(err.toString()).startsWith("synod: nowhere.conf: no such file");
  }

  @Test
  void theChaosOptionAddsTheAcceptorToTheRolesThatFail() {
    assertThat(check("n1", "--settings", "--chaos", "-D", "synod.chaos.roles=[learner]")).isZero();
    assertThat(out.toString())
        .containsPattern("synod.chaos.roles .*acceptor.*learner")
        .containsPattern("synod.chaos.http = .*# command line");
  }

  @Test
  void aDurationWithoutAUnitFailsTheCheck(@TempDir Path folder) throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("my.conf"), "\uFEFFsynod.chaos.mean-time-between-failures = 10");

    assertThat(check("n1", "--config", file.toString())).isEqualTo(2);
    assertThat(err.toString()).contains("10 has no unit", "my.conf: 1");
  }
}
