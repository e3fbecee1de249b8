package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.node.NodeControls;
import synod.node.state.RoleState;
import synod.paxos.Role;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;
import synod.testsupport.CapturedLog;

/** Every request gets a correct response even if the gateway is stopped or faulty. */
class BrokenGatewayHttpIT {
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void whileTheGatewayIsDownNothingIsSentAndAfterwardsItIsServedAgain() {
    gatewayIs(RoleState.DOWN);
    Answer down = server.put("/v1/kv/a", "x");
    assertThat(down.status()).isEqualTo(503);
    assertThat(down.problem()).isEqualTo("unavailable");
    assertThat(down.header("Retry-After")).isEqualTo("1");
    assertThat(server.gateway.requests).isZero();

    gatewayIs(RoleState.UP);
    assertThat(server.put("/v1/kv/a", "x").status()).isEqualTo(201);

    gatewayIs(RoleState.RECOVERING);
    assertThat(server.put("/v1/kv/a", "x").status()).isEqualTo(503);
  }

  @Test
  void aServerErrorIsFoundInTheLogByItsId() {
    server.gateway.answer = request -> null;
    Answer answer;
    try (CapturedLog log = new CapturedLog("synod.api.http.Router")) {
      answer = server.get("/v1/kv/a");
      assertThat(log.warnings())
          .singleElement()
          .satisfies(
              event -> {
                assertThat(event.getFormattedMessage())
                    .contains(answer.json().path("errorId").asText());
                assertThat(event.getThrowableProxy()).isNotNull();
              });
    }
    assertThat(answer.status()).isEqualTo(500);
    assertThat(answer.problem()).isEqualTo("internal");
    assertThat(answer.text()).doesNotContain("Exception", "synod.", "java.");
  }

  private void gatewayIs(RoleState state) {
    server.facts.role(Role.GATEWAY, before -> NodeControls.role(state));
  }
}
