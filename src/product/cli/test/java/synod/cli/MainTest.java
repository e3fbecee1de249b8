package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import synod.cli.io.Streams;
import synod.cli.remote.HttpAddress;

/** Tests the root command's help, version and usage errors, independently of its subcommands. */
class MainTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final CommandLine synod =
      Main.commandLine()
          .setOut(new PrintWriter(out))
          .setColorScheme(CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF))
          .setErr(new PrintWriter(err));

  @Test
  void helpPrintsTheUsageAndSucceeds() {
    assertThat(synod.execute("--help")).isZero();
    assertThat(out.toString()).contains("Usage: synod").contains("--version");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void helpGroupsTheCommandsByWhoUsesThem() {
    synod.execute("--help");
    assertThat(out.toString())
        .containsSubsequence(
            "Read and write data:",
            "\n  put ",
            "\n  console ",
            "Run nodes:",
            "\n  etcd ",
            "Operate a cluster:",
            "\n  backup ",
            "Learn and test:",
            "\n  chaos ")
        .doesNotContain("rehearse");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--node get --json member list",
        "member --node get list --json",
        "--node=get member --json list"
      })
  void optionsMayPrecedeTheCommand(String line) {
    ParseResult list = synod.parseArgs(line.split(" ")).subcommand().subcommand();
    assertThat(list.commandSpec().qualifiedName()).isEqualTo("synod member list");
    assertThat(list.matchedOptionValue("--node", "")).isEqualTo("get");
    assertThat(list.hasMatchedOption("--json")).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--json gett a | there is no command gett. Did you mean get?",
        "--data d node n1 | write --data after node",
        "--echo requests.txt | console < requests.txt",
        "localhost 8081 | --http localhost:8081",
        "PUT a b c | unexpected argument c",
        "status --http https://a:1 | needs a CA certificate",
        "status --http http://a:1/v1 | takes HOST:PORT or a URL",
        "status --http a | takes HOST:PORT or a URL"
      })
  void aMisplacedOrInvalidArgumentIsNamed(String line, String message) {
    assertThat(synod.execute(line.split(" "))).isEqualTo(2);
    assertThat(err.toString().replaceAll("\\R  ", " ")).contains(message).hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({
    "a:1,http://a:1",
    "http://a:1/,http://a:1",
    "HTTP://a,http://a:80",
    "http://[::1]:2,http://[::1]:2"
  })
  void anAddressIsAUrlOrAHostAndPort(String given, String url) {
    assertThat(HttpAddress.parse("--http", given, false).url()).isEqualTo(url);
  }

  @Test
  void theCompletionScriptKnowsSubcommandsAndOptions() {
    assertThat(synod.execute("completion")).isZero();
    assertThat(out.toString()).contains("_picocli_synod_member_add", "--min-revision");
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
    Streams streams = Streams.standard();
    for (String name : List.of("node", "cluster", "get", "member", "console")) {
      assertThat(Main.commandLineFor(streams, name, "more").getSubcommands())
          .containsOnlyKeys(name);
    }
    assertThat(Main.commandLineFor(streams, "gett").getSubcommands()).containsKeys("get", "node");
    assertThat(Main.commandLineFor(streams).getSubcommands()).containsKeys("get", "node");
  }

  @Test
  void aMissingCommandIsAUsageError() {
    assertThat(synod.execute()).isEqualTo(2);
    assertThat(err.toString()).contains("Missing required subcommand").contains("Usage: synod");
  }
}
