package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.model.internal.RequestLimits;

/** Tests the help, and the errors of a wrong command line. */
class UsageErrorsIT extends CommandFixture {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "put                          | KEY",
        "put k                        | VALUE",
        "put k v w                    | w",
        "put k v --file f             | VALUE",
        "put k v --if-absent --if-revision 3 | --if-absent",
        "put k v --timeout 5          | 5",
        "put k v --timeout 0s         | 0s",
        "put k v --wat                | --wat",
        "cas k x v                    | 'x'",
        "list --limit 0               | at least 1, not 0",
        "list --limit 5 --all         | --limit or --all",
        "list --revision -1           | at least 0, not -1",
        "list --limit many            | many",
        "get k --http nowhere         | nowhere",
        "get k --http nowhere:99999   | nowhere:99999",
        "chaos on acceptors every     | every",
        "chaos on everything          | everything",
        "chaos on for 3s..2s          | 3s..2s",
        "chaos kill acceptor          | ROLE on NODE",
        "chaos kill acceptor on n9    | n9",
        "chaos kill king on n1        | king"
      })
  void aWrongCommandLineIsNamedInOneError(String arguments, String named) {
    assertThat(runAsIs(arguments.split(" "))).isEqualTo(2);
    assertThat(complaint()).contains(named).contains("--help").hasLineCount(1);
    assertThat(printed()).isEmpty();
  }

  @Test
  void anOversizedRequestIsNotSent() throws IOException {
    FakeNode node = node(APPLIED);
    assertThat(run("put", "", "v")).isEqualTo(1);
    Path large =
        Files.write(directory.resolve("large"), new byte[RequestLimits.HIGHEST.maxBytes() + 1]);
    assertThat(run("put", "k", "--file", large.toString())).isEqualTo(1);
    assertThat(run("put", "k", "--file", directory.resolve("missing").toString())).isEqualTo(1);
    assertThat(node.received).isEmpty();
    assertThat(complaint().lines()).hasSize(3).allMatch(line -> line.startsWith("synod: "));
  }

  @Test
  void aBadClusterFileIsNamed() throws IOException {
    Path missing = directory.resolve("missing.conf");
    assertThat(runAsIs("get", "k", "--cluster", missing.toString())).isEqualTo(2);
    assertThat(complaint()).contains("missing.conf").hasLineCount(1);
  }

  @Test
  void everyCommandHasHelp() {
    for (String command : List.of("put", "get", "delete", "list", "cas", "status", "chaos")) {
      StringWriter help = new StringWriter();
      Main.commandLine().setOut(new PrintWriter(help)).execute(command, "--help");
      assertThat(help.toString()).contains("Usage: synod " + command);
    }
  }
}
