package synod.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.admin.http.MembersHandler.MemberJson;
import synod.admin.http.MembersHandler.MembersJson;
import synod.admin.status.StatusJson;
import synod.cli.CommandFixture;
import synod.cli.FakeNode;
import synod.cli.FakeNode.Received;
import synod.cli.FakeNode.Reply;
import synod.cli.http.Samples;

/** Tests the commands for members and chaos, which reach several nodes. */
class ClusterWideCommandsIT extends CommandFixture {

  @Test
  void aNewMemberGetsAFileWithThePortsThatTheMembersReport() {
    String member =
        """
        {"name":"%s","host":"%1$s","peerPort":2380,"clientPort":%d,"kind":"voter","disk":"d","state":%s}
        """;
    String list = "{\"cluster\":\"c\",\"members\":[%s]}";
    String first = member.formatted("a", 0, "{\"clientPort\":12379,\"akkaPort\":2552}");
    Reply after =
        Reply.of(MembersJson.class, list.formatted(first + "," + member.formatted("b", 0, null)));
    Iterator<Reply> replies =
        List.of(Reply.of(MembersJson.class, list.formatted(first)), after, after).iterator();
    FakeNode node = node(request -> replies.next());

    assertThat(runAsIs("member", "add", "b", "--host", "b", "--http", node.address())).isZero();

    assertThat(node.received.get(1).text()).doesNotContain("12379");
    String ports = "akka-port = 2552, client-port = 12379 }";
    assertThat(printed()).contains("\"a\", " + ports, "\"b\", " + ports);
  }

  @Test
  void admittingANewDiskWaitsUntilItsNodeAnswersAndVotes() {
    String members =
        """
        {"epoch":%d,"members":[{"name":"n2","roles":["acceptor"],"disk":"%s","state":%s}]}
        """;
    Iterator<String> answers =
        List.of(
                members.formatted(4, "lost", null),
                members.formatted(4, "lost", null),
                members.formatted(4, "lost", "{\"disk\":\"new\",\"votes\":false}"),
                members.formatted(5, "new", null),
                members.formatted(5, "new", "{\"disk\":\"new\",\"votes\":true}"))
            .iterator();
    FakeNode node = node(request -> Reply.of(MembersJson.class, answers.next()));

    assertThat(run("member", "replace", "n2")).isZero();

    assertThat(node.received)
        .extracting(Received::method)
        .containsExactly("GET", "GET", "GET", "PUT", "GET");
    assertThat(node.received.get(3).text()).contains("\"disk\":\"new\"");
    assertThat(complaint())
        .contains("waiting: n2 has not reported yet that it votes (unreachable)");
    assertThat(printed()).isEqualTo("epoch 5: n2 votes with its current disk\n");
  }

  @Test
  void aChangeIsRepeatedOnTheCurrentListAndNamesNoDisks() {
    String members =
        """
        {"epoch":%d,"members":[{"name":"n1","disk":"a"},{"name":"n2"}%s]}
        """;
    Iterator<Reply> answers =
        List.of(
                Reply.of(MembersJson.class, members.formatted(4, "")),
                Reply.of(MembersJson.class, members.formatted(4, "")),
                Reply.problem(412, "condition_failed", ""),
                Reply.of(MembersJson.class, members.formatted(5, ",{\"name\":\"n3\"}")),
                Reply.of(MembersJson.class, "{\"epoch\":6}"))
            .iterator();
    FakeNode node = node(request -> answers.next());

    assertThat(run("member", "remove", "n2")).isZero();

    assertThat(Samples.of(MembersJson.class, node.received.get(4).text()).members())
        .extracting(MemberJson::name, MemberJson::disk)
        .containsExactly(tuple("n1", null), tuple("n3", null));
  }

