package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.etcd.messages.StatusRequest;
import synod.membership.MemberState;
import synod.membership.StateReason;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.node.NodeControls;
import synod.node.TestViews;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.server.OneNode;
import synod.server.ServerFixture;
import synod.testsupport.GrpcProbe;

/** Checks what etcd's tools see at a member that has lost its data. */
@Timeout(60)
class MemberStatusIT {
  private final ServerFixture node = new ServerFixture();
  private final URI url = node.uri("");

  @BeforeEach
  void loseTheQuorum() {
    node.gateway.answer = request -> new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private String post(String path, String body) throws Exception {
    return OneNode.CLIENT
        .send(
            HttpRequest.newBuilder(url.resolve(path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private String status() throws Exception {
    return post("/v3/maintenance/status", "{}");
  }

  private Status.Code statusCode() {
    return GrpcProbe.status(
        NettyChannelBuilder.forAddress(url.getHost(), url.getPort()).usePlaintext().build(),
        "Maintenance/Status",
        StatusRequest.getDefaultInstance());
  }

  @Test
  void aMemberWithoutAVoteReportsItselfAsALearner() throws Exception {
    assertThat(status()).contains("version").doesNotContain("isLearner", "errors");

    MemberState dataLost =
        new MemberState(
            MemberState.Kind.CATCHING_UP, new StateReason.DiskIsNotNamed("n1", false, true));
    NodeControls.membership(node.facts, dataLost, "new disk");

    assertThat(status()).contains("\"isLearner\":true", "has lost its data");
  }

  @Test
  void theTermNeverDecreases() throws Exception {
    assertThat(status()).contains("\"raftTerm\":\"3\"", "\"raft_term\":\"3\"");

    node.facts.update(view -> TestViews.serving(view, new Ballot(1, 2, "n2", 1)));
    assertThat(status())
        .as("a later epoch with a lower round")
        .contains("\"raftTerm\":\"1000002\"");

    node.facts.update(view -> TestViews.serving(view, Ballot.NONE));
    assertThat(status()).contains("\"raft_term\":\"1000002\"");
  }

  @Test
  void aMemberWithoutALeaderReportsAnError() throws Exception {
    node.facts.learned(false, 0, 0, 0);
    assertThat(status()).contains("\"errors\":[\"etcdserver: no leader\"]");
  }

  /** After a read, which needs no leader, this is the only call of "etcdctl endpoint health". */
  @Test
  void theAlarmsAreListedOnlyWithALeader() throws Exception {
    assertThat(post("/v3/maintenance/alarm", "{}")).contains("header");

    node.facts.learned(false, 0, 0, 0);

    assertThat(post("/v3/maintenance/alarm", "{}")).contains("etcdserver: no leader");
  }

  @Test
  void aMemberThatHasFailedSaysWhy() throws Exception {
    node.facts.confirmByRead(false);
    assertThat(statusCode()).isEqualTo(Status.Code.UNAVAILABLE);

    node.facts.role(Role.LEARNER, role -> role.failedPermanently("EIO"));

    String why = "this node cannot serve requests: the learner has failed: EIO";
    assertThat(status()).contains(why);
    assertThat(post("/v3/kv/put", "{\"key\":\"aw==\"}")).contains(why);
    assertThat(statusCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);

    node.facts.confirmByRead(true);
    assertThat(status()).contains("\"errors\":[\"the learner failed: EIO\"]");
  }
}
