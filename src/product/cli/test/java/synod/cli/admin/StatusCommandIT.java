package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.admin.status.StatusJson;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Reply;
import synod.cli.io.JsonOutput;
import synod.cli.io.Table;
import synod.node.health.AkkaStatus;

/** Tests what the status command shows. */
class StatusCommandIT extends CommandFixture {

  @Test
  void statusExplainsALongProblemOnceBelowTheTable() {
    String detail = "the cluster has not formed yet. ".repeat(8).strip();
    Reply refusal = Reply.json(503, "{\"detail\": \"" + detail + "\"}");
    String first = node(refusal).address();
    String second = node(refusal).address();

    assertThat(runAsIs("status", "--http", first + "," + second)).isOne();

    assertThat(printed().lines()).hasSize(4).endsWith(first + ", " + second + ": " + detail);
  }

  @Test
  void statusDoesNotCallANodeThatAnswersUnreachable() {
    FakeNode forming = node(Reply.problem(503, "unavailable", ""));
    FakeNode guarded = node(Reply.problem(401, "unauthenticated", ""));

    assertThat(runAsIs("status", "--http", forming.address() + "," + guarded.address())).isOne();

    assertThat(printed())
        .containsPattern(forming.address() + " +- +not ready")
        .containsPattern(guarded.address() + " +- +unknown")
        .contains("because of the test")
        .doesNotContain("unreachable");
  }

  @Test
  void statusShowsEachNodeAndFailsIfNoneServes() throws IOException {
    Reply status =
        Reply.of(
            StatusJson.class,
            "{\"transport\":{\"name\":\"akka\"},\"cluster\":{\"membership\":\"voting\"},"
                + "\"ready\":true,\"leader\":{\"round\":4,\"proposer\":\"n2\"},\"slots\":{\"accepted\":9,"
                + "\"chosen\":8,\"applied\":7},\"revision\":6,\"roles\":{\"learner\":{\"state\":\"up\"},"
                + "\"acceptor\":{\"state\":\"down\",\"backInMillis\":120}}}");
    FakeNode node = node(status);
    String away = closedAddress();
    assertThat(runAsIs("status", "--http", node.address() + "," + away)).isZero();
    assertThat(printed().lines())
        .hasSize(5)
        .allMatch(line -> line.length() <= Table.WIDTH)
        .anyMatch(line -> line.matches(".* acceptor down +n2 at 4.n2 +9 +8 +7 +6 +akka"))
        .anyMatch(line -> line.endsWith(": the acceptor is back in 120 ms"))
        .anyMatch(line -> line.contains("cannot be reached"));

    assertThat(runAsIs("status", "--http", away)).isEqualTo(1);
    assertThat(complaint())
        .startsWith("synod: no node can be reached.")
        .contains("\"synod cluster start\"");
  }

  @Test
  void statusNamesNoLeaderWithoutAQuorum() {
    String status =
        """
        {"notReady":"in any words","outage":true,"leader":{"round":4,"proposer":"n2"}}
        """;
    node(Reply.of(StatusJson.class, status));

    assertThat(run("status")).isOne();

    assertThat(printed()).contains(" none ").doesNotContain("n2");
    assertThat(complaint()).isEqualTo("synod: no node is ready\n");
  }

  @ParameterizedTest
  @CsvSource({
    "akka, akka, akka, akka",
    "akka, akka, channel, 'akka, channel to n3'",
    "akka, channel, channel, channel",
    "direct, channel, channel, direct"
  })
  void statusShowsTheRouteToEachPeer(String transport, String toN2, String toN3, String shown) {
    String status =
        """
        {"ready":true,"transport":{"name":"%s","routes":{"n2":%s,"n3":%s}}}
        """;
    FakeNode node =
        node(Reply.of(StatusJson.class, status.formatted(transport, route(toN2), route(toN3))));

    assertThat(runAsIs("status", "--http", node.address())).isZero();

    assertThat(printed().stripTrailing()).contains("ROUTES").endsWith("  " + shown);
  }

  @Test
  void statusNamesAFieldThatAnAnswerLacks() {
    FakeNode node = node(Reply.json(200, "{\"ready\":true}"));

    assertThat(runAsIs("status", "--http", node.address())).isOne();

    assertThat(printed()).contains("field node is missing");
  }

  @Test
  void jsonOutputKeepsUnknownFields() {
    String answer = "{\"later\":[1],\"deleted\":2,\"revision\":7}";
    node(Reply.json(200, answer));

    assertThat(run("delete", "k", "--prefix", "--json")).isZero();

    assertThat(printed()).isEqualTo(answer + "\n");
  }