  @Test
  void clusterWideCommandsSpareAnotherClusterAtAMembersAddress() throws IOException {
    FakeNode other =
        node(Reply.of(StatusJson.class, "{\"ready\":true,\"cluster\":{\"id\":\"other\"}}"));
    String status =
        """
        {"cluster":{"id":"own"},"config":{"nodes":[{"name":"n4","host":"127.0.0.1","clientPort":%d}]}}
        """;
    FakeNode own = node(Reply.of(StatusJson.class, status.formatted(other.port())));
    String conf =
        """
        synod.cluster {
          name = synod, seed-nodes = [n1], quorum { phase1 = 1, phase2 = 1 }
          nodes = [{ name = n1, host = 127.0.0.1, peer-port = 1, client-port = %d }]
        }
        """;
    String file =
        Files.writeString(directory.resolve("own.conf"), conf.formatted(own.port())).toString();

    assertThat(runAsIs("status", "--cluster", file)).isOne();
    assertThat(runAsIs("chaos", "off", "--cluster", file)).isOne();
    assertThat(runAsIs("chaos", "restart", "acceptor", "on", "n4", "--cluster", file)).isOne();

    assertThat(complaint()).contains("belongs to another cluster");
    assertThat(other.received).extracting(Received::target).containsOnly("/v1/status");
  }

  @Test
  void clusterWideCommandsReachCurrentMembersDespiteAnOutdatedFile(@TempDir Path files)
      throws IOException {
    FakeNode successor =
        node(
            Reply.of(
                StatusJson.class,
                "{\"ready\":true,\"cluster\":{\"membership\":\"voting\"},\"detail\":\"chaos is off\"}"));
    String members =
        """
        {"config":{"epoch":2,"nodes":[{"name":"n4","host":"127.0.0.1","clientPort":%s}]}}
        """;
    FakeNode former =
        node(Reply.of(StatusJson.class, members.formatted(successor.address().split(":")[1])));
    String old =
        """
        synod.cluster {
          name = synod, seed-nodes = [n1], quorum { phase1 = 1, phase2 = 1 }
          nodes = [{ name = n1, host = 127.0.0.1, peer-port = 1, client-port = %s }]
        }
        """;
    Path file =
        Files.writeString(files.resolve("old.conf"), old.formatted(former.address().split(":")[1]));

    assertThat(runAsIs("status", "--cluster", file.toString())).isZero();
    assertThat(printed()).containsPattern("n4 +- +ready").doesNotContain("n1");
    assertThat(runAsIs("status", "--cluster", file.toString(), "--node", "n1")).isEqualTo(1);

    assertThat(runAsIs("chaos", "off", "--cluster", file.toString())).isZero();
    assertThat(successor.received).extracting(Received::target).contains("/v1/chaos");
    assertThat(former.received).extracting(Received::target).doesNotContain("/v1/chaos");
  }

  @Test
  void chaosGoesToEveryNode() {
    FakeNode first = node(Reply.json(200, "{\"detail\":\"chaos is on\"}"));
    FakeNode second = node(Reply.json(200, "{\"detail\":\"chaos is on\"}"));
    assertThat(run("chaos", "on", "acceptors,proposer", "every", "5s", "for", "500ms..2s"))
        .isZero();
    assertThat(printed()).isEqualTo("chaos is on\nchaos is on\n");
    assertThat(first.received).hasSize(1);
    assertThat(first.received.get(0).method()).isEqualTo("PUT");
    assertThat(first.received.get(0).target()).isEqualTo("/v1/chaos");
    assertThat(second.received.get(0).text())
        .isEqualTo(
            "{\"roles\":[\"acceptor\",\"proposer\"],\"meanTimeBetweenFailures\":\"5s\","
                + "\"downtimeMin\":\"500ms\",\"downtimeMax\":\"2s\"}");

    assertThat(run("chaos", "on")).isZero();
    assertThat(run("chaos", "off")).isZero();
    assertThat(first.received)
        .extracting(Received::text)
        .endsWith("{\"roles\":[\"acceptor\"]}", "{\"roles\":[]}");
  }

  @Test
  void aKillIsSentOnlyToTheNamedNode() {
    FakeNode first = node(Reply.json(200, "{\"detail\":\"stopped\"}"));
    FakeNode second = node(Reply.problem(409, "conflict", ""));
    assertThat(run("chaos", "kill", "learner", "on", first.address(), "for", "2s")).isZero();
    assertThat(second.received).isEmpty();
    assertThat(first.received.get(0).target()).isEqualTo("/v1/chaos/kill");
    assertThat(first.received.get(0).text())
        .isEqualTo("{\"role\":\"learner\",\"downtime\":\"2s\"}");

    assertThat(run("chaos", "kill", "learner", "on", second.address())).isEqualTo(1);
    assertThat(complaint()).isEqualTo("synod: " + second.address() + ": because of the test\n");
  }
}
