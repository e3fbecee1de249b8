package synod.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.status.HealthJson;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;
import synod.cli.Main;
import synod.cli.io.Streams;

class HealthCommandIT {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private static FakeNode node(String verdict) {
    String json =
        """
        {"verdict": "%s", "summary": "The cluster is %<s.",
         "members": [{"name": "n1", "cannotStop": "no quorum would remain"}, {"name": "n2", "cannotStop": null}],
         "findings": [{"problem": "n2 does not answer.", "action": "Start it."}]}
        """
            .formatted(verdict);
    return new FakeNode(request -> Reply.of(HealthJson.class, json));
  }

  private int run(String addresses, String... more) {
    return Main.commandLineFor(
            new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW), "health")
        .setErr(new PrintWriter(new StringWriter()))
        .execute(
            Stream.concat(Stream.of("health", "--http", addresses), Stream.of(more))
                .toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"healthy, 0", "degraded, 6", "unavailable, 7"})
  void eachVerdictHasItsExitCode(String verdict, int code) {
    try (FakeNode node = node(verdict)) {
      assertThat(run(node.address())).isEqualTo(code);
    }
    assertThat(out.toString(UTF_8)).startsWith("The cluster is " + verdict).contains("Start it.");
  }

  @ParameterizedTest
  @CsvSource({"n1, 4", "n2, 0", "n3, 3"})
  void canStopSucceedsOnlyForAMemberThatIsNotNeeded(String name, int code) {
    try (FakeNode node = node("degraded")) {
      assertThat(run(node.address(), "--can-stop", name)).isEqualTo(code);
    }
  }

  @Test
  void aNodeThatIsCutOffDoesNotDecideTheVerdict() {
    try (FakeNode cutOff = node("unavailable");
        FakeNode connected = node("degraded")) {
      assertThat(run(cutOff.address() + "," + connected.address())).isEqualTo(6);
    }
  }

  @Test
  void aClusterThatCannotBeReachedIsUnavailable() {
    FakeNode gone = node("healthy");
    gone.close();

    assertThat(run(gone.address(), "--json")).isEqualTo(7);
    assertThat(out.toString(UTF_8)).contains("\"verdict\":\"unavailable\"");
  }

  @Test
  void aRefusedTokenIsNotMistakenForAnOutage() {
    try (FakeNode node = new FakeNode(request -> Reply.problem(401, "unauthorized", ""))) {
      assertThat(run(node.address())).isEqualTo(1);
    }
  }
}
