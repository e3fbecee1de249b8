package synod.teaching.demo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.testsupport.PackagedNodes;

/**
 * Runs a short demo on three real processes whose acceptors are stopped repeatedly, and checks that
 * no data is lost.
 */
class DemoCommandIT {
  @TempDir Path directory;

  @Tag("alone")
  @Test
  void aSmallDemoSucceedsAndChaosStopsRoles() throws Exception {
    PackagedNodes.use();
    Path result = directory.resolve("result.json");
    ByteArrayOutputStream shown = new ByteArrayOutputStream();

    int exitCode =
        new CommandLine(
                new DemoCommand(new Screen(new PrintStream(shown, true, UTF_8), false, false)))
            .execute(
                "--nodes",
                "3",
                "--clients",
                "8",
                "--duration",
                "6s",
                "--rate",
                "100",
                "--json",
                result.toString());

    JsonNode json = new ObjectMapper().readTree(result.toFile());
    assertThat(json.path("problems")).isEmpty();
    assertThat(exitCode).isZero();
    assertThat(json.path("linearizable").asBoolean()).isTrue();
    assertThat(json.path("acknowledgedWrites").asInt()).isGreaterThan(40);
    assertThat(json.path("stops").path("n3 acceptor").asInt()).isPositive();
    assertThat(json.path("replicas")).hasSize(3);
    assertThat(shown.toString(UTF_8)).containsPattern("The verdict.*\\s+OK: nothing was lost");
    Matcher sent =
        Pattern.compile("(\\d+) of the (\\d+) Paxos messages")
            .matcher(shown.toString(UTF_8).replace(",", ""));
    assertThat(sent.find()).isTrue();
    assertThat(2 * Long.parseLong(sent.group(1)))
        .as("most messages travel through Akka")
        .isGreaterThan(Long.parseLong(sent.group(2)));
    String step = shown.toString(UTF_8).split("(?m)^[23]\\. ", -1)[1];
    assertThat(step)
        .containsSubsequence("The client actor pre-populates 16 capitals", "PUT", "GET", "DELETE");
    for (String kind : List.of("PUT", "GET", "DELETE")) {
      assertThat(step.lines())
          .filteredOn(line -> line.contains(kind + " capital/"))
          .hasSizeGreaterThanOrEqualTo(5);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--duration, soon, --duration",
    "--duration, -1s, --duration",
    "--chaos, some, --chaos",
    "--nodes, 2, --nodes",
    "--rate, 0, --rate"
  })
  void anInvalidOptionIsReportedAndNothingStarts(String option, String value, String named) {
    StringWriter err = new StringWriter();
    int exitCode =
        new CommandLine(new DemoCommand())
            .setErr(new PrintWriter(err))
            .execute(option + "=" + value);

    assertThat(exitCode).isEqualTo(CommandLine.ExitCode.USAGE);
    assertThat(err.toString()).contains(named);
  }
}
