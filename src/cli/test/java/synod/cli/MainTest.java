package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the root command's help, version and usage errors, independently of its subcommands. */
class MainTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final CommandLine synod =
      Main.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

  @Test
  void helpPrintsTheUsageAndSucceeds() {
    assertThat(synod.execute("--help")).isZero();
    assertThat(out.toString()).contains("Usage: synod").contains("--version");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void versionNamesTheProgram() {
    assertThat(synod.execute("--version")).isZero();
    assertThat(out.toString()).startsWith("synod ");
  }

  @Test
  void anUnknownOptionIsNamedInAUsageError() {
    assertThat(synod.execute("--no-such-option")).isEqualTo(2);
    assertThat(err.toString()).contains("--no-such-option").doesNotContain("\tat ");
  }

  /** Registering all commands would take longer than running a typical command. */
  @Test
  void onlyTheRequestedCommandIsRegistered() {
    for (String name : List.of("node", "cluster", "get", "lease", "console")) {
      assertThat(Main.commandLineFor(name, "more").getSubcommands()).containsOnlyKeys(name);
    }
    assertThat(Main.commandLineFor("gett").getSubcommands()).containsKeys("get", "node");
    assertThat(Main.commandLineFor().getSubcommands()).containsKeys("get", "node");
  }

  @Test
  void aMissingCommandIsAUsageError() {
    assertThat(synod.execute()).isEqualTo(2);
    assertThat(err.toString()).contains("Missing required subcommand").contains("Usage: synod");
  }
}
