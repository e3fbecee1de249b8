package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/**
 * What the root command promises whatever subcommands there are: help, version, and a clear word on
 * bad input.
 */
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
  void anUnknownOptionIsNamedAndIsAWrongCommandLine() {
    assertThat(synod.execute("--no-such-option")).isEqualTo(2);
    assertThat(err.toString()).contains("--no-such-option").doesNotContain("\tat ");
  }

  /** Reading all of them takes longer than most commands. */
  @Test
  void onlyTheCommandThatIsMeantIsRead() {
    for (String name : List.of("node", "cluster", "get", "lease", "console")) {
      assertThat(Main.commandLineFor(name, "more").getSubcommands()).containsOnlyKeys(name);
    }
    assertThat(Main.commandLineFor("gett").getSubcommands()).containsKeys("get", "node");
    assertThat(Main.commandLineFor().getSubcommands()).containsKeys("get", "node");
  }

  @Test
  void noCommandIsAWrongCommandLine() {
    assertThat(synod.execute()).isEqualTo(2);
    assertThat(err.toString()).contains("Missing command").contains("Usage: synod");
  }
}
