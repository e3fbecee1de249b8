package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.membership.Members;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.server.ServerFixture;

/** The optional fields of the Auth, Cluster and Maintenance services take effect. */
class RequestFieldsIT {
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void onlyALinearizableMemberListNeedsAQuorum() {
    server.gateway.answer = request -> new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");
    assertThat(list(false).path("members")).hasSize(2);
    assertThat(list(true).path("message").asText()).isEqualTo("etcdserver: no leader");
  }

  @Test
  void aLinearizableMemberListHasAChangeThatOnlyTheReplicaKnows() {
    Members old = server.monitor.members();
    Members next =
        new Members(
            old.cluster(),
            old.restoredFrom(),
            1,
            3,
            1,
            old.nodes().subList(0, 1),
            List.of(),
            old.quorums(),
            old.voterDisks(),
            old.addedAs());
    Operation change = new Operation.Write(new Command.ChangeMembers(0, next.toEpoch().members()));
    server.gateway.answer =
        request -> {
          server.gateway.serve(new Request(0, change, null, 1_000));
          return server.gateway.serve(request);
        };
    assertThat(list(true).path("members")).hasSize(1);
  }

  @Test
  void anAlarmRequestSelectsItsTypeAndNeedsAKnownAction() {
    server.facts.overQuota(new TreeSet<>(List.of("n1")));
    assertThat(ask("maintenance/alarm", "{'alarm':'NOSPACE'}").path("alarms")).hasSize(1);
    assertThat(ask("maintenance/alarm", "{'alarm':'CORRUPT'}").path("alarms")).isEmpty();
    assertThat(ask("maintenance/alarm", "{'action':9}").path("message").asText())
        .contains("unknown action");
  }

  @Test
  void authenticationIsNotEnabledWhileRootHasAnEmptyPassword() {
    ask("auth/user/add", "{'name':'root'}");
    ask("auth/user/grant", "{'user':'root','role':'root'}");
    assertThat(ask("auth/enable", "{}").path("message").asText()).contains("empty password");

    ask("auth/user/changepw", "{'name':'root','password':'secret'}");
    assertThat(ask("auth/enable", "{}").has("header")).isTrue();
  }

  private JsonNode list(boolean isLinearizable) {
    return ask("cluster/member/list", "{'linearizable':" + isLinearizable + "}");
  }

  private JsonNode ask(String method, String body) {
    return server.json("POST", "/v3/" + method, body.replace('\'', '"')).json();
  }
}
