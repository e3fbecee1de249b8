package synod.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.admin.http.MembersHandler.MembersJson;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;
import synod.cli.Main;
import synod.cli.io.Streams;

/**
 * Tests the commands after a recovery from n1, when n2 has returned with the data of the replaced
 * cluster. That cluster has the later epoch.
 */
class TwoClustersIT {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final StringWriter err = new StringWriter();
  private final FakeNode recovered = new FakeNode(request -> answer(request, "n1", "new", 0, true));
  private volatile boolean replacedServes;
  private volatile boolean replacedWithholdsStatus;
  private final FakeNode replaced =
      new FakeNode(
          request ->
              replacedWithholdsStatus && request.target().startsWith("/v1/status")
                  ? Reply.problem(503, "unavailable", "")
                  : answer(request, "n2", "old", 7, replacedServes));

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    recovered.close();
    replaced.close();
  }

  @Test
  void healthDescribesOneClusterAndNamesTheOther() throws IOException {
    assertThat(run("health")).isZero();

    assertThat(printed())
        .contains("notice of new", "n2 answers for cluster old, which is unavailable")
        .doesNotContain("notice of old");
  }

  @Test
  void statusDoesNotCompareTheProgressOfDifferentClusters() throws IOException {
    assertThat(run("status")).isZero();

    assertThat(printed())
        .contains("n1 voter ready", "n2 - foreign - - - - - -", "new (n1) and old (n2)")
        .doesNotContain("acceptors vote");
  }

  @Test
  void memberListAsksOnlyTheClusterThatServes() throws IOException {
    assertThat(run("member", "list")).isZero();

    assertThat(printed()).contains("This is epoch 0. Cluster new is healthy.");
    assertThat(err.toString()).contains("This command uses only n1.");
    assertThat(replaced.received).allMatch(request -> request.target().startsWith("/v1/status"));
  }

  @RepeatedTest(5) // Each request starts at a random node.
  void memberListDoesNotAskANodeThatWithholdsItsCluster() throws IOException {
    replacedWithholdsStatus = true;

    assertThat(run("member", "list")).isZero();

    assertThat(replaced.received).allMatch(request -> request.target().startsWith("/v1/status"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"member list", "member remove n1"})
  void theUserMustChooseBetweenTwoClustersThatServe(String command) throws IOException {
    replacedServes = true;

    assertThat(run(command.split(" ", -1))).isOne();

    assertThat(err.toString()).contains("new (n1) and old (n2)", "--http");
    assertThat(Stream.concat(recovered.received.stream(), replaced.received.stream()))
        .allMatch(request -> request.target().startsWith("/v1/status"));
  }

  private Reply answer(
      FakeNode.Received request, String node, String cluster, int epoch, boolean serves) {
    if (request.target().startsWith("/v1/status")) {
      return Reply.of(
          StatusJson.class,
          """
          {"node": "%1$s", "cluster": {"id": "%2$s", "membership": "voting"}, "ready": %3$b,
           "config": {"epoch": %4$d, "nodes": [{"name": "%1$s", "host": "127.0.0.1", "kind": "voter"}]}}
          """
              .formatted(node, cluster, serves, epoch));
    } else if (request.target().startsWith("/v1/members")) {
      return Reply.of(MembersJson.class, "{\"epoch\": %d, \"members\": []}".formatted(epoch));
    }
    return Reply.of(
        HealthJson.class,
        """
        {"node": "%s", "clusterId": "%s", "verdict": "%s", "summary": "Cluster %2$s is %3$s.",
         "notices": [{"problem": "A notice of %2$s.", "action": "Read it."}]}
        """
            .formatted(node, cluster, serves ? "healthy" : "unavailable"));
  }

  private int run(String... command) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("nodes.conf"),
            """
            synod.cluster.nodes = [
              { name = n1, host = 127.0.0.1, peer-port = 1, client-port = %s }
              { name = n2, host = 127.0.0.1, peer-port = 11, client-port = %s }
            ]
            """
                .formatted(port(recovered), port(replaced)));
    return Main.commandLineFor(
            new Streams(new ByteArrayInputStream(new byte[0]), out, Streams.Format.RAW), command[0])
        .setErr(new PrintWriter(err))
        .execute(
            Stream.concat(Stream.of(command), Stream.of("--cluster", file.toString()))
                .toArray(String[]::new));
  }

  private static String port(FakeNode node) {
    return node.address().substring(node.address().indexOf(':') + 1);
  }

  private String printed() {
    return out.toString(UTF_8).replaceAll("\\s+", " ");
  }
}