  @Test
  void statusOmitsNodesOfTheClusterFileThatAreNotMembers(@TempDir Path temporary)
      throws IOException {
    String status = "{\"ready\":true,\"config\":{\"epoch\":0,\"nodes\":[{\"name\":\"n1\"}]}}";
    String entry = "{ name = n%d, host = 127.0.0.1, peer-port = %1$d, client-port = %s }";
    String member =
        entry.formatted(1, node(Reply.of(StatusJson.class, status)).address().split(":")[1]);
    String absent = entry.formatted(2, closedAddress().split(":")[1]);
    Path file = temporary.resolve("cluster.conf");
    Files.writeString(
        file,
        """
        synod.cluster { name = synod, nodes = [%s, %s], seed-nodes = [n1]
          quorum { phase1 = majority, phase2 = majority } }
        """
            .formatted(member, absent));
    assertThat(runAsIs("status", "--cluster", file.toString())).isZero();
    assertThat(printed()).contains("n1").doesNotContain("n2");
  }

  @Test
  void statusShowsAListedNodeThatWaitsOutsideTheClusterThatAnswers(@TempDir Path temporary)
      throws IOException {
    String status = "{\"ready\":true,\"config\":{\"epoch\":0,\"nodes\":[{\"name\":\"n1\"}]}}";
    String entry = "{ name = n%d, host = 127.0.0.1, peer-port = %1$d, client-port = %s }";
    FakeNode member = node(Reply.of(StatusJson.class, status));
    FakeNode waiting = node(Reply.problem(503, "unavailable", ""));
    Path file =
        Files.writeString(
            temporary.resolve("cluster.conf"),
            "synod.cluster.nodes = [%s, %s]"
                .formatted(
                    entry.formatted(1, member.address().split(":")[1]),
                    entry.formatted(2, waiting.address().split(":")[1])));

    runAsIs("status", "--cluster", file.toString());

    assertThat(printed()).contains("n2@127.0.0.1: is listed in the cluster file");
  }

  @Test
  void statusSaysHowManyAcceptorsMayStillFail() throws IOException {
    String status =
        "{\"node\":\"%s\",\"ready\":true,\"roles\":{\"acceptor\":{\"state\":\"up\"},"
            + "\"proposer\":{\"state\":\"up\"},\"learner\":{\"state\":\"up\"}},\"config\":{\"nodes\":[{},{},{}],"
            + "\"acceptors\":[\"n1\",\"n2\",\"n3\"],\"quorums\":{\"phase1\":2,\"phase2\":2}}}";
    Reply up = Reply.of(StatusJson.class, status.formatted("n1"));
    String two = node(up).address() + "," + node(up).address();
    runAsIs("status", "--http", two + "," + node(up).address());
    assertThat(printed()).endsWith("are a quorum. It can tolerate 1 more failure.\n");
    runAsIs("status", "--http", two + "," + closedAddress());
    assertThat(printed())
        .endsWith(
            "2 of 3 acceptors vote, and 2 are a quorum. The next failure can cause an outage.\n");
    runAsIs("status", "--http", two);
    assertThat(printed().split("are a quorum")).as("not all nodes were asked").hasSize(3);
    FakeNode withoutVote = node(Reply.of(StatusJson.class, status.formatted("n4")));
    runAsIs("status", "--http", two + "," + withoutVote.address());
    assertThat(printed()).endsWith("The next failure can cause an outage.\n");
  }

  @Test
  void statusShowsWhyANodeIsIsolated() {
    String status =
        """
        {"node":"%s","ready":%s,"notReady":%s,"cluster":{"membership":"%s"},"roles":{"acceptor":{"state":"up"}},
         "config":{"nodes":[{"name":"a","kind":"voter"},{"name":"b","kind":"voter"}],
           "acceptors":["a","b"],"quorums":{"phase1":2,"phase2":2}}}
        """;
    FakeNode fenced =
        node(
            Reply.of(
                StatusJson.class, status.formatted("a", false, "\"it is claimed\"", "fenced")));
    FakeNode other =
        node(Reply.of(StatusJson.class, status.formatted("b", false, "\"no leader\"", "voting")));

    assertThat(runAsIs("status", "--http", fenced.address() + "," + other.address())).isEqualTo(1);

    assertThat(printed())
        .containsPattern("voter +fenced")
        .contains(": it is claimed", "1 of 2 acceptors vote", "\"synod health\" says what to do");
  }

  private static JsonNode route(String via) {
    return JsonOutput.tree(
        via.equals("akka") ? AkkaStatus.Route.akka("inbox") : AkkaStatus.Route.channel("no route"));
  }
}
